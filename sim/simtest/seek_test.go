package simtest

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/service/baseline"
	"trial/sim/service/identity"
)

// seeker is a service that needs 300 ms for each order. From the fault on, it seeks to the end whenever it gets its partition.
type seeker struct {
	name, fault string
	orders      int
	alone       bool // it has no group
	hangs       bool // it only looks the end up, and then hangs
}

// loss returns the cause and the baseline entry of the service's failure.
func (s seeker) loss(t *testing.T) (cause string, e baseline.Entry) {
	t.Helper()
	_, _, o := try(t, Config{Topics: []Topic{{Name: "orders", Partitions: 1}}, Brokers: 1, Faults: NoFaults, Limit: 2 * time.Minute}, func(c *Cluster) error {
		done, struck := c.Effects("done"), false
		c.Service(s.name, 1, func(p *Process) error {
			var in *consumer
			start := func([]TopicPartition) {
				if struck && s.hangs {
					in.EndOffsets(TopicPartition{Topic: "orders"})
					p.Sleep(time.Hour)
				} else if struck {
					in.SeekToEnd()
				}
			}
			if s.alone {
				k := p.Consumer(Earliest)
				k.Assign(TopicPartition{Topic: "orders"})
				in = &k.consumer
				start(nil)
			} else {
				in = &p.GroupConsumer(s.name, "orders", Earliest, ManualCommit, func(cfg *GroupConfig) { cfg.OnAssigned = start }).consumer
			}
			for {
				for _, r := range in.Poll(time.Second) {
					p.Sleep(300 * time.Millisecond)
					done.Add(r.Value)
				}
			}
		})
		c.RunFor(15 * time.Second)
		c.Producer("shop").SendEvery(time.Second/10, s.orders, "orders", func(i int) (key, value string) { return "", fmt.Sprint("order-", i) })
		c.RunFor(time.Second / 2)
		c.Fault(s.fault)
		struck = true
		c.RunFor(70 * time.Second)
		c.Calm()
		done.AtLeastOnce(c.Acked("orders"))
		return nil
	})
	if len(o.Fails) == 0 {
		t.Fatalf("%+v loses no record", s)
	}
	return string(o.Fails[0].Told.CauseCode), o.Mistakes[o.Key()][0]
}

func TestASeekToTheEndIsALossAndNoStall(t *testing.T) {
	for _, s := range []seeker{
		{fault: "pause billing-1 for 60s", orders: 30},
		{fault: "kill billing-1 for 1s", orders: 30},
		{fault: "kill billing-1 for 1s", orders: 3, alone: true},
		{fault: "kill billing-1 for 1s", orders: 3, alone: true, hangs: true},
		{fault: "pause billing-1 for 60s", orders: 30, hangs: true},
	} {
		s.name = "billing"
		cause, e := s.loss(t)
		if (cause == "jumped-to-end") == s.hangs || (e.Harm == identity.Standstill.Name()) != s.hangs {
			t.Errorf("%+v: the cause is %q, and the harm %s", s, cause, e.Harm)
		}
	}
}

func TestAnEntryForTheSeekOfOneServiceRejectsThatOfAnother(t *testing.T) {
	restarting := func(victim string) baseline.Entry {
		_, _, o := try(t, Config{Topics: []Topic{{Name: "billing"}, {Name: "shipping"}}, Brokers: 1, Faults: NoFaults, Limit: 2 * time.Minute}, func(c *Cluster) error {
			done := c.Effects("done")
			for _, name := range []string{"billing", "shipping"} {
				c.Service(name, 1, func(p *Process) error {
					var in *GroupConsumer
					in = p.GroupConsumer(name, name, func(cfg *GroupConfig) { cfg.OnAssigned = func([]TopicPartition) { in.SeekToEnd() } })
					for {
						for _, r := range in.Poll(time.Second) {
							done.Add(r.Value)
						}
					}
				})
			}
			c.RunFor(15 * time.Second)
			shop := c.Producer("shop")
			for _, topic := range []string{"billing", "shipping"} {
				shop.SendEvery(time.Second, 20, topic, func(i int) (key, value string) { return "", fmt.Sprint(topic, "-order-", i) })
			}
			c.RunFor(2500 * time.Millisecond)
			c.Fault("stop " + victim + "-1 for 5s")
			c.Await(shop.Settled())
			c.Calm()
			done.AtLeastOnce(append(c.Acked("billing"), c.Acked("shipping")...))
			return nil
		})
		return o.Mistakes[o.Key()][0]
	}
	billing, shipping := restarting("billing"), restarting("shipping")
	if billing.Service != "billing" || shipping.Service != "shipping" || billing.ID() == shipping.ID() || billing.Covers(shipping) {
		t.Errorf("the entries are %v and %v", billing, shipping)
	}
	if !shipping.SkipAmongServices {
		t.Error("an older entry without a service would accept the seek")
	}
}

func TestAnAcceptedStallRejectsASeekPastTheLastRecords(t *testing.T) {
	dropping := func(then func(*GroupConsumer)) (string, baseline.Entry) {
		return lossOfOrders(t, "", func(c *Cluster, done *Effects) {
			c.Service("billing", 1, func(p *Process) error {
				in := p.GroupConsumer("billing", "orders", Earliest, ManualCommit)
				for {
					for _, r := range in.Poll(time.Second) {
						if r.Value == lastOrder {
							then(in)
						} else {
							done.Add(r.Value)
						}
					}
				}
			})
		})
	}
	cause, seek := dropping(func(in *GroupConsumer) { in.SeekToEnd() })
	_, stall := dropping(func(in *GroupConsumer) { in.EndOffsets(in.AssignedPartitions()...) })
	if cause != "jumped-to-end" || !seek.IsSilentLoss() || stall.Harm != identity.Standstill.Name() || stall.Covers(seek) {
		t.Errorf("the cause of the seek is %q, and the entries are %+v and %+v", cause, seek, stall)
	}
}
