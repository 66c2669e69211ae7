package property

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"trial/sim/simtest"
	"trial/sim/simtest/gen"
)

var cfg = simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 4}, {Name: "bills"}}, Faults: simtest.Everywhere, RandomSeeds: true, Parallel: true}

func billing(c *simtest.Cluster) {
	c.Service("billing", 2, func(p *simtest.Process) error {
		in, out := p.GroupConsumer("billing", "orders", simtest.Earliest, simtest.ManualCommit), p.TransactionalProducer(p.Name())
		for {
			batch := in.Poll(time.Second)
			if len(batch) == 0 {
				continue
			}
			out.Begin()
			for _, order := range batch {
				out.Send("bills", order.Key, order.Value)
			}
			out.SendOffsets(in)
			commit := out.Commit()
			if !commit.OK() {
				out.Restart()        // ends the transaction
				in.SeekToCommitted() // and reads its orders again
			}
		}
	})
	shop := c.Producer("shop")
	shop.SendEvery(100*time.Millisecond, 100, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
	c.Await(shop.Settled())
	c.Calm()
	c.Topic("bills", simtest.Value).Once(c.Acked("orders"))
}

func TestBilling(t *testing.T) { simtest.Run(t, cfg, billing) }

func FuzzBilling(f *testing.F) { simtest.Fuzz(f, cfg, billing) }

func TestBillingWithRapid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { gen.Run(t, cfg, billing) })
}

func TestStateMachine(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		gen.Run(t, simtest.Config{Topics: cfg.Topics}, func(c *simtest.Cluster) {
			shop := c.Producer("shop")
			in := c.GroupConsumer("in", "billing", "orders", simtest.Earliest, simtest.ManualPoll, simtest.ManualCommit)
			t.Repeat(gen.Actions(c, shop, "orders", in)) // sends, polls, commits, faults and waits
			c.Calm()
			for end := c.Now() + 15*time.Minute; !c.Holds(shop.Settled(), in.HasAllOf(shop)); in.Poll(time.Second) {
				if c.Now() > end {
					c.Fatalf("an acknowledged record was never polled")
				}
			}
		})
	})
}

func TestOrders(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 3}}, Faults: simtest.Everywhere, RandomSeeds: true}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		shop, audit := c.Producer("shop"), c.Consumer("audit", "orders")
		shop.SendEvery(20*time.Millisecond, 500, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		c.Fault("kill leader of orders-0 for 3s")
		c.Await(shop.Settled())
		c.Calm()
		c.Await(audit.HasAllOf(shop))
	})
}
