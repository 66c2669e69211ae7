package liveness_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/liveness"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

func TestEachKindOfStandstillViolatesV17AtItsDeadline(t *testing.T) {
	const early, late = clock.Instant(3 * clock.Second), clock.Instant(60 * clock.Minute)
	var (
		sent      = history.Event{Client: 101, Kind: history.SendInvoked}
		processed = history.Event{Client: 102, Kind: history.Processed}
		committed = history.Event{Client: 102, Kind: history.CommitDone, Outcome: history.OK}
		begun     = history.Event{Client: 102, Kind: history.TxnBegun}
		aborted   = history.Event{Client: 102, Kind: history.TxnEndDone, Outcome: history.OK}
	)
	for want, c := range map[string]struct {
		events []history.Event
		change func(*liveness.View)
	}{
		"":                             {events: []history.Event{processed, committed}},
		"has committed no offset":      {events: []history.Event{processed}},
		"has committed no transaction": {events: []history.Event{begun, aborted}},
		"no produce request":           {change: func(v *liveness.View) { v.Partitions[0].Producers[0].LastProduce = 0 }},
		"no fetch request":             {change: func(v *liveness.View) { v.Partitions[0].LastFetch = 0 }},
		"has 0 owners":                 {change: func(v *liveness.View) { v.Groups[0].Members[0].Reads = nil }},
	} {
		m := liveness.NewMinority(0, liveness.Outage{Nodes: []int32{3}, Text: "n3 is dead", Writers: []int32{101}}, checks.Timeouts{})
		v := &liveness.View{
			At:         early,
			Partitions: []liveness.Partition{{Name: "t-0", Leader: 1, Probed: true, LastFetch: 1, Producers: []liveness.Producer{{Client: 101, LastProduce: 1, Open: 1}}}},
			Groups:     []liveness.Group{{Name: "g1", Topics: []string{"t"}, Members: []liveness.Member{{Client: 102, Generation: 1, Reads: []liveness.Reading{{Partition: "t-0"}}}}}},
		}
		if m.Observe(v) {
			t.Error("the check is over before the producer has sent a record")
		}
		for _, e := range slices.Insert(c.events, 0, sent) {
			m.OnEvent(&e)
		}
		if c.change != nil {
			c.change(v)
		}
		overEarly := m.Observe(v)
		v.At = late
		over := m.Observe(v)
		got := fmt.Sprint(m.Findings().Violations())
		if overEarly != (want == "") || !over || m.Findings().Failed() == overEarly || !strings.Contains(got, want) {
			t.Errorf("want %q; over before the deadline: %v, and after it: %v; %s", want, overEarly, over, got)
		}
	}
}

func TestADescribedEngineGetsTimeForSilentPeersOnlyIfItHasAny(t *testing.T) {
	timeouts := checks.Timeouts{Patience: clock.Minute}
	for _, refuses := range []bool{false, true} {
		m := liveness.NewMinority(0, liveness.Outage{Refuses: refuses, Writers: []int32{101}}, timeouts)
		over := m.Observe(&liveness.View{At: liveness.DeadlinesAfter(0, timeouts).V5})
		if over != refuses {
			t.Errorf("refused connections: %v; over: %v", refuses, over)
		}
	}
}

func TestAConsumerMustReachARecordOfTheOutage(t *testing.T) {
	const writer, consumer = 101, 102
	for name, c := range map[string]struct {
		offset func(second int64) int64 // of the record that the consumer gets, or -1
		reset  int64                    // its position after 10 s, or 0
		fails  bool
	}{
		"retention deletes the record":  {offset: func(int64) int64 { return -1 }, reset: 5001},
		"retention deletes old records": {offset: func(int64) int64 { return -1 }, reset: 5000, fails: true},
		"it reaches the record":         {offset: func(int64) int64 { return 5000 }},
		"it is slow":                    {offset: func(s int64) int64 { return s }},
		"it stays at old records":       {offset: func(s int64) int64 { return map[bool]int64{true: s, false: -1}[s < 5] }, fails: true},
		"it gets it only much later":    {offset: func(s int64) int64 { return map[bool]int64{true: 5000, false: -1}[s > 240] }, fails: true},
	} {
		m := liveness.NewMinority(0, liveness.Outage{Durable: []int32{writer}, Readers: []int32{consumer}}, checks.Timeouts{})
		m.OnEvent(&history.Event{Client: writer, Kind: history.SendInvoked, Op: 1, Partition: 1})
		m.OnEvent(&history.Event{Client: writer, Kind: history.SendDone, Op: 1, Outcome: history.OK, Offset: 5000})
		v := &liveness.View{Partitions: []liveness.Partition{{Name: "t-1", Leader: 1, Consumers: []int32{consumer}}}}
		for s := int64(1); !m.Observe(v); s++ {
			v.At = v.At.Add(clock.Second)
			if s == 10 {
				m.OnEvent(&history.Event{At: v.At, Client: consumer, Kind: history.Positioned, Why: history.WhyReset, Partition: 1, Offset: c.reset})
			}
			if offset := c.offset(s); offset >= 0 {
				m.OnEvent(&history.Event{At: v.At, Client: consumer, Kind: history.Delivered, Partition: 1, Offset: offset})
			}
		}
		if m.Findings().Failed() != c.fails {
			t.Errorf("%s: at %v: %v", name, v.At, m.Findings().Violations())
		}
	}
}

func TestAnImpairedMemberMayKeepAPartitionThatItCannotRead(t *testing.T) {
	for _, why := range []string{"", "outdated", "withheld"} {
		m := liveness.NewMinority(0, liveness.Outage{Member: 102}, checks.Timeouts{})
		members := []liveness.Member{
			{Client: 102, Generation: 1, Reads: []liveness.Reading{{Partition: "t-0", Outdated: why == "outdated"}}},
			{Client: 103, Generation: 1, Topics: []string{"t"}},
		}
		v := &liveness.View{
			Partitions: []liveness.Partition{{Name: "t-0", Leader: 1, HW: 5, LastFetch: 1, Withheld: map[string]weakness.Kind{"withheld": weakness.MissingMarker}[why]}},
			Groups:     []liveness.Group{{Name: "g1", Topics: []string{"t"}, Members: members}},
		}
		m.Observe(v)
		v.At = clock.Instant(clock.Hour)
		if m.Observe(v); m.Findings().Failed() != (why == "") {
			t.Errorf("with the reason %q the violations are %v", why, m.Findings().Violations())
		}
	}
}
