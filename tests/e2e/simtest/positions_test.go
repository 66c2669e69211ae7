package simtest_test

import (
	"testing"
	"time"

	"trial/sim/simtest"
)

// Java commits its position, which is past the markers that it has skipped.
func TestACommitIncludesTheLastTransactionMarker(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Seeds: 1}, func(c *simtest.Cluster) {
		shop := c.TransactionalProducer("shop", "shop")
		shop.Begin()
		shop.Send("orders", "k", "v")
		c.Await(shop.Commit().Settled())
		c.GroupConsumer("auto", "auto", "orders", simtest.Earliest, simtest.ReadCommitted)
		c.Service("manual", 1, func(p *simtest.Process) error {
			in := p.GroupConsumer("manual", "orders", simtest.Earliest, simtest.ReadCommitted, simtest.ManualCommit)
			in.Poll(time.Minute)
			return in.Commit().Err()
		})
		c.RunFor(20 * time.Second)
		for _, group := range []string{"auto", "manual"} {
			lag := c.Lag(group, "orders")
			c.Check(lag == 0, "group %s has a lag of %d", group, lag)
		}
	})
}
