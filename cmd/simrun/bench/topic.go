package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/client/ask"
	"trial/host/clients"
	"trial/internal/kafka/record"
)

// createTopic creates the topic, and waits until it can take records. Apache Kafka reports a topic before its logs exist, so
// only a write shows that.
func (m *measurement) createTopic() (err error) {
	began := time.Now()
	if m.mayExist, err = m.target.admin.CreateTopic(m.ctx, m.topic, int(m.partitions), m.replicas, m.o.TopicConfigs); err != nil {
		return fmt.Errorf("it cannot be created: %w", err)
	}
	if err := m.retry(m.findLeaders); err != nil {
		return err
	}
	created := time.Since(began)
	first := make([]int64, m.partitions)
	if err := m.eachLeader(func(broker int32, partitions []int32) error { return m.writeFirst(broker, partitions, first) }); err != nil {
		return fmt.Errorf("the first record: %w", err)
	}
	if m.ledger = newLedger(m.size, m.producers, first); m.many {
		m.sample.CreatedMs, m.sample.WritableMs = created.Seconds()*1000, time.Since(began).Seconds()*1000
	}
	return nil
}

// retry is clients.Retry with a short back-off, because its time is measured.
func (m *measurement) retry(f func() error) error {
	return clients.RetryAfter(m.ctx, 5*time.Millisecond, f)
}

// eachLeader calls f for all brokers at the same time.
func (m *measurement) eachLeader(f func(broker int32, partitions []int32) error) (err error) {
	var all sync.WaitGroup
	var once sync.Once
	for broker, partitions := range m.leaders {
		all.Go(func() {
			if failed := f(broker, partitions); failed != nil {
				once.Do(func() { err = failed })
			}
		})
	}
	all.Wait()
	return err
}

func (m *measurement) findLeaders() error {
	resp, err := clients.Metadata(m.ctx, m.target.admin, false, m.topic)
	if err != nil {
		return err
	}
	t := resp.Topics[0]
	if t.ErrorCode != 0 || len(t.Partitions) != int(m.partitions) {
		return cmp.Or(ask.Refusal(t.ErrorCode, nil), ask.ErrEmpty)
	}
	m.leaders, m.noIDs = map[int32][]int32{}, t.TopicID == [16]byte{}
	for _, p := range t.Partitions {
		if p.Leader < 0 || len(p.ISR) < m.replicas || !m.has(p.Partition) {
			return fmt.Errorf("partition %d lacks its leader or a replica", p.Partition)
		}
		m.leaders[p.Leader] = append(m.leaders[p.Leader], p.Partition)
	}
	return nil
}

func (m *measurement) has(partition int32) bool { return partition >= 0 && partition < m.partitions }

// writeFirst writes one record to all replicas of the partitions, and notes the offsets after these records.
func (m *measurement) writeFirst(broker int32, partitions []int32, next []int64) error {
	var b record.Builder
	b.Reset(nil)
	b.Add(time.Now().UnixMilli(), nil, []byte("first"))
	batch, acks, left := b.Batch(), client.AcksAll, slices.Clone(partitions)
	if m.replicas == 1 { // min.insync.replicas may be higher
		acks = client.AcksLeader
	}
	return m.retry(func() error {
		resp, err := clients.Call[*kmsg.ProduceResponse](m.ctx, m.target.admin, broker, m.produceRequest(acks, left, func(int32) []byte { return batch }))
		if err != nil || len(resp.Topics) != 1 {
			return cmp.Or(err, ask.ErrEmpty)
		}
		for _, p := range resp.Topics[0].Partitions {
			if err = cmp.Or(err, ask.Refusal(p.ErrorCode, p.ErrorMessage)); p.ErrorCode == 0 && slices.Contains(partitions, p.Partition) {
				next[p.Partition] = p.BaseOffset + 1
			}
		}
		if left = slices.DeleteFunc(left, func(p int32) bool { return next[p] > 0 }); len(left) > 0 {
			return cmp.Or(err, ask.ErrEmpty)
		}
		return nil
	})
}

func (m *measurement) produceRequest(acks client.Acks, partitions []int32, batch func(partition int32) []byte) *kmsg.ProduceRequest {
	req := kmsg.NewPtrProduceRequest()
	req.Acks, req.TimeoutMillis, req.Topics = int16(acks), 25_000, []kmsg.ProduceRequestTopic{{Topic: m.topic}}
	for _, p := range partitions {
		req.Topics[0].Partitions = append(req.Topics[0].Partitions, kmsg.ProduceRequestTopicPartition{Partition: p, Records: batch(p)})
	}
	return req
}

var errBehind = errors.New("acknowledged records stay above the high watermark, or they are lost")

// awaitReplicas waits until the followers have all acknowledged records.
func (m *measurement) awaitReplicas() error {
	return m.eachLeader(func(broker int32, partitions []int32) error {
		return m.retry(func() error {
			req := kmsg.NewPtrListOffsetsRequest()
			req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: m.topic}}
			for _, p := range partitions {
				req.Topics[0].Partitions = append(req.Topics[0].Partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: p, CurrentLeaderEpoch: -1, Timestamp: -1})
			}
			req.TimeoutMillis = 25_000
			resp, err := clients.Call[*kmsg.ListOffsetsResponse](m.ctx, m.target.admin, broker, req)
			if err != nil || len(resp.Topics) != 1 {
				return cmp.Or(err, ask.ErrEmpty)
			}
			for _, p := range resp.Topics[0].Partitions {
				if p.ErrorCode != 0 || !m.has(p.Partition) || p.Offset < m.ledger.end(p.Partition) {
					return fmt.Errorf("partition %d: %w", p.Partition, cmp.Or(ask.Refusal(p.ErrorCode, nil), errBehind))
				}
			}
			return nil
		})
	})
}

// lastDeletion is how long the deletion of a topic may take after an interrupt, so that the command ends within three seconds.
const lastDeletion = 2400 * time.Millisecond

// cleanUp deletes the topic, on a running cluster also after the end of interrupt. On brokers of the benchmark it waits until
// the files are gone, so that their removal does not slow the next measurement.
func (m *measurement) cleanUp(interrupt context.Context) error {
	t := m.target
	if !m.mayExist {
		return nil
	}
	ctx, cancel := t.whileRunning(context.Background(), m.o.Wait)
	defer cancel(nil)
	if t.Kind == kindCluster {
		defer context.AfterFunc(interrupt, func() {
			time.AfterFunc(lastDeletion, func() { cancel(errors.New("the cluster has not responded in time after the interrupt")) })
		})()
		return m.deleteTopic(ctx)
	}
	defer context.AfterFunc(interrupt, func() { cancel(nil) })()
	if err := m.deleteTopic(ctx); interrupt.Err() == nil { // else Run removes all files
		return err
	}
	return nil
}

func (m *measurement) deleteTopic(ctx context.Context) error {
	t := m.target
	if err := t.admin.DeleteTopic(ctx, m.topic); err != nil {
		return fmt.Errorf("topic %s was not deleted: %w", m.topic, err)
	}
	if t.Kind == kindCluster {
		return nil
	}
	if err := poll(ctx, func() bool { return !hasLogs(t.dir, m.topic, 2) }); err != nil {
		return fmt.Errorf("the files of the deleted topic %s still exist: %w", m.topic, err)
	}
	return nil
}

// hasLogs reports whether a directory of a partition of the topic is up to depth levels below the entries of dir.
func hasLogs(dir, topic string, depth int) bool {
	entries, _ := os.ReadDir(dir) // a broker may have removed it
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasPrefix(e.Name(), topic) }) ||
		depth > 0 && slices.ContainsFunc(entries, func(e os.DirEntry) bool {
			return e.IsDir() && !strings.HasPrefix(e.Name(), "__") && hasLogs(filepath.Join(dir, e.Name()), topic, depth-1)
		})
}
