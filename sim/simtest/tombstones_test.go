package simtest

import (
	"slices"
	"testing"
	"time"

	"trial/internal/data/xslices"
)

func TestChecksOfEffectsWithTombstones(t *testing.T) {
	byContent := func(r Record) string { return r.Key + "=" + r.Value }
	for _, x := range []struct {
		name       string
		id         func(Record) string
		drops      string // the key whose tombstone gets no effect
		fails, gap bool
	}{
		{"without ids", Value, "", false, true},
		{"with ids", byContent, "", false, false},
		{"with ids, and one is lost", byContent, "b", true, false},
	} {
		_, _, o := try(t, Config{Brokers: 1, Topics: []Topic{{Name: "orders"}}, Limit: time.Minute}, func(c *Cluster) error {
			shop, in, rows := c.Producer("shop"), c.Consumer("in", "orders"), c.Effects("rows")
			shop.Send("orders", "a", "1")
			shop.SendTombstone("orders", "a")
			shop.SendTombstone("orders", "b")
			c.Await(shop.Settled(), in.Delivered(3))
			for _, r := range in.Records() {
				if r.Key != x.drops {
					rows.Add(x.id(r))
				}
			}
			rows.Once(c.Acked("orders").By(x.id))
			return nil
		})
		if (o.Key() != "") != x.fails || (len(o.Gaps) > 0) != x.gap {
			t.Errorf("%s: failures %v, gaps %v", x.name, o.Fails, o.Gaps)
		}
	}
}

func TestATombstoneWithTheIDOfAnotherRecordIsAGap(t *testing.T) {
	all, none := func(Record) bool { return true }, func(Record) bool { return false }
	isValue := func(r Record) bool { return !r.IsTombstone() }
	for _, x := range []struct {
		name                      string
		checked, processed, twice func(Record) bool
		fails, gap                bool
	}{
		{"a correct service", all, all, none, false, true},
		{"it drops the tombstone", all, isValue, none, false, true},
		{"it drops both records of the key", all, func(r Record) bool { return r.Key != "a" }, none, true, false},
		{"it duplicates another key", all, all, func(r Record) bool { return r.Key == "b" }, true, false},
		{"it processes a tombstone that the check leaves out", isValue, all, none, false, true},
		{"both leave the tombstone out", isValue, isValue, none, false, false},
		{"it drops the tombstone, and the check has no values", Record.IsTombstone, isValue, none, false, true},
	} {
		_, _, o := try(t, Config{Brokers: 1, Topics: []Topic{{Name: "orders"}}, Limit: time.Minute}, func(c *Cluster) error {
			shop, in, rows := c.Producer("shop"), c.Consumer("in", "orders"), c.Effects("rows")
			shop.Send("orders", "a", "1")
			shop.Send("orders", "b", "2")
			shop.SendTombstone("orders", "a")
			c.Await(shop.Settled(), in.Delivered(3))
			for _, r := range slices.Concat(xslices.Filter(in.Records(), x.processed), xslices.Filter(in.Records(), x.twice)) {
				rows.Add(r.Key)
			}
			rows.Once(Records(xslices.Filter(c.Acked("orders"), x.checked)).By(Key))
			return nil
		})
		if (o.Key() != "") != x.fails || (len(o.Gaps) > 0) != x.gap {
			t.Errorf("%s: failures %v, gaps %v", x.name, o.Fails, o.Gaps)
		}
	}
}

func TestATombstoneWithASharedIDNeedsALaterEffect(t *testing.T) {
	for _, drops := range []bool{false, true} {
		_, _, o := try(t, Config{Brokers: 1, Topics: []Topic{{Name: "orders"}}, Limit: 2 * time.Minute}, func(c *Cluster) error {
			shop, rows := c.Producer("shop"), c.Effects("rows")
			c.Service("app", 1, func(p *Process) error {
				for in := p.GroupConsumer("g", "orders", Earliest); ; {
					for _, r := range in.Poll(time.Second) {
						if p.Sleep(2 * time.Second); !drops || !r.IsTombstone() {
							rows.Add(r.Key)
						}
					}
				}
			})
			shop.Send("orders", "a", "1")
			c.RunFor(20 * time.Second)
			shop.SendTombstone("orders", "a")
			c.Await(shop.Settled())
			rows.AtLeastOnce(c.Acked("orders").By(Key))
			return nil
		})
		if (o.Broken != "") != drops || (o.Key() != "") != drops {
			t.Errorf("drops %t: %v", drops, o.Fails)
		}
	}
}

func TestHasAllOfWaitsForEachTombstone(t *testing.T) {
	_, _, o := try(t, Config{Brokers: 1, Topics: []Topic{{Name: "orders"}}}, func(c *Cluster) error {
		shop, in := c.Producer("shop"), c.GroupConsumer("in", "g", "orders", Earliest, ManualPoll)
		shop.Send("orders", "a", "")
		for range 2 {
			c.Await(shop.Settled())
			in.Poll(time.Minute)
			c.Check(c.Holds(in.HasAllOf(shop)), "a record is missing")
			shop.SendTombstone("orders", "a")
			c.Await(shop.Settled())
			c.Check(!c.Holds(in.HasAllOf(shop)), "another record counts for the tombstone")
		}
		return nil
	})
	if o.Key() != "" {
		t.Error(o.Fails)
	}
}
