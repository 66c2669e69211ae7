package shop

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"trial/client"
	"trial/clock"
	"trial/sim/simtest"
)

func tombstones(records []simtest.Record) (all []bool) {
	for _, r := range records {
		all = append(all, r.IsTombstone())
	}
	return all
}

func TestATombstoneIsNoEmptyValue(t *testing.T) {
	both(t, fromEarliest("s"), func(c *simtest.Cluster) {
		shop, out := c.Producer("shop"), c.TransactionalProducer("out", "out")
		in, shared := c.Consumer("in", "orders"), c.ShareConsumer("shared", "s", "orders")
		shop.Send("orders", "a", "")
		shop.SendTombstone("orders", "b")
		c.Await(shop.Settled())
		out.Begin()
		out.SendTombstone("orders", "c")
		finish(c, out.Commit())
		c.Await(in.Delivered(3), shared.HasAllOf(out))
		equal(c, "delivered", tombstones(in.Records()), []bool{false, true, true})
		equal(c, "acknowledged", tombstones(c.Acked("orders")), []bool{false, true, true})
		equal(c, "in a share group", shared.Records()[1].IsTombstone(), true)
	})
}

func TestCompactionRemovesADeletedKey(t *testing.T) {
	cfg := small()
	cfg.Topics[0].Set = map[string]string{"cleanup.policy": "compact", "segment.ms": "1000", "delete.retention.ms": "1000", "min.cleanable.dirty.ratio": "0.01"}
	both(t, cfg, func(c *simtest.Cluster) {
		shop := c.Producer("shop")
		shop.Send("orders", "deleted", "1")
		shop.Send("orders", "empty", "")
		shop.SendTombstone("orders", "deleted")
		shop.SendEvery(20*time.Second, 6, "orders", func(i int) (key, value string) { return "later", fmt.Sprint(i) })
		c.Await(shop.Settled())
		in := c.Consumer("in", "orders")
		c.RunFor(5 * time.Second)
		keys := []string{}
		for _, r := range in.Records() {
			keys = append(keys, r.Key)
		}
		equal(c, "the keys", slices.Compact(keys), []string{"empty", "later"})
	})
}

func TestTheSendOrder(t *testing.T) {
	overtake := func(idempotent bool) func(*simtest.Cluster) {
		return func(c *simtest.Cluster) {
			shop := c.Producer("shop", func(cfg *client.ProducerConfig) { cfg.EnableIdempotence = idempotent })
			c.Await(simtest.That("a connection", shop.Send("orders", "k", "0").Acked))
			c.Fault("cut shop | n1 for 1s")
			shop.Send("orders", "k", "1")
			c.RunFor(80 * time.Millisecond)
			shop.Send("orders", "k", "2")
			c.RunFor(80 * time.Millisecond)
			c.Fault("reset shop | n1")
			c.InSendOrder("orders")
		}
	}
	t.Run("idempotent", func(t *testing.T) { simtest.Run(t, small(), overtake(true)) })
	t.Run("not idempotent", func(t *testing.T) { simtest.Run(t, failing("InSendOrder: shop"), overtake(false)) })
	t.Run("Live", func(t *testing.T) {
		simtest.Live(t, failing("needs simtest.Run"), func(c *simtest.LiveCluster) { c.InSendOrder("orders") })
	})
}

func TestAZombieCommitsOnlyWithoutFencing(t *testing.T) {
	type sendOffsets func(*simtest.TransactionalProducer, *simtest.GroupConsumer) *simtest.Operation
	zombie := func(send sendOffsets) func(*simtest.Cluster) {
		return func(c *simtest.Cluster) {
			placeOrders(c, 1)
			invoices, isFirst := c.Topic("invoices", simtest.Value), true
			c.Service("billing", 2, func(p *simtest.Process) error {
				in := p.GroupConsumer("g", "orders", simtest.Earliest, simtest.ReadCommitted, simtest.ManualCommit,
					func(cfg *simtest.GroupConfig) { cfg.MaxPollInterval = 10 * clock.Second })
				out := p.TransactionalProducer(p.Name())
				for {
					for _, r := range in.Poll(time.Second) {
						if isFirst {
							isFirst = false
							p.Sleep(30 * time.Second) // the other instance takes over
						}
						out.Begin()
						out.Send("invoices", r.Key, r.Value)
						if !send(out, in).OK() || !out.Commit().OK() {
							out.Abort()
							in.SeekToCommitted()
						}
					}
				}
			})
			c.RunFor(time.Minute)
			invoices.Once(c.Acked("orders"))
		}
	}
	t.Run("fenced", func(t *testing.T) { simtest.Run(t, small(), zombie((*simtest.TransactionalProducer).SendOffsets)) })
	t.Run("unfenced", func(t *testing.T) {
		simtest.Run(t, failing("more than once"), zombie((*simtest.TransactionalProducer).SendOffsetsUnfenced))
	})
}

func TestRacks(t *testing.T) {
	cfg := simtest.Config{Brokers: 4, Racks: []string{"a", "b"}, Seeds: 1, Topics: []simtest.Topic{{Name: "orders", Partitions: 4, Replicas: 2}},
		Set: map[string]string{"replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector"}}
	both(t, cfg, func(c *simtest.Cluster) {
		rack := map[string]string{"n1": "a", "n2": "b", "n3": "a", "n4": "b"}
		shop, fromFollower := c.Producer("shop"), map[int]bool{}
		for p := range 4 {
			shop.SendTo("orders", p, "", fmt.Sprint(p))
		}
		in := c.GroupConsumer("in", "g", "orders", simtest.Earliest, simtest.ClientRack("b"), func(cfg *simtest.GroupConfig) {
			cfg.Consumer.OnFetch = func(f *client.Fetch) { fromFollower[int(f.Partition)] = f.FromFollower }
		})
		c.Await(in.Delivered(4))
		c.RunFor(5 * time.Second)
		for p := range 4 {
			replicas := c.Replicas("orders", p)
			c.Check(rack[replicas[0]] != rack[replicas[1]], "orders-%d is only in one rack: %v", p, replicas)
			equal(c, "fetched from a follower", fromFollower[p], rack[c.Leader("orders", p)] == "a")
		}
		c.Kill("zone a")
		equal(c, "running", []bool{c.Holds(simtest.Up("n1")), c.Holds(simtest.Up("n3")), c.Holds(simtest.Up("n2", "n4"))}, []bool{false, false, true})
		c.Calm()
	})
}

func TestCommittedOffsetsAndLag(t *testing.T) {
	both(t, small(), func(c *simtest.Cluster) {
		shop := placeOrders(c, 3)
		state := func() []int64 { return []int64{c.CommittedOffset("g", "orders", 0), c.Lag("g", "orders")} }
		equal(c, "without a commit", state(), []int64{-1, 3})
		in := c.GroupConsumer("a", "g", "orders", simtest.Earliest)
		c.Await(simtest.That("no lag", func() bool { return c.Lag("g", "orders") == 0 }))
		in.Close()
		send(c, shop, "orders", "3")
		c.Fault("kill n1 for 3s")
		equal(c, "after the commit", state(), []int64{3, 1})
	})
}

func TestRebalancesAreCounted(t *testing.T) {
	for _, protocol := range []func(*simtest.GroupConfig){simtest.Earliest, simtest.NewProtocol} {
		simtest.Run(t, idle(), func(c *simtest.Cluster) {
			counts := []int{c.Rebalances("g")}
			for _, name := range []string{"a", "b"} {
				c.GroupConsumer(name, "g", "invoices", protocol)
				c.RunFor(30 * time.Second)
				counts = append(counts, c.Rebalances("g"))
			}
			equal(c, "rebalances", counts, []int{0, 1, 2})
		})
	}
}

func TestLiveCannotCountTheRebalancesOfSimulatedMembers(t *testing.T) {
	simtest.Live(t, failing("only for real clients"), func(c *simtest.LiveCluster) {
		equal(c, "without a member", c.Rebalances("g"), 0)
		c.GroupConsumer("a", "g", "orders")
		c.Rebalances("g")
	})
}
