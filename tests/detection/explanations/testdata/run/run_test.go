// Package run has the subjects of simtest.Run: the faulty sketches, and correct services on clusters that lose or expire records.
package run

import (
	"fmt"
	"os"
	"testing"
	"time"

	"trial/client"
	"trial/sim/simtest"
	"trial/tests/internal/sketches"
)

// run does not shrink, and goes on after failures if the grader searches.
func run(t *testing.T, cfg simtest.Config, seeds int, test func(*simtest.Cluster)) {
	t.Helper()
	cfg.KeepGoing, cfg.ShrinkRuns, cfg.Seeds = os.Getenv("SEARCH") != "", -1, seeds
	simtest.Run(t, cfg, test)
}

func TestSketch(t *testing.T) {
	protocols := []client.Protocol{client.ClassicProtocol, client.ConsumerProtocol}
	for _, m := range sketches.Mistakes {
		t.Run(m.Name, func(t *testing.T) {
			run(t, sketches.Config, 20, func(c *simtest.Cluster) {
				m.Test(sketches.Variant{Wrong: true, Protocol: protocols[c.Seed()%2]}, c)
			})
		})
	}
}

// consume charges each order, and then commits.
func consume(c *simtest.Cluster) *simtest.Effects {
	charges := c.Effects("charges")
	c.Service("payments", 1, func(p *simtest.Process) error {
		in := p.GroupConsumer("payments", "orders", simtest.Earliest, simtest.ManualCommit)
		for {
			for _, order := range in.Poll(time.Second) {
				charges.Add(order.Value)
			}
			in.Commit()
		}
	})
	return charges
}

// relay commits after the brokers have acknowledged the bills of a poll, and exits if they have not.
func relay(c *simtest.Cluster) {
	c.Service("billing", 2, func(p *simtest.Process) error {
		in, out := p.GroupConsumer("billing", "orders", simtest.Earliest, simtest.ManualCommit), p.Producer(simtest.Acks("all"))
		for {
			for _, order := range in.Poll(time.Second) {
				bill := out.Send("bills", order.Key, order.Value)
				c.Await(out.Settled())
				if !bill.Acked() {
					return bill.Err()
				}
			}
			in.Commit()
		}
	})
}

// sendOrders sends records with five keys, calls meanwhile at a random time, and returns the acknowledged records.
func sendOrders(c *simtest.Cluster, every time.Duration, meanwhile func()) simtest.Records {
	shop := c.Producer("shop")
	shop.SendEvery(every, 200, "orders", func(i int) (key, value string) { return fmt.Sprint("customer ", i%5), fmt.Sprint("order ", i) })
	c.RunFor(10*time.Second + time.Duration(c.Rand().IntN(3000))*time.Millisecond)
	meanwhile()
	c.Await(shop.Settled())
	c.Calm()
	return c.Acked("orders")
}

// cleaned runs a consumer that is down while the brokers clean its topic.
func cleaned(t *testing.T, key, value string) {
	t.Helper()
	cfg := simtest.Config{
		Set:    map[string]string{"log.retention.check.interval.ms": "5000"},
		Topics: []simtest.Topic{{Name: "orders", Partitions: 2, Set: map[string]string{"segment.ms": "8000", key: value}}},
	}
	run(t, cfg, 10, func(c *simtest.Cluster) {
		end := []string{"stop", "kill"}[c.Seed()%2]
		consume(c).AtLeastOnce(sendOrders(c, 600*time.Millisecond, func() { c.Fault(end + " payments-1 for 2m") }))
	})
}

func TestRetention(t *testing.T)  { cleaned(t, "retention.ms", "20000") }
func TestCompaction(t *testing.T) { cleaned(t, "cleanup.policy", "compact") }

// The leader goes on alone and dies. A follower that lacks its last records then replaces it.
func TestUncleanElection(t *testing.T) {
	cfg := simtest.Config{
		Brokers: 5,
		Set:     map[string]string{"unclean.leader.election.enable": "true", "replica.lag.time.max.ms": "2000"},
		Topics:  []simtest.Topic{{Name: "orders", Replicas: 2, Set: map[string]string{"min.insync.replicas": "1"}}},
	}
	run(t, cfg, 14, func(c *simtest.Cluster) {
		consume(c).AtLeastOnce(sendOrders(c, 300*time.Millisecond, func() {
			c.Fault("kill follower of orders-0 for 20s")
			if c.Seed()%2 == 0 {
				c.Fault("stop payments-1 for 30s")
			}
			c.RunFor(15 * time.Second)
			c.Fault("kill leader of orders-0 for 60s")
		}))
	})
}

// All brokers lose what they have not synced.
func TestBlackout(t *testing.T) {
	cfg := simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 2}, {Name: "bills", Partitions: 2}}}
	run(t, cfg, 14, func(c *simtest.Cluster) {
		relay(c)
		orders := sendOrders(c, 100*time.Millisecond, func() { c.Fault("power n1, n2, n3 for 2s") })
		c.Topic("bills", simtest.Value).AtLeastOnce(orders)
	})
}

// The group is empty for longer than the brokers keep its offsets.
func TestOffsetExpiry(t *testing.T) {
	cfg := simtest.Config{
		Set:    map[string]string{"offsets.retention.minutes": "1", "offsets.retention.check.interval.ms": "5000"},
		Topics: []simtest.Topic{{Name: "orders", Partitions: 2}},
	}
	run(t, cfg, 8, func(c *simtest.Cluster) {
		consume(c).Once(sendOrders(c, time.Second, func() { c.Fault("stop payments-1 for 3m") }))
	})
}
