package report_test

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

func TestALateFaultIsToldAsItsSteps(t *testing.T) {
	const began, released = clock.Instant(clock.Second), clock.Instant(3 * clock.Second)
	f := faults.Fault{Action: faults.Late, Class: "metadata-answer", After: faults.Change{Kind: faults.PoweredOff, Of: faults.Target{Node: faults.Sender}}}
	ends := []string{"n2", "n1"}
	r := &recording.Recording{
		Plan:    plan.Plan{Brokers: 3},
		Faults:  []run.Struck{{At: began, Fault: f, Nodes: ends}, {At: released, Fault: f, Nodes: ends, Ended: true}},
		Changes: []checks.FaultEvent{{At: began, Kind: checks.PowerFail, Node: 2}, {At: began, Kind: checks.Slow, Node: 2}},
	}
	steps := explain.Violation(r, checks.Violation{Rule: "V5", Seq: -1, At: released, Node: 2}).Steps
	want := []string{"n2's Metadata response to n1 was held.", "n2 lost power.", "n2's Metadata response to n1 was released."}
	if got := xslices.Map(steps[:len(steps)-1], func(s explain.Step) string { return s.Text }); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
