package simtest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"trial/sim/service/baseline"
	"trial/sim/service/identity"
)

const lastOrder = "order-9"

// lossOfOrders sends ten orders to some services, and returns the cause and the baseline entry of their failure. The fault may be "".
func lossOfOrders(t *testing.T, fault string, services func(c *Cluster, done *Effects)) (cause string, e baseline.Entry) {
	t.Helper()
	_, _, o := try(t, Config{Topics: []Topic{{Name: "orders", Partitions: 1}, {Name: "returns", Partitions: 1}}, Brokers: 1, Faults: NoFaults, Limit: 2 * time.Minute}, func(c *Cluster) error {
		done := c.Effects("done")
		services(c, done)
		c.RunFor(15 * time.Second)
		shop := c.Producer("shop")
		shop.SendEvery(time.Second, 10, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order-", i) })
		if c.RunFor(2500 * time.Millisecond); fault != "" {
			c.Fault(fault)
		}
		c.Await(shop.Settled())
		c.Calm()
		done.AtLeastOnce(slices.Concat(c.Acked("orders"), c.Acked("returns")))
		return nil
	})
	if len(o.Fails) == 0 {
		t.Fatal("no record is lost")
	}
	return string(o.Fails[0].Told.CauseCode), o.Mistakes[o.Key()][0]
}

func TestAStallIsNotBlamedOnAnotherGroup(t *testing.T) {
	for _, hasEffects := range []bool{false, true} { // of billing-2, which never reads an order
		_, e := lossOfOrders(t, "", func(c *Cluster, done *Effects) {
			c.Service("audit", 1, func(p *Process) error {
				in := p.GroupConsumer("audit", "orders", Earliest, ManualCommit)
				for {
					for _, r := range in.Poll(time.Second) {
						if !hasEffects {
							c.Effects("audited").Add(r.Value)
						}
						in.Commit()
					}
				}
			})
			c.Service("billing", 2, func(p *Process) error {
				topic := map[string]string{"billing-1": "orders", "billing-2": "returns"}[p.Name()]
				in := p.GroupConsumer("billing", topic, Earliest, ManualCommit)
				for {
					for _, r := range in.Poll(time.Second) {
						if topic == "orders" {
							p.Sleep(time.Hour)
						}
						done.Add(r.Value)
					}
				}
			})
			if hasEffects {
				c.Producer("desk").Send("returns", "", "return-0")
			}
		})
		if e.Service != "billing" || e.Harm != identity.Standstill.Name() {
			t.Errorf("with effects %v: the entry is %+v", hasEffects, e)
		}
	}
}

func TestAGrouplessConsumerBesideAMemberChangesNoLoss(t *testing.T) {
	for bug, atRestart := range map[string]func(*GroupConsumer, ...TopicPartition) error{ // unordered: the cases are independent
		"pause": (*GroupConsumer).Pause, "seek": (*GroupConsumer).SeekToEnd,
	} {
		loss := func(hasTail bool) string {
			starts := 0
			cause, e := lossOfOrders(t, "stop billing-1 for 3s", func(c *Cluster, done *Effects) {
				c.Service("billing", 1, func(p *Process) error {
					var in *GroupConsumer
					starts++
					in = p.GroupConsumer("billing", "orders", Earliest, func(cfg *GroupConfig) {
						cfg.OnAssigned = func(parts []TopicPartition) {
							if starts > 1 {
								atRestart(in, parts...)
							}
						}
					})
					tail := p.Consumer()
					if hasTail {
						tail.Assign(TopicPartition{Topic: "orders"})
					}
					for {
						if hasTail {
							tail.Poll(time.Millisecond)
						}
						for _, r := range in.Poll(time.Second) {
							done.Add(r.Value)
						}
					}
				})
			})
			return fmt.Sprint(cause, " ", e.Harm, e.Observed)
		}
		if got, want := loss(true), loss(false); got != want {
			t.Errorf("%s: got %s, want %s", bug, got, want)
		}
	}
}
