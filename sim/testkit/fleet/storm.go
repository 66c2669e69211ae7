package fleet

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	toTopic    = "t"
	partitions = 6
)

// Storm kills brokers with kill -9 under load, one at a time: the active controller,
// leaders, or a random broker. Some are killed again while they recover. In the end every
// record must be acknowledged. A consumer that reads during the test and one that reads
// afterwards must both receive every record once and in order. The seed selects brokers
// and times. It returns the number of records.
func Storm(t *testing.T, program string, kills int, seed uint64) int64 {
	f := New(t, program, 3, FastFailureDetection...)
	for node := 1; node <= 3; node++ {
		f.Start(node)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Duration(kills+1)*WaitLimit)
	defer cancel()
	f.Await(ctx, 1, 2, 3)
	s := &storm{t: t, ctx: ctx, f: f, adm: f.Client(), came: make(chan struct{}, 1), rng: rand.New(rand.NewPCG(seed, 0))}
	two := "2"
	r, err := kadm.NewClient(s.adm).CreateTopic(ctx, partitions, 3, map[string]*string{"min.insync.replicas": &two}, toTopic)
	if err != nil || r.Err != nil {
		t.Fatal(err, r.Err)
	}
	s.write()
	s.read()
	leaves := 1 + s.rng.IntN(3) // first, one controlled shutdown
	f.Stop(ctx, leaves)
	f.Start(leaves)
	s.awaitInSync(leaves)
	for i := range kills {
		node, why := s.victim()
		s.progress(1 + s.rng.Int64N(2000))
		began := time.Now()
		f.Kill(node)
		how := s.restart(node)
		s.awaitInSync(node)
		t.Logf("kill %d: node %d, %s, %s; whole again %.1fs later with %d records acknowledged", i+1, node, why, how, time.Since(began).Seconds(), s.acked.Load())
	}
	s.killAll()
	s.check()
	f.Stop(ctx, 1, 2, 3)
	return s.acked.Load()
}

// storm holds a load and the state of the kills during it.
type storm struct {
	t   *testing.T
	ctx context.Context
	f   *Fleet
	adm *kgo.Client
	rng *rand.Rand

	acked atomic.Int64
	due   atomic.Int64  // number of acknowledged records at which came is signalled; 0 for never
	came  chan struct{} // signalled when due is reached

	finish   func() (written int64)    // ends the load and waits for the last acknowledgement
	caughtUp func(written int64) error // waits until the consumer that reads during the test has everything
}

// write starts the load: an idempotent producer with acks=all and unlimited retries sends
// numbered records to the partitions in turn. There are always requests in flight when a
// broker is killed.
func (s *storm) write() {
	cl := s.f.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.ProducerLinger(0), kgo.MaxBufferedRecords(4*partitions))
	ctx, stop := context.WithCancel(s.ctx)
	var done sync.WaitGroup
	written := int64(0)
	done.Go(func() {
		for ; ctx.Err() == nil; written++ {
			r := &kgo.Record{Topic: toTopic, Partition: int32(written % partitions), Value: binary.BigEndian.AppendUint64(nil, uint64(written/partitions))}
			cl.Produce(s.ctx, r, s.answered) // blocks while too many records are not acknowledged
		}
	})
	s.finish = func() int64 {
		stop()
		done.Wait()
		if err := cl.Flush(s.ctx); err != nil {
			s.t.Fatalf("%d of %d records are acknowledged: %v", s.acked.Load(), written, err)
		}
		return written
	}
}

func (s *storm) answered(r *kgo.Record, err error) {
	if err != nil {
		s.t.Errorf("record %d of partition %d: %v", binary.BigEndian.Uint64(r.Value), r.Partition, err)
	}
	n := s.acked.Add(1)
	if due := s.due.Load(); due > 0 && n >= due && s.due.CompareAndSwap(due, 0) {
		s.came <- struct{}{}
	}
}

// progress waits for n more acknowledgements and returns at once after the last. So the
// next kill follows directly after a response.
func (s *storm) progress(n int64) {
	s.t.Helper()
	s.due.Store(s.acked.Load() + n)
	select {
	case <-s.came:
	case <-time.After(WaitLimit):
		s.t.Fatal("no more records are acknowledged")
	}
}

// poll waits for a condition.
func (s *storm) poll(what string, holds func() bool) {
	s.t.Helper()
	limit := time.Now().Add(WaitLimit)
	for !holds() {
		if s.t.Failed() || s.ctx.Err() != nil || time.Now().After(limit) {
			s.t.Fatalf("waited in vain for: %s", what)
		}
		time.Sleep(2 * time.Millisecond)
	}
}

// victim chooses the next broker to kill and returns the reason.
func (s *storm) victim() (node int, why string) {
	switch s.rng.IntN(3) {
	case 0:
		s.poll("an active controller", func() bool { node = s.controller(); return node > 0 })
		return node, "the active controller"
	case 1:
		p := s.rng.IntN(partitions)
		md, err := s.metadata(1 + s.rng.IntN(3))
		if err == nil && md.Topics[0].Partitions[p].Leader > 0 {
			return int(md.Topics[0].Partitions[p].Leader), "the leader of t-" + strconv.Itoa(p)
		}
	}
	return 1 + s.rng.IntN(3), "anyone"
}

func (s *storm) controller() int {
	req := kmsg.NewPtrDescribeQuorumRequest()
	topic, part := kmsg.NewDescribeQuorumRequestTopic(), kmsg.NewDescribeQuorumRequestTopicPartition()
	topic.Topic, topic.Partitions = "__cluster_metadata", append(topic.Partitions, part)
	req.Topics = append(req.Topics, topic)
	resp, err := req.RequestWith(s.ctx, s.adm)
	if err != nil || resp.ErrorCode != 0 || len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return 0
	}
	return int(resp.Topics[0].Partitions[0].LeaderID)
}

// metadata requests the metadata of the topic from one broker. The partitions are sorted.
func (s *storm) metadata(node int) (*kmsg.MetadataResponse, error) {
	req := kmsg.NewPtrMetadataRequest()
	topic := kmsg.NewMetadataRequestTopic()
	topic.Topic = kmsg.StringPtr(toTopic)
	req.Topics = append(req.Topics, topic)
	resp, err := s.adm.Broker(node).RetriableRequest(s.ctx, req)
	if err != nil {
		return nil, err
	}
	md := resp.(*kmsg.MetadataResponse)
	if len(md.Topics) != 1 || len(md.Topics[0].Partitions) != partitions {
		return nil, context.DeadlineExceeded
	}
	sorted := make([]kmsg.MetadataResponseTopicPartition, partitions)
	for _, p := range md.Topics[0].Partitions {
		sorted[p.Partition] = p
	}
	md.Topics[0].Partitions = sorted
	return md, nil
}

// restart restarts a killed broker in one of several ways.
func (s *storm) restart(node int) (how string) {
	switch s.rng.IntN(3) {
	case 0:
		other := node%3 + 1
		s.poll("others to lead what the dead one led", func() bool {
			md, err := s.metadata(other)
			if err != nil {
				return false
			}
			for _, p := range md.Topics[0].Partitions {
				if p.Leader <= 0 || int(p.Leader) == node {
					return false
				}
			}
			return true
		})
		s.f.Start(node)
		return "back when others had taken over"
	case 1:
		s.f.Start(node)
		s.progress(1 + s.rng.Int64N(500))
		s.f.Kill(node)
		s.f.Start(node)
		return "killed again on its way back"
	}
	s.f.Start(node)
	return "back at once"
}

// killAll kills all brokers at the same time. Acknowledged data survives, because the
// operating system has it.
func (s *storm) killAll() {
	s.progress(1 + s.rng.Int64N(2000))
	for _, p := range s.f.procs[1:] {
		_ = p.cmd.Process.Kill() // fails if the process has already ended
	}
	for i := range 3 {
		s.f.Kill(i + 1)
	}
	for _, i := range s.rng.Perm(3) {
		s.f.Start(i + 1)
	}
	for i := range 3 {
		s.awaitInSync(i + 1)
	}
	s.t.Logf("all were killed and are back, with %d records acknowledged", s.acked.Load())
}

// awaitInSync waits until the restarted broker is serving and all replicas are in sync. It asks
// that broker, because the others may not have noticed that it was down.
func (s *storm) awaitInSync(node int) {
	s.f.Await(s.ctx, node)
	s.poll("all replicas in sync", func() bool {
		md, err := s.metadata(node)
		if err != nil || len(md.Brokers) != 3 {
			return false
		}
		for _, p := range md.Topics[0].Partitions {
			if p.Leader <= 0 || len(p.ISR) != 3 {
				return false
			}
		}
		return true
	})
}

// check ends the load and reads all records again. The consumer that read during the test
// must also have received them all.
func (s *storm) check() {
	written := s.finish()
	if acked := s.acked.Load(); acked != written || written == 0 {
		s.t.Fatalf("%d of %d records are acknowledged", acked, written)
	}
	if err := s.caughtUp(written); err != nil {
		s.t.Errorf("who reads while brokers die: %v", err)
	}
	r := s.newReader()
	if err := r.upTo(s.ctx, written); err != nil {
		s.t.Fatal(err)
	}
	ends, err := kadm.NewClient(s.adm).ListEndOffsets(s.ctx, toTopic)
	if err != nil {
		s.t.Fatal(err)
	}
	ends.Each(func(o kadm.ListedOffset) {
		if o.Err != nil || o.Offset != int64(r.next[o.Partition]) {
			s.t.Errorf("partition %d ends at %d, with %d records read: %v", o.Partition, o.Offset, r.next[o.Partition], o.Err)
		}
	})
	s.t.Logf("%d records are there, each once and in order", written)
}

// read starts a consumer that reads while records are written and brokers are killed.
func (s *storm) read() {
	r, end, done := s.newReader(), make(chan int64, 1), make(chan error, 1)
	ctx, stop := context.WithCancel(s.ctx)
	go func() {
		err := r.upTo(ctx, math.MaxInt64)
		if errors.Is(err, context.Canceled) { // the test has ended the load
			err = r.upTo(s.ctx, <-end)
		}
		done <- err
	}()
	s.caughtUp = func(written int64) error {
		end <- written
		stop()
		return <-done
	}
	s.t.Cleanup(stop)
}

// reader reads the topic from its start. It checks that each record arrives once and in
// order.
type reader struct {
	cl    *kgo.Client
	next  [partitions]uint64 // the next expected record
	total int64
}

func (s *storm) newReader() *reader {
	from := map[int32]kgo.Offset{}
	for p := range int32(partitions) {
		from[p] = kgo.NewOffset().AtStart()
	}
	return &reader{cl: s.f.Client(kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{toTopic: from}))}
}

// upTo reads until end records have arrived in total.
func (r *reader) upTo(ctx context.Context, end int64) (err error) {
	for r.total < end && err == nil {
		fetches := r.cl.PollFetches(ctx)
		fetches.EachRecord(func(x *kgo.Record) {
			if got := binary.BigEndian.Uint64(x.Value); got != r.next[x.Partition] && err == nil {
				err = fmt.Errorf("partition %d has record %d at offset %d, where %d should be", x.Partition, got, x.Offset, r.next[x.Partition])
			}
			r.next[x.Partition]++
			r.total++
		})
		if failed := fetches.Err(); failed != nil && err == nil {
			err = fmt.Errorf("%d of %d records read: %w", r.total, end, failed)
		}
	}
	return err
}
