package bubble_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/bubble/kfake"
)

// fixture is a cluster with the topic t, and the topic single, whose partitions have one replica.
type fixture struct {
	*kfake.Cluster
	t       *testing.T
	dial    []kgo.Opt
	written int64
}

// inBoth runs f with simulated brokers, and with real ones.
func inBoth(t *testing.T, brokers int, f func(*fixture)) {
	run := func(t *testing.T, dial []kgo.Opt, opts ...kfake.Opt) {
		x := &fixture{Cluster: newCluster(t, append(opts, kfake.NumBrokers(brokers), kfake.SeedTopics(1, "t"))...), t: t, dial: dial}
		_, err := x.admin().CreateTopic(t.Context(), int32(brokers), 1, nil, "single")
		x.ok(err)
		f(x)
	}
	t.Run(fmt.Sprintf("%d simulated", brokers), func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			var network kfake.VirtualNetwork
			run(t, []kgo.Opt{kgo.Dialer(network.DialContext)}, kfake.ListenFn(network.Listen))
		})
	})
	t.Run(fmt.Sprintf("%d real", brokers), func(t *testing.T) {
		t.Parallel()
		run(t, nil)
	})
}

func (x *fixture) ok(err error) {
	x.t.Helper()
	if err != nil {
		x.t.Fatal(err)
	}
}

func (x *fixture) admin() *kadm.Client { return kadm.NewClient(client(x.t, x.Cluster, x.dial...)) }

// works writes a record to partition 0 of both topics in a transaction, and checks that none is lost.
func (x *fixture) works() {
	x.t.Helper()
	ctx, cancel := context.WithTimeout(x.t.Context(), time.Minute)
	defer cancel()
	cl := client(x.t, x.Cluster, append(x.dial, kgo.TransactionalID("tx"), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.MetadataMinAge(10*time.Millisecond))...)
	defer cl.Close()
	x.ok(cl.BeginTransaction())
	rs := cl.ProduceSync(ctx, &kgo.Record{Topic: "t"}, &kgo.Record{Topic: "single"})
	x.ok(rs.FirstErr())
	x.ok(cl.EndTransaction(ctx, kgo.TryCommit))
	for _, r := range rs {
		if r.Record.Offset < x.written {
			x.t.Fatalf("%s: offset %d, want at least %d", r.Record.Topic, r.Record.Offset, x.written)
		}
	}
	x.written += 2 // with the marker
}

func (x *fixture) add(node int32) {
	x.t.Helper()
	_, _, err := x.AddNode(node, 0)
	x.ok(err)
}

func TestTheLastBrokerTakesOverEverything(t *testing.T) {
	inBoth(t, 3, func(x *fixture) {
		x.works()
		x.ok(x.RemoveNode(0))
		x.ok(x.RemoveNode(1))
		x.works()
		x.ok(x.CreateTopic("later", 1, nil))
		if x.RemoveNode(2) == nil || x.RemoveNode(1) == nil || x.MoveTopicPartition("t", 0, 1) == nil || len(x.ListenAddrs()) != 1 {
			x.t.Error("the last broker can be removed, or a removed one is still there")
		}
		x.add(0)
		x.ok(x.RemoveNode(2)) // the only broker that 1 knows as a voter
		x.add(1)
		x.add(2)
		x.works()
		if _, _, err := x.AddNode(2, 0); err == nil {
			x.t.Error("a running broker is added")
		}
		for topic, want := range map[string]int{"t": 3, "later": 3, "single": 1} {
			if got := x.TopicInfo(topic).NumReplicas; got != want {
				x.t.Errorf("%s has %d replicas, want %d", topic, got, want)
			}
		}
	})
}

func TestLeaderEpochsAlwaysGrow(t *testing.T) {
	for _, brokers := range []int{1, 2} {
		inBoth(t, brokers, func(x *fixture) {
			x.works()
			for _, topic := range []string{"t", "single"} {
				before := x.PartitionInfo(topic, 0)
				x.ok(x.MoveTopicPartition(topic, 0, before.Leader))
				moved := x.PartitionInfo(topic, 0)
				x.ShufflePartitionLeaders()
				shuffled := x.PartitionInfo(topic, 0)
				if moved.Leader != before.Leader || moved.Epoch <= before.Epoch || shuffled.Epoch <= moved.Epoch ||
					brokers > 1 && (moved.Epoch != before.Epoch+1 || shuffled.Leader == moved.Leader) {
					x.t.Errorf("%s: %+v, moved to its leader %+v, shuffled %+v", topic, before, moved, shuffled)
				}
			}
			x.works()
		})
	}
}

func TestNoFollowersRestoresTheReplicas(t *testing.T) {
	inBoth(t, 3, func(x *fixture) {
		for topic, original := range map[string]int{"t": 3, "single": 1} {
			var got []int
			for _, followers := range [][]int32{nil, {(x.LeaderFor(topic, 0) + 1) % 3}, nil} {
				x.SetFollowers(topic, 0, followers)
				m, err := x.admin().Metadata(x.t.Context(), topic)
				x.ok(err)
				got = append(got, len(m.Topics[topic].Partitions[0].ISR))
			}
			if want := []int{original, 2, original}; !slices.Equal(got, want) {
				x.t.Errorf("%s has %v replicas in sync, want %v", topic, got, want)
			}
		}
	})
}

func TestOldRecordsStayUnlessARetentionIsSet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var network kfake.VirtualNetwork
		c := newCluster(t, kfake.ListenFn(network.Listen), kfake.NumBrokers(1), kfake.SeedTopics(1, "t"),
			kfake.BrokerConfigs(map[string]string{"log.retention.check.interval.ms": "1000", "log.initial.task.delay.ms": "0"}))
		if err := c.CreateTopic("short", 1, map[string]string{"retention.ms": "60000"}); err != nil {
			t.Fatal(err)
		}
		cl := client(t, c, kgo.Dialer(network.DialContext))
		for topic, start := range map[string]int64{"t": 0, "short": 1} {
			if err := cl.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Timestamp: time.Now().AddDate(-1, 0, 0)}).FirstErr(); err != nil {
				t.Fatal(err)
			}
			time.Sleep(5 * time.Second)
			if got := c.PartitionInfo(topic, 0).LogStartOffset; got != start {
				t.Errorf("%s begins at offset %d, want %d", topic, got, start)
			}
		}
	})
}
