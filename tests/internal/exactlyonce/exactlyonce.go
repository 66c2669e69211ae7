// Package exactlyonce tests the transactions of a client library with real brokers.
//
// Groups of two members copy a topic in transactions, together with their committed offsets. Meanwhile every broker is killed
// once, including the coordinators of the groups and of all transactional ids. A read_committed consumer must find each record
// once and in order in the topic of each group. A retried transaction leaves nothing of the first attempt, and no member
// starts at an offset that another member has yet to commit.
//
// Not here: the choice of libraries (tests/e2e/serve, tests/platforms/kafka/clients).
package exactlyonce

import (
	"context"
	"encoding/binary"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
	"trial/sim/testkit/servetest"
)

const (
	fromTopic      = "from"
	copyPartitions = 3
)

// Member copies until polling has ended, and counts its work in its group.
type Member func(ctx, polling context.Context, g *Group, id string)

// FranzGo returns a member that uses franz-go with a group protocol.
func FranzGo(protocol kgo.GroupOpt) Member {
	return func(ctx, polling context.Context, g *Group, id string) { g.member(ctx, polling, id, protocol) }
}

// Copy runs two members of each group while brokers are killed, and checks their copies.
func Copy(t *testing.T, groups map[string]Member) {
	c := serve.StartTest(t, serve.Config{Brokers: 3, Data: t.TempDir(), Settings: servetest.FastFailureDetection})
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	cl := servetest.Client(t, c)
	servetest.Create(t, cl, fromTopic, copyPartitions, 3)

	var writer, members sync.WaitGroup
	writing, enough := context.WithCancel(ctx)
	polling, done := context.WithCancel(ctx)
	var all fleet
	for name, member := range groups {
		g := &Group{t: t, c: c, admin: kadm.NewClient(servetest.Client(t, c)), group: name, to: "to-" + name}
		all = append(all, g)
		servetest.Create(t, cl, g.to, copyPartitions, 3)
		for _, id := range []string{name + "-a", name + "-b"} {
			members.Go(func() { member(ctx, polling, g, id) })
		}
	}
	var written uint64 // number of records in each partition
	writer.Go(func() { written = writeNumbered(ctx, writing, t, c) })
	for _, victim := range c.IDs() {
		all.progress(ctx)
		await(ctx, t, "all replicas in sync", func() bool { return servetest.InSync(t, c) })
		if err := c.Kill(victim); err != nil {
			t.Fatal(err)
		}
		if victim == 2 { // restart it after other brokers have taken over
			all.progress(ctx)
		}
		servetest.Restart(t, c, victim)
	}
	all.progress(ctx)
	enough()
	writer.Wait()
	for _, g := range all {
		await(ctx, t, "the last record of "+g.group, func() bool { return g.hasCommitted(ctx, int64(written)*copyPartitions) })
	}
	done()
	members.Wait()
	for _, g := range all {
		t.Logf("%s: %d records, %d transactions are committed, %d aborted, by %d sessions",
			g.group, written*copyPartitions, g.commits.Load(), g.aborts.Load(), g.sessions.Load())
		eachOnce(ctx, t, c, g.to, written)
	}
	servetest.Stop(t, c)
}

// Group has the state and the counters of a group.
type Group struct {
	t         *testing.T
	c         *serve.Cluster
	admin     *kadm.Client
	group, to string

	commits, aborts, sessions atomic.Int64
}

// fleet is all groups.
type fleet []*Group

// progress waits for some transactions of each group.
func (f fleet) progress(ctx context.Context) {
	due := make([]int64, len(f))
	for i, g := range f {
		due[i] = g.commits.Load() + 10
	}
	for i, g := range f {
		await(ctx, g.t, "transactions of "+g.group, func() bool { return g.commits.Load() >= due[i] })
	}
}

// writeNumbered writes numbered records to each partition until writing has ended.
func writeNumbered(ctx, writing context.Context, t *testing.T, c *serve.Cluster) (each uint64) {
	cl := servetest.Client(t, c, kgo.DefaultProduceTopic(fromTopic), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for ; writing.Err() == nil; each++ {
		for p := range int32(copyPartitions) {
			cl.Produce(ctx, &kgo.Record{Partition: p, Value: binary.BigEndian.AppendUint64(nil, each)}, func(_ *kgo.Record, err error) {
				if err != nil {
					t.Error(err)
				}
			})
		}
		time.Sleep(3 * time.Millisecond)
	}
	if err := cl.Flush(ctx); err != nil {
		t.Error(err)
	}
	return each
}

func await(ctx context.Context, t *testing.T, what string, holds func() bool) {
	t.Helper()
	for ; !holds(); time.Sleep(5 * time.Millisecond) {
		if ctx.Err() != nil {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// hasCommitted reports whether the group has committed the offsets of this number of records.
func (g *Group) hasCommitted(ctx context.Context, records int64) bool {
	offsets, err := g.admin.FetchOffsets(ctx, g.group)
	if err != nil {
		return false
	}
	offsets.Each(func(o kadm.OffsetResponse) { records -= max(0, o.At) })
	return records == 0
}

// member copies until polling has ended. After an error that the client cannot recover from it
// starts again, as a restarted application would.
func (g *Group) member(ctx, polling context.Context, id string, opt kgo.GroupOpt) {
	for polling.Err() == nil {
		g.sessions.Add(1)
		s, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(g.c.Addrs()...), kgo.DisableClientMetrics(), kgo.MetadataMinAge(100*time.Millisecond),
			kgo.ConsumerGroup(g.group), kgo.HeartbeatInterval(200*time.Millisecond), opt, kgo.ConsumeTopics(fromTopic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
			kgo.TransactionalID(id), kgo.DefaultProduceTopic(g.to), kgo.RecordPartitioner(kgo.ManualPartitioner()))
		if err != nil {
			g.t.Error(err)
			return
		}
		for polling.Err() == nil && err == nil {
			err = g.copy(ctx, polling, s)
		}
		if err != nil && ctx.Err() == nil {
			g.t.Logf("%s starts again: %v", id, err)
		}
		s.Close()
	}
}

// copy copies records in one transaction.
func (g *Group) copy(ctx, polling context.Context, s *kgo.GroupTransactSession) error {
	records := s.PollRecords(polling, 100).Records()
	if len(records) == 0 {
		return nil
	}
	if err := s.Begin(); err != nil {
		return err
	}
	var failed atomic.Bool
	for _, r := range records {
		s.Produce(ctx, &kgo.Record{Partition: r.Partition, Value: r.Value}, func(_ *kgo.Record, err error) {
			if err != nil {
				failed.Store(true)
			}
		})
	}
	if err := s.Client().Flush(ctx); err != nil {
		return err
	}
	committed, err := s.End(ctx, kgo.TransactionEndTry(!failed.Load()))
	if committed {
		g.commits.Add(1)
	} else {
		g.aborts.Add(1)
	}
	return err
}

// eachOnce reads a topic as read_committed and checks the numbered records of each partition. It
// first writes a last record to each partition, and reads up to that one.
func eachOnce(ctx context.Context, t *testing.T, c *serve.Cluster, topic string, each uint64) {
	t.Helper()
	cl := servetest.Client(t, c, kgo.DefaultProduceTopic(topic), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	for p := range int32(copyPartitions) {
		if err := cl.ProduceSync(ctx, &kgo.Record{Partition: p, Value: binary.BigEndian.AppendUint64(nil, each)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	var next [copyPartitions]uint64
	for ended := 0; ended < copyPartitions; {
		fetches := cl.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			t.Fatalf("read up to %d of %d records: %v", next, each, err)
		}
		fetches.EachRecord(func(r *kgo.Record) {
			if got := binary.BigEndian.Uint64(r.Value); got != next[r.Partition] {
				t.Fatalf("%s-%d has record %d at offset %d, where %d should be", topic, r.Partition, got, r.Offset, next[r.Partition])
			}
			if next[r.Partition]++; next[r.Partition] == each+1 {
				ended++
			}
		})
	}
}
