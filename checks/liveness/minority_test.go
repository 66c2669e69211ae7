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
