package cluster_test

import (
	"slices"
	"testing"

	"trial/checks/history"
	"trial/clock"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

// A cluster that starts with high numbers continues from them, and a producer whose epochs are used up gets
// another producer id.
func TestStartNumbers(t *testing.T) {
	p, err := cluster.Draw(1, cluster.Options{Scenario: "transactions"})
	if err != nil {
		t.Fatal(err)
	}
	p.Start = plan.Start{LeaderEpoch: 1 << 30, Offset: 1<<31 - 20, ProducerID: 1<<32 - 5, ProducerEpoch: 32_760, Generation: 1 << 30}
	p.Faults, p.For = nil, 3*clock.Second
	var events []history.Event
	r := cluster.Run(p, cluster.RunOptions{OnHistory: func(e history.Event) { events = append(events, e) }})
	if r.Failed() {
		t.Fatal(r.Sentence())
	}
	for what, f := range map[string]func(e *history.Event) bool{
		"offset": func(e *history.Event) bool {
			return e.Kind == history.Delivered && e.Offset > 1<<31 && e.LeaderEpoch > 1<<30
		},
		"producer epoch": func(e *history.Event) bool { return e.Kind == history.TxnReady && e.Generation > 32_760 },
		"generation":     func(e *history.Event) bool { return e.Kind == history.Assigned && e.Generation > 1<<30 },
	} {
		if !slices.ContainsFunc(events, func(e history.Event) bool { return f(&e) }) {
			t.Errorf("no event has a high %s", what)
		}
	}
}
