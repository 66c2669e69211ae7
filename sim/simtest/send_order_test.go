package simtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/internal/service/coverage"
	"trial/sim/cluster/scripted"
	"trial/sim/internal/testrun"
)

func withoutIdempotence(cfg *client.ProducerConfig) { cfg.EnableIdempotence = false }

// overtake breaks a connection with two requests in flight, which the producer then retries in reverse order.
func overtake(options ...func(*client.ProducerConfig)) func(*Cluster) error {
	return func(c *Cluster) error {
		shop := c.Producer("shop", options...)
		c.Await(That("the first record", shop.Send("orders", "k", "same").Acked))
		c.Fault("cut shop | n1 for 1s")
		shop.Send("orders", "k", "same")
		c.RunFor(80 * time.Millisecond)
		shop.SendTombstone("orders", "k")
		c.RunFor(80 * time.Millisecond)
		c.Fault("reset shop | n1")
		c.InSendOrder("orders")
		return nil
	}
}

func TestARetryThatIsOvertakenBreaksTheSendOrder(t *testing.T) {
	cfg := Config{Brokers: 1, Topics: []Topic{{Name: "orders"}}}
	_, _, o := try(t, cfg, overtake())
	if o.Key() != "" || !slices.ContainsFunc(o.Claims, func(x testrun.Claim) bool { return x.Records == coverage.Records{Checked: 3} }) {
		t.Errorf("an idempotent producer: %v, %+v", o.Fails, o.Claims)
	}
	_, _, o = try(t, cfg, overtake(withoutIdempotence))
	if len(o.Fails) != 1 {
		t.Fatalf("a producer without idempotence: %v", o.Fails)
	}
	for _, fact := range []string{"orders-0@2", "orders-0@1", "retried"} {
		if !strings.Contains(o.Fails[0].Text, fact) {
			t.Errorf("the report lacks %s: %v", fact, o.Fails[0])
		}
	}
}

func TestTheSendOrderIgnoresAbortedRecords(t *testing.T) {
	_, _, o := try(t, Config{Brokers: 1, Topics: []Topic{{Name: "orders"}}}, func(c *Cluster) error {
		out := c.TransactionalProducer("out", "out")
		for _, end := range []func() *Operation{out.Commit, out.Abort} {
			out.Begin()
			c.Await(That("a written record", out.Send("orders", "k", "v").Acked))
			c.Await(end().Settled())
		}
		c.InSendOrder("orders")
		return nil
	})
	if o.Key() != "" || o.WhyUnchecked() == "" {
		t.Errorf("one committed record has no order to check: %v, %+v", o.Fails, o.Claims)
	}
}

func TestWhatCountsAsASwap(t *testing.T) {
	const gap = 0
	for _, x := range []struct {
		name    string
		log     []history.RecordID // of the records 1 and 2, which have one key
		acked   [2]int64           // their offsets, or -1
		late    int                // the record whose result came last
		restart bool               // between them
		want    bool
	}{
		{"in order", []history.RecordID{1, 2}, [2]int64{0, 1}, 2, false, false},
		{"swapped", []history.RecordID{2, 1}, [2]int64{1, 0}, 1, false, true},
		{"a failed send that was written", []history.RecordID{2, 1}, [2]int64{-1, 0}, 2, false, true},
		{"a failed send that was not", []history.RecordID{2}, [2]int64{-1, 0}, 1, false, false},
		{"both repeated", []history.RecordID{1, 2, 1, 2}, [2]int64{2, 3}, 2, false, false},
		{"the first one repeated", []history.RecordID{1, 2, 1}, [2]int64{2, 1}, 1, false, true},
		{"swapped, then repeated", []history.RecordID{2, 1, 2}, [2]int64{1, 2}, 2, false, true},
		{"both repeated, then compacted", []history.RecordID{gap, 2, 1, 2}, [2]int64{2, 3}, 2, false, false},
		{"swapped, then compacted", []history.RecordID{gap, 1}, [2]int64{1, 0}, 1, false, true},
		{"the first one lost", []history.RecordID{2}, [2]int64{5, 0}, 2, false, false},
		{"the second one lost", []history.RecordID{1}, [2]int64{0, 0}, 1, false, false},
		{"a restart", []history.RecordID{history.MakeID(1, 2), 1}, [2]int64{-1, 0}, 2, true, false},
	} {
		var sends []placed
		for i, offset := range x.acked {
			s := &scripted.Sent{Record: history.RecordID(i + 1), Offset: offset, Outcome: history.OK}
			if offset < 0 {
				s.Outcome = history.Info
			}
			if i+1 == x.late {
				s.At = clock.Instant(clock.Second)
			}
			if i == 1 && x.restart {
				s.Record = history.MakeID(1, 2)
			}
			sends = append(sends, placed{Sent: &Sent{Key: "k", s: s}, by: &Producer{}, first: -1, last: -1})
		}
		log := topicLog{{}}
		for offset, id := range x.log {
			if id != gap {
				log[0][int64(offset)] = id
			}
		}
		swapped := false
		if lane := lanesOf(sends, log)[0]; len(lane) == 2 {
			_, _, swapped = lane[0].swappedWith(lane[1])
		}
		if swapped != x.want {
			t.Errorf("%s: swapped is %t", x.name, swapped)
		}
	}
}
