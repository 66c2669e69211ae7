package simtest_test

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestOrdersBecomeBills(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 2}, {Name: "bills"}}, Faults: simtest.Budget, Seeds: 1}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		const n = 100
		shop := c.Producer("shop")
		shop.SendEvery(50*time.Millisecond, n, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
		in := c.GroupConsumer("copier-in", "copiers", "orders", simtest.Earliest, simtest.ManualPoll, simtest.ManualCommit, simtest.StaticMember("copier-1"))
		out := c.TransactionalProducer("copier-out", "copier-1")
		audit := c.GroupConsumer("audit", "audit", "bills", simtest.Earliest, simtest.ReadCommitted)
		for len(audit.Records()) < n {
			batch := in.Poll(time.Second)
			if len(batch) == 0 {
				continue
			}
			out.Begin()
			for _, r := range batch {
				out.Send("bills", r.Key, r.Value)
			}
			if c.Rand().IntN(5) == 0 {
				c.Fault("kill copier-in, copier-out for 1s")
			}
			out.SendOffsets(in)
			commit := out.Commit()
			c.Await(commit.Settled())
			if !commit.OK() {
				out.Restart()        // ends the transaction
				in.SeekToCommitted() // and reads its orders again
			}
		}
		bills := map[string]int{}
		for _, r := range audit.Records() {
			bills[r.Value]++
		}
		for i := range n {
			c.Check(bills[fmt.Sprint("order ", i)] == 1, "order %d has %d bills", i, bills[fmt.Sprint("order ", i)])
		}
	})
}
