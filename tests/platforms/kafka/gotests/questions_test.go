package gotests

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"trial/client"
	"trial/clock"
	"trial/internal/machine/testcache"
	"trial/sim/simtest"
	"trial/sim/simtest/realbroker"
)

// One run asks all questions, because Kafka is slow to start. It ends with the swap, which must be its first failure.
func TestBothEnginesGiveTheSameAnswers(t *testing.T) {
	testcache.Avoid()
	t.Setenv("SIM_RUNS", "1")
	compact := map[string]string{"cleanup.policy": "compact", "segment.ms": "1000", "delete.retention.ms": "1000", "min.cleanable.dirty.ratio": "0.01"}
	cfg := simtest.Config{
		Racks: []string{"a", "b"}, WantFailure: "InSendOrder: hasty", ShrinkRuns: -1,
		Topics: []simtest.Topic{{Name: "users", Set: compact}, {Name: "orders"}, {Name: "spread", Partitions: 3, Replicas: 2}},
		Set:    map[string]string{"replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector", "log.cleaner.backoff.ms": "1000"},
	}
	for _, e := range []realbroker.Engine{"trial", "kafka:4.4.0"} {
		t.Run(string(e), func(t *testing.T) {
			cfg.Engine = e
			simtest.Run(t, cfg, func(c *simtest.Cluster) {
				shop := c.Producer("shop")
				askTombstones(c, shop)
				askRacks(c, shop)
				askFencingAndLag(c, shop)
				askSendOrder(c, shop)
				askSendOrder(c, c.Producer("hasty", func(cfg *client.ProducerConfig) { cfg.EnableIdempotence = false }))
			})
		})
	}
}

func askTombstones(c *simtest.Cluster, shop *simtest.Producer) {
	early := c.Consumer("early", "users")
	shop.Send("users", "deleted", "1")
	shop.Send("users", "empty", "")
	shop.SendTombstone("users", "deleted")
	c.Await(early.Delivered(3))
	c.Check(!early.Records()[1].IsTombstone() && early.Records()[2].IsTombstone(), "before compaction: %v", early.Records())
	shop.SendEvery(3*time.Second, 6, "users", func(i int) (key, value string) { return "later", fmt.Sprint(i) })
	c.Await(shop.Settled())
	late := c.Consumer("late", "users")
	c.Await(late.Delivered(2))
	c.Check(late.Records()[0].Key == "empty" && late.Records()[1].Key == "later", "after compaction: %v", late.Records())
	c.InSendOrder("users")
}

func askRacks(c *simtest.Cluster, shop *simtest.Producer) {
	fromFollower := map[int]bool{}
	for p := range 3 {
		shop.SendTo("spread", p, "", fmt.Sprint(p))
	}
	near := c.GroupConsumer("near", "near", "spread", simtest.Earliest, simtest.ClientRack("b"), func(cfg *simtest.GroupConfig) {
		cfg.Consumer.OnFetch = func(f *client.Fetch) { fromFollower[int(f.Partition)] = f.FromFollower }
	})
	c.Await(near.Delivered(3))
	c.RunFor(2 * time.Second)
	for p := range 3 {
		c.Check(slices.Contains(c.Replicas("spread", p), "n2"), "spread-%d has no replica in rack b", p)
		c.Check(fromFollower[p] == (c.Leader("spread", p) != "n2"), "spread-%d is fetched from a follower: %t", p, fromFollower[p])
	}
	near.Close()
	c.Kill("zone b")
	c.Check(!c.Holds(simtest.Up("n2")) && c.Holds(simtest.Up("n1", "n3")), "zone b is not n2")
	c.Calm()
}

func askFencingAndLag(c *simtest.Cluster, shop *simtest.Producer) {
	isAt := func(offset, lag int64) {
		gotOffset, gotLag := c.CommittedOffset("g", "orders", 0), c.Lag("g", "orders")
		c.Check(gotOffset == offset && gotLag == lag, "offset %d and lag %d, want %d and %d", gotOffset, gotLag, offset, lag)
	}
	shop.Send("orders", "k", "1")
	c.Await(shop.Settled())
	zombie := c.GroupConsumer("zombie", "g", "orders", simtest.Earliest, simtest.ManualCommit, simtest.ManualPoll,
		func(cfg *simtest.GroupConfig) { cfg.MaxPollInterval = 5 * clock.Second })
	c.Check(len(zombie.Poll(time.Minute)) == 1, "the zombie has no record")
	c.Await(c.GroupConsumer("heir", "g", "orders", simtest.Earliest, simtest.ManualCommit).Delivered(1))
	c.Check(c.Rebalances("g") == 2, "%d rebalances", c.Rebalances("g"))

	out := c.TransactionalProducer("out", "out")
	isOK := func(op *simtest.Operation) bool { c.Await(op.Settled()); return op.OK() }
	out.Begin()
	c.Check(!isOK(out.SendOffsets(zombie)) && isOK(out.Abort()), "the zombie is not fenced")
	out.Begin()
	c.Check(isOK(out.SendOffsetsUnfenced(zombie)), "the zombie is fenced without its generation")
	isAt(-1, 1)
	c.Check(isOK(out.Commit()), "the commit has failed")
	c.RunFor(time.Second)
	isAt(1, 0)
}

// askSendOrder breaks a connection with two requests in flight.
func askSendOrder(c *simtest.Cluster, p *simtest.Producer) {
	c.Await(simtest.That("a connection", p.Send("orders", "k", "0").Acked))
	c.Fault("cut clients | leader of orders-0 for 1s")
	for _, value := range []string{"1", "2"} {
		p.Send("orders", "k", value)
		c.RunFor(80 * time.Millisecond)
	}
	c.Fault("reset clients | leader of orders-0")
	c.InSendOrder("orders")
}
