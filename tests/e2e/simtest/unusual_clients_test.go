package simtest_test

import (
	"fmt"
	"testing"
	"time"

	"trial/client"
	"trial/clock"
	"trial/sim/simtest"
)

func numbered(i int) (key, value string) { return "", fmt.Sprint(i) }

// A killed member keeps its partitions for a whole session, so its records are late, not lost.
func TestAPromiseWaitsForALongSession(t *testing.T) {
	for name, option := range map[string]func(*simtest.GroupConfig){
		"classic":  func(g *simtest.GroupConfig) { g.SessionTimeout, g.MaxPollInterval = 16*clock.Minute, 17*clock.Minute },
		"consumer": simtest.NewProtocol,
	} {
		cfg := simtest.Config{
			Brokers: 1, Topics: []simtest.Topic{{Name: "orders"}}, Seeds: 1,
			Set:    map[string]string{"group.consumer.max.session.timeout.ms": "400000"},
			Groups: []simtest.Group{{Name: "billing", Set: map[string]string{"consumer.session.timeout.ms": "400000"}}},
		}
		t.Run(name, func(t *testing.T) {
			simtest.Run(t, cfg, func(c *simtest.Cluster) {
				shop, billed := c.Producer("shop"), c.Effects("billed")
				c.Service("billing", 1, func(p *simtest.Process) error {
					for in := p.GroupConsumer("billing", "orders", simtest.Earliest, option); ; {
						for _, order := range in.Poll(time.Minute) {
							billed.Add(order.Value)
						}
					}
				})
				shop.SendEvery(time.Second, 20, "orders", numbered)
				c.RunFor(10 * time.Second)
				c.Fault("kill billing-1 for 1s")
				c.Await(shop.Settled())
				c.Calm()
				billed.AtLeastOnce(c.Acked("orders"))
				c.Check(c.Now() > 400*time.Second, "the session ended early, at %v", c.Now())
			})
		})
	}
}

// The zombie moves the committed offset back. That repeats records, but breaks no rule of the brokers.
func TestAnUnfencedZombieMayRewindTheCommittedOffset(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}, {Name: "bills"}}, Seeds: 1}, func(c *simtest.Cluster) {
		slept := false
		c.Service("billing", 2, func(p *simtest.Process) error {
			in := p.GroupConsumer("billing", "orders", simtest.Earliest, simtest.ManualCommit, simtest.NewProtocol,
				func(g *simtest.GroupConfig) { g.MaxPollInterval = 10 * clock.Second })
			for out := p.TransactionalProducer(p.Name()); ; {
				orders := in.Poll(time.Second)
				if len(orders) == 0 {
					continue
				}
				isZombie := !slept && c.Now() > 10*time.Second
				if isZombie {
					slept = true
					p.Sleep(40 * time.Second)
				}
				out.Begin()
				out.Send("bills", "", orders[0].Value)
				out.SendOffsetsUnfenced(in)
				if out.Commit(); isZombie {
					p.Sleep(time.Hour)
				}
			}
		})
		c.Producer("shop").SendEvery(time.Second, 25, "orders", numbered)
		c.RunFor(80 * time.Second)
		offset := c.CommittedOffset("billing", "orders", 0)
		c.Check(offset < 25, "the committed offset is %d", offset)
	})
}

func TestSendBlocksWhenSmallRecordsNeedLargeBatches(t *testing.T) {
	simtest.Run(t, simtest.Config{Brokers: 1, Topics: []simtest.Topic{{Name: "orders", Partitions: 40}}, Seeds: 1}, func(c *simtest.Cluster) {
		var took time.Duration
		c.Service("shop", 1, func(p *simtest.Process) error {
			out := p.Producer(func(cfg *client.ProducerConfig) { cfg.BatchSize, cfg.MaxBlock = 1<<20, clock.Second })
			out.Send("orders", "", "first")
			p.Sleep(5 * time.Second)
			began := c.Now()
			for partition := range 40 {
				out.SendTo("orders", partition, "", "next")
			}
			took = c.Now() - began
			p.Sleep(time.Hour)
			return nil
		})
		c.RunFor(3 * time.Second)
		c.Fault("cut shop-1 | rest for 30s")
		c.RunFor(time.Minute)
		c.Check(took.Round(time.Second) == 8*time.Second, "32 batches fit, so 8 sends should block for 1s each; all took %v", took)
	})
}

func TestRebalancesCountsAfterTheGroupHasExpired(t *testing.T) {
	cfg := simtest.Config{
		Brokers: 1, Topics: []simtest.Topic{{Name: "orders"}}, Seeds: 1, Idle: true,
		Set: map[string]string{"offsets.retention.check.interval.ms": "5000"},
	}
	simtest.Run(t, cfg, func(c *simtest.Cluster) {
		for i := range 3 {
			member := c.GroupConsumer(fmt.Sprint("member", i), "g", "orders", simtest.ManualCommit)
			c.RunFor(10 * time.Second)
			member.Close()
			c.RunFor(20 * time.Second)
		}
		c.Check(c.Rebalances("g") == 3, "%d rebalances", c.Rebalances("g"))
	})
}
