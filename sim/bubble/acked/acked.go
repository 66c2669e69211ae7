// Package acked checks that a franz-go producer's acknowledged records are really in the log. A hook records each
// acknowledgement, and Check reads the partitions back at the end of the test:
//
//	rec := acked.NewRecorder()
//	cl, err := kgo.NewClient(kgo.SeedBrokers(addrs...), kgo.WithHooks(rec))
//	// produce, inject faults, and let the cluster recover
//	err = rec.Check(ctx, kgo.SeedBrokers(addrs...))
//
// # Invariants
//
//   - a record counts as acknowledged once the client reports success to the application
//   - Check reads every partition from its first record to the leader's end offset, so it sees what any consumer would
//
// Not here: unacknowledged records, which may or may not be in the log; acks other than all, for which Kafka guarantees
// nothing; duplicates, because only the application can tell them from records that were sent twice on purpose.
package acked

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/kafka/xkerr"
)

// Recorder is a kgo.Hook. Pass it to a client with kgo.WithHooks. Several clients can
// use the same recorder.
type Recorder struct {
	mu      sync.Mutex
	records map[place][sha256.Size]byte
	shared  []place // positions at which two different records were acknowledged
}

// place is the position of a record.
type place struct {
	topic     string
	partition int32
	offset    int64
}

func (p place) String() string { return fmt.Sprintf("%s-%d@%d", p.topic, p.partition, p.offset) }

// NewRecorder returns an empty recorder.
func NewRecorder() *Recorder { return &Recorder{records: map[place][sha256.Size]byte{}} }

// OnProduceRecordUnbuffered is called by the client when the result of a record is
// known.
func (r *Recorder) OnProduceRecordUnbuffered(rec *kgo.Record, err error) {
	if err != nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	p, s := place{rec.Topic, rec.Partition, rec.Offset}, sum(rec)
	if before, known := r.records[p]; known && before != s {
		r.shared = append(r.shared, p)
	}
	r.records[p] = s
}

// Len returns the number of acknowledged records.
func (r *Recorder) Len() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.records)
}

// sum returns a checksum over all parts of a record that a consumer receives.
func sum(r *kgo.Record) [sha256.Size]byte {
	var b []byte
	add := func(part []byte) {
		b = binary.AppendVarint(b, int64(len(part)))
		b = append(b, part...)
	}
	add(r.Key)
	add(r.Value)
	for _, h := range r.Headers {
		add([]byte(h.Key))
		add(h.Value)
	}
	return sha256.Sum256(b)
}

// Check reads the logs with its own client. It returns one error that lists every
// acknowledged record that is missing. The options must contain the addresses of the
// brokers. Call Check after the cluster has recovered; it waits until ctx ends.
func (r *Recorder) Check(ctx context.Context, opts ...kgo.Opt) error {
	r.mu.Lock()
	want := make(map[place][sha256.Size]byte, len(r.records))
	starts := map[string]map[int32]kgo.Offset{}
	for p, s := range r.records {
		want[p] = s
		if starts[p.topic] == nil {
			starts[p.topic] = map[int32]kgo.Offset{}
		}
		starts[p.topic][p.partition] = kgo.NewOffset().AtStart()
	}
	wrong := slices.Clone(r.shared)
	r.mu.Unlock()
	if len(want) == 0 {
		return nil
	}
	cl, err := kgo.NewClient(append(slices.Clone(opts), kgo.ConsumePartitions(starts), kgo.KeepControlRecords())...)
	if err != nil {
		return fmt.Errorf("acked: %w", err)
	}
	defer cl.Close()
	left, err := ends(ctx, cl, starts)
	if err != nil {
		return fmt.Errorf("acked: %w", err)
	}
	for len(left) > 0 {
		fs := cl.PollFetches(ctx)
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("acked: %d partitions could not be read to the end: %w", len(left), err)
		}
		fs.EachRecord(func(rec *kgo.Record) {
			p := place{rec.Topic, rec.Partition, rec.Offset}
			if s, ok := want[p]; ok && s != sum(rec) {
				wrong = append(wrong, p)
			}
			delete(want, p)
			part := place{topic: p.topic, partition: p.partition}
			if end, ok := left[part]; ok && p.offset+1 >= end {
				delete(left, part)
			}
		})
	}
	return verdict(want, wrong)
}

// ends requests the end offsets of the partitions from their leaders. Empty partitions
// are left out.
func ends(ctx context.Context, cl *kgo.Client, parts map[string]map[int32]kgo.Offset) (map[place]int64, error) {
	req := kmsg.NewPtrListOffsetsRequest()
	req.ReplicaID = -1
	for topic, partitions := range parts {
		t := kmsg.NewListOffsetsRequestTopic()
		t.Topic = topic
		for partition := range partitions {
			p := kmsg.NewListOffsetsRequestTopicPartition()
			p.Partition, p.Timestamp = partition, -1
			t.Partitions = append(t.Partitions, p)
		}
		req.Topics = append(req.Topics, t)
	}
	resp, err := req.RequestWith(ctx, cl)
	if err != nil {
		return nil, err
	}
	left := map[place]int64{}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if err := xkerr.ErrorForCode(p.ErrorCode); err != nil {
				return nil, fmt.Errorf("cannot read the end offset of %s-%d: %w", t.Topic, p.Partition, err)
			}
			if p.Offset > 0 {
				left[place{topic: t.Topic, partition: p.Partition}] = p.Offset
			}
		}
	}
	return left, nil
}

// verdict returns an error that lists the missing records.
func verdict(lost map[place][sha256.Size]byte, wrong []place) error {
	var gone []place
	for p := range lost {
		gone = append(gone, p)
	}
	var parts []string
	say := func(list []place, what string) {
		if len(list) == 0 {
			return
		}
		slices.SortFunc(list, func(a, b place) int {
			return cmp.Or(cmp.Compare(a.topic, b.topic), cmp.Compare(a.partition, b.partition), cmp.Compare(a.offset, b.offset))
		})
		parts = append(parts, fmt.Sprintf("%d %s, the first is %v", len(list), what, list[0]))
	}
	say(gone, "acknowledged records are missing")
	say(wrong, "acknowledged records were replaced by other records")
	if len(parts) == 0 {
		return nil
	}
	return fmt.Errorf("acked: %s", strings.Join(parts, "; "))
}

var _ kgo.HookProduceRecordUnbuffered = (*Recorder)(nil)
