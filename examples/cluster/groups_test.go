package cluster

import (
	"testing"
	"time"

	"trial/sim/simtest"
)

func TestStalledHeartbeatsMovePartitions(t *testing.T) {
	simtest.Run(t, simtest.Config{Parallel: true, Topics: config("2").Topics}, func(c *simtest.Cluster) {
		a := c.GroupConsumer("a", "billing", "orders", simtest.Earliest)
		b := c.GroupConsumer("b", "billing", "orders", simtest.Earliest)
		c.Await(simtest.That("one partition each", func() bool { return len(a.Assignment()) == 1 && len(b.Assignment()) == 1 }))
		c.Fault("hold heartbeat from a for 90s")
		c.Await(simtest.That("both partitions at b", func() bool { return len(b.Assignment()) == 2 }))
		send(c)
	})
}

// billing runs two consumers. They commit either before or after they process a batch.
func billing(c *simtest.Cluster, commitFirst bool) *simtest.Effects {
	billed := c.Effects("billed")
	c.Service("billing", 2, func(p *simtest.Process) error {
		in := p.GroupConsumer("billing", "orders", simtest.Earliest, simtest.ManualCommit)
		for {
			batch := in.Poll(time.Second)
			if len(batch) == 0 || commitFirst && !in.Commit().OK() {
				continue
			}
			for _, order := range batch {
				billed.Add(order.Value)
			}
			if !commitFirst {
				in.Commit()
			}
		}
	})
	send(c)
	return billed
}

func TestAtMostOnce(t *testing.T) {
	simtest.Run(t, config("2"), func(c *simtest.Cluster) { billing(c, true).AtMostOnce(c.Acked("orders")) })
}

func TestAtLeastOnce(t *testing.T) {
	simtest.Run(t, config("2"), func(c *simtest.Cluster) { billing(c, false).AtLeastOnce(c.Acked("orders")) })
}

func TestAtLeastOnceHasDuplicates(t *testing.T) {
	cfg := config("2")
	cfg.WantCode = "repeated"
	simtest.Run(t, cfg, func(c *simtest.Cluster) { billing(c, false).Once(c.Acked("orders")) })
}

func TestExactlyOnce(t *testing.T) {
	cfg := config("2")
	cfg.Topics = append(cfg.Topics, simtest.Topic{Name: "bills"})
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		c.Service("billing", 2, func(p *simtest.Process) error {
			in := p.GroupConsumer("billing", "orders", simtest.Earliest, simtest.ManualCommit)
			out := p.TransactionalProducer(p.Name())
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
				if !out.Commit().OK() {
					out.Restart()
					in.SeekToCommitted()
				}
			}
		})
		send(c)
		c.Topic("bills", simtest.Value).Once(c.Acked("orders"))
	})
}
