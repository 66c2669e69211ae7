package cluster

import (
	"os"
	"testing"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/shrink"
)

// foreignClimates returns variants of a plan with other latencies. A plan with triggers should fail
// with them, too.
func foreignClimates(p Plan) []Plan {
	var out []Plan
	add := func(f func(n *plan.Net, d *plan.Disk)) {
		q := p.Clone()
		f(&q.Net, &q.Disk)
		out = append(out, q)
	}
	add(func(n *plan.Net, _ *plan.Disk) { n.Latency, n.Jitter = 3*n.Latency, 2*n.Jitter })
	add(func(n *plan.Net, _ *plan.Disk) { n.Latency += clock.Ms(3) })
	add(func(n *plan.Net, _ *plan.Disk) { n.Jitter = n.Jitter / 3 })
	add(func(n *plan.Net, d *plan.Disk) { n.Latency, d.Sync = clock.Ms(5), clock.Ms(5) })
	add(func(_ *plan.Net, d *plan.Disk) { d.Latency, d.Sync = 3*d.Latency, 3*d.Sync })
	add(func(_ *plan.Net, d *plan.Disk) { d.Sync, d.Jitter = d.Sync/3, 2*d.Jitter })
	add(func(n *plan.Net, d *plan.Disk) { n.Latency, d.Sync = n.Latency+clock.Ms(1), d.Sync+clock.Ms(10) })
	add(func(n *plan.Net, _ *plan.Disk) { n.TailOneIn, n.Tail = 500, 20*clock.Millisecond })
	return out
}

// fails runs the plans, and counts those whose first violation is of the given rule.
func fails(t *testing.T, plans []Plan, rule string) int {
	t.Helper()
	n := 0
	for i, p := range plans {
		r := Run(p, RunOptions{})
		if r.First() == rule {
			n++
		}
		t.Logf("climate %d: %s", i+1, r.First())
	}
	return n
}

// A plan with triggers also fails with other latencies. A plan with fixed times of faults fails only
// with some latencies.
func TestAnchoredPlansOutliveLatencies(t *testing.T) {
	t.Parallel()
	outlives(t, "rep-22-timed.plan", "W2")
}

func outlives(t *testing.T, file, rule string) {
	text, err := os.ReadFile("testdata/" + file)
	if err != nil {
		t.Fatal(err)
	}
	timed, err := ParsePlan(string(text))
	if err != nil {
		t.Fatal(err)
	}
	// Any change of the engine's messages changes the seeds with which these times cause the failure.
	for range 100 {
		if r := Run(timed, RunOptions{}); r.First() == rule {
			break
		}
		timed.Seed++
	}
	const budget = 200
	most := 0
	anchored, r, used := shrink.Plan(timed, shrink.Options{Budget: budget, Progress: func(used int, _ Plan) { most = max(most, used) }})
	if r.First() != rule {
		t.Fatalf("the planted bug is not seen: %s", r.Sentence())
	}
	if used > budget || most > budget {
		t.Errorf("%d runs, %d told; at most %d were allowed", used, most, budget)
	}
	for _, f := range anchored.Faults {
		if !f.Anchored() {
			t.Errorf("%s %s has no anchor", f.When(), f)
		}
	}
	t.Logf("%d faults became %d in %d runs:\n%s", len(timed.Faults), len(anchored.Faults), used, anchored.Faults)
	again, err := ParsePlan(anchored.String())
	if err != nil {
		t.Fatal(err)
	}
	if r := Verify(again, RunOptions{}); r.First() != rule {
		t.Errorf("read back from its text: %s", r.Sentence())
	}
	old, with := fails(t, foreignClimates(timed), rule), fails(t, foreignClimates(anchored), rule)
	if old >= with || with < 7 {
		t.Errorf("of 8 other climates the timed plan fails in %d and the anchored one in %d; want at least 7, and more than by times", old, with)
	}
	if kept, _, _ := shrink.Plan(timed, shrink.Options{Budget: 20, KeepTimes: true}); kept.Faults.Anchored() {
		t.Error("there are anchors although the times were to be kept")
	}
}
