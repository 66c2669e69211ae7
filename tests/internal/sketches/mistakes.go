// Package sketches has small services for Go tests, each with a mistake and its correction. Most use simulated clients.
//
// Not here: services as a team writes them (examples/services).
package sketches

import (
	"fmt"
	"time"

	"trial/client"
	"trial/sim/simtest"
)

// Config is the config of the tests with a mistake.
var Config = simtest.Config{Topics: []simtest.Topic{{Name: "orders", Partitions: 4}, {Name: "bills"}}, Faults: simtest.Everywhere}

// Orders are the topics of a service that only reads.
var Orders = []simtest.Topic{{Name: "orders", Partitions: 2, Set: map[string]string{"min.insync.replicas": "2"}}}

// Variant selects the code and the group protocol of a test.
type Variant struct {
	Wrong    bool
	Protocol client.Protocol
}

func (v Variant) orders(p *simtest.Process) *simtest.GroupConsumer {
	return p.GroupConsumer("shop", "orders", simtest.Earliest, simtest.ManualCommit, func(cfg *simtest.GroupConfig) { cfg.Protocol = v.Protocol })
}

// SendOrders returns the acknowledged orders, after the faults.
func SendOrders(c *simtest.Cluster) simtest.Records {
	shop := c.Producer("shop")
	shop.SendEvery(100*time.Millisecond, 100, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order ", i) })
	c.Await(shop.Settled())
	c.Calm()
	return c.Acked("orders")
}

// charging starts a consumer that handles each poll with a function, which charges its orders and commits.
func (v Variant) charging(c *simtest.Cluster, handle func(charge func(), commit func() error) error) *simtest.Effects {
	charges := c.Effects("charges")
	c.Service("payments", 2, func(p *simtest.Process) error {
		in := v.orders(p)
		for {
			batch := in.Poll(time.Second)
			err := handle(func() {
				for _, r := range batch {
					charges.Add(r.Value)
				}
			}, func() error { return in.Commit().Err() })
			if err != nil {
				return err
			}
		}
	})
	return charges
}

// commitFirst ends the member after a failed commit. That request may still reach the coordinator, and would undo later commits.
func commitFirst(charge func(), commit func() error) error {
	err := commit()
	if err == nil {
		charge()
	}
	return err
}

func chargeFirst(charge func(), commit func() error) error {
	charge()
	commit()
	return nil
}

// chargeAnyway does not notice that the group has removed the member.
func chargeAnyway(charge func(), commit func() error) error {
	commit()
	charge()
	return nil
}

func choose[T any](v Variant, wrong, right T) T {
	if v.Wrong {
		return wrong
	}
	return right
}

// billing starts a transactional processor, and requires one bill for each order.
func (v Variant) billing(c *simtest.Cluster, offsetsInside, rewinds bool) {
	c.Service("billing", 2, func(p *simtest.Process) error {
		in, out := v.orders(p), p.TransactionalProducer(p.Name())
		for {
			batch := in.Poll(time.Second)
			if len(batch) == 0 {
				continue
			}
			out.Begin()
			for _, r := range batch {
				out.Send("bills", r.Key, r.Value)
			}
			if offsetsInside {
				out.SendOffsets(in)
			}
			commit := out.Commit()
			if commit.OK() {
				if !offsetsInside {
					in.Commit()
				}
				continue
			}
			abort := out.Abort()
			if !abort.OK() {
				return abort.Err()
			}
			if rewinds {
				in.SeekToCommitted()
			}
		}
	})
	orders := SendOrders(c)
	c.Topic("bills", simtest.Value).Once(orders)
}

// Mistakes has the test function of each mistake, and a part of its failure.
var Mistakes = []struct {
	Name, Failure string
	Test          func(Variant, *simtest.Cluster)
}{
	{"commit-before-work", "is missing", func(v Variant, c *simtest.Cluster) {
		v.charging(c, choose(v, chargeAnyway, chargeFirst)).AtLeastOnce(SendOrders(c))
	}},
	{"commit-after-work", "happened more than once", func(v Variant, c *simtest.Cluster) {
		v.charging(c, choose(v, chargeFirst, commitFirst)).AtMostOnce(SendOrders(c))
	}},
	{"offsets-outside", "in bills more than once", func(v Variant, c *simtest.Cluster) { v.billing(c, !v.Wrong, true) }},
	{"no-rewind", "not in bills", func(v Variant, c *simtest.Cluster) { v.billing(c, true, !v.Wrong) }},
	{"removed-member-writes", "happened more than once", func(v Variant, c *simtest.Cluster) {
		v.charging(c, choose(v, chargeAnyway, commitFirst)).AtMostOnce(SendOrders(c))
	}},
}

// Correct is the test function of a consumer that commits after its work.
func Correct(c *simtest.Cluster) { Mistakes[0].Test(Variant{}, c) }
