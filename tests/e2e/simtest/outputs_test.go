package simtest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"trial/sim/simtest"
)

// invoicing writes an invoice for each order, and a tax event for some. With early, it commits between the two.
func invoicing(early bool, check func(*simtest.Effects, simtest.Records)) func(*simtest.Cluster) {
	return func(c *simtest.Cluster) {
		events := c.Topic("events", simtest.Key)
		c.Service("billing", 1, func(p *simtest.Process) error {
			in, out := p.GroupConsumer("billing", "orders", simtest.Earliest, simtest.ManualCommit, oneAtATime), p.Producer()
			for {
				for _, order := range in.Poll(time.Second) {
					out.Send("events", order.Value, "invoiced")
					c.Await(out.Settled())
					if early {
						in.Commit()
					}
					if strings.ContainsAny(order.Value, "369") {
						p.Sleep(300 * time.Millisecond)
						out.Send("events", order.Value, "taxed")
						c.Await(out.Settled())
					}
				}
				in.Commit()
			}
		})
		shop := c.Producer("shop")
		shop.SendEvery(400*time.Millisecond, 30, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order-", i) })
		c.Await(shop.Settled())
		c.Calm()
		check(events, c.Acked("orders"))
	}
}

func oneAtATime(cfg *simtest.GroupConfig) { cfg.Consumer.MaxPollRecords = 1 }

var invoicingTopics = []simtest.Topic{{Name: "orders"}, {Name: "events"}}

func TestRunComparesARecordWithItself(t *testing.T) {
	cfg := simtest.Config{Topics: invoicingTopics, Faults: simtest.Crashes, FaultsFor: 12 * time.Second, Seeds: 10, ShrinkRuns: -1, Strict: true}
	t.Run("correct", func(t *testing.T) { simtest.Run(t, cfg, invoicing(false, (*simtest.Effects).AtLeastOnce)) })
	cfg.Seeds = 3
	cfg.WantFailure, cfg.KeepGoing = "only 1 of its 2 outputs", true // otherwise the failure is stored in the tree
	t.Run("early commit", func(t *testing.T) { simtest.Run(t, cfg, invoicing(true, (*simtest.Effects).AtLeastOnce)) })
}

func TestOnceAllowsDifferentOutputs(t *testing.T) {
	simtest.Run(t, simtest.Config{Topics: invoicingTopics, Faults: simtest.NoFaults, Seeds: 1}, invoicing(false, (*simtest.Effects).Once))
}
