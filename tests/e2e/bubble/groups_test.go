package bubble_test

import (
	"context"
	"encoding/binary"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/clock"
	"trial/sim/bubble"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// An unmodified client, a member of a group, copies one topic into another exactly once,
// while the leader of its input topic crashes.
func TestAnUnmodifiedClientCopiesExactlyOnce(t *testing.T) {
	p := quick(t, 3)
	out := plan.Plan{Topics: p.Topics}.Clone().Topics[0]
	out.Name, p.Txn, p.For = "u", 2, 5*clock.Minute
	p.Topics = append(p.Topics, out)
	p.Set("offsets.topic.num.partitions", "1")
	p.Set("transaction.state.log.num.partitions", "1")
	p.Set("group.initial.rebalance.delay.ms", "0")
	const records = 200
	res := bubble.Run(t, bubble.Config{Plan: p}, func(t *testing.T, c *bubble.Cluster) {
		in := newClient(t, c, kgo.DefaultProduceTopic("t"))
		defer in.Close()
		for i := range records {
			if err := in.ProduceSync(c.Context(), &kgo.Record{Value: binary.BigEndian.AppendUint64(nil, uint64(i))}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
		s, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(c.DialContext), kgo.DefaultProduceTopic("u"),
			kgo.ConsumeTopics("t"), kgo.ConsumerGroup("copy"), kgo.TransactionalID("copy-1"), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
			kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.MaxConcurrentFetches(1), kgo.FetchMaxPartitionBytes(2000))
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		rounds := 0
		for copied := 0; copied < records; rounds++ {
			if rounds == 2 {
				if err := c.Strike("kill leader of t-0 for 2s"); err != nil {
					t.Fatal(err)
				}
			}
			fs := s.PollRecords(c.Context(), 40)
			if c.Context().Err() != nil {
				t.Fatalf("%d of %d records copied in %d rounds: %v", copied, records, rounds, context.Cause(c.Context()))
			}
			if err := s.Begin(); err != nil {
				t.Fatal(err)
			}
			fs.EachRecord(func(r *kgo.Record) { s.Produce(c.Context(), &kgo.Record{Value: r.Value}, nil) })
			done, err := s.End(c.Context(), kgo.TryCommit)
			if err != nil {
				t.Fatalf("round %d at %v, %d copied: %v (%v)", rounds, c.Now(), copied, err, context.Cause(c.Context()))
			}
			if done {
				copied += fs.NumRecords()
			}
		}
		seen := map[uint64]int{}
		reader := newClient(t, c, kgo.ConsumeTopics("u"), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
		defer reader.Close()
		for len(seen) < records {
			ctx, cancel := context.WithTimeout(c.Context(), time.Minute)
			fs := reader.PollFetches(ctx)
			cancel()
			if err := fs.Err(); err != nil {
				t.Fatalf("%d of %d records there: %v", len(seen), records, err)
			}
			fs.EachRecord(func(r *kgo.Record) { seen[binary.BigEndian.Uint64(r.Value)]++ })
		}
		for i, n := range seen {
			if n != 1 {
				t.Errorf("record %d was copied %d times", i, n)
			}
		}
	})
	if res.Verdict != run.Pass {
		t.Error(res.Sentence())
	}
}

// Three members of a group with franz-go's defaults read everything, while they and the coordinator are killed.
func TestAGroupOfServicesReadsEverything(t *testing.T) {
	p := quick(t, 4)
	p.Topics[0].Configs = nil // no retention
	p.Set("offsets.topic.num.partitions", "1")
	p.Set("group.initial.rebalance.delay.ms", "0")
	res := bubble.Run(t, bubble.Config{Plan: p}, func(t *testing.T, c *bubble.Cluster) {
		var mu sync.Mutex
		seen := map[string]bool{}
		c.Service("reader", 3, func(ctx context.Context, m *bubble.Machine) error {
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.Dialer(m.DialContext), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("t"),
				kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
			if err != nil {
				return err
			}
			defer cl.Close()
			for ctx.Err() == nil {
				fs := cl.PollFetches(ctx)
				mu.Lock()
				fs.EachRecord(func(r *kgo.Record) { seen[string(r.Value)] = true })
				mu.Unlock()
			}
			return nil
		})
		in := newClient(t, c, kgo.DefaultProduceTopic("t"), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()))
		defer in.Close()
		const records = 300
		for i := range records {
			if err := in.ProduceSync(c.Context(), kgo.StringRecord(strconv.Itoa(i))).FirstErr(); err != nil {
				t.Fatal(err)
			}
			if fault := map[int]string{50: "kill reader-2 for 5s", 150: "pause reader-1 for 10s", 200: "kill leader of __consumer_offsets-0 for 3s"}[i]; fault != "" {
				strike(t, c, fault)
			}
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(time.Minute)
		mu.Lock()
		defer mu.Unlock()
		if len(seen) < records {
			t.Errorf("%d of %d records were read", len(seen), records)
		}
	})
	t.Log(res.Stats)
}
