package report_test

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
)

// The sentence about a fault names the file with whose operation it began.
func TestAFaultNamesItsFile(t *testing.T) {
	const restart = clock.Instant(3 * clock.Second)
	for want, e := range map[string]checks.FaultEvent{
		" lost power just after the rename of quorum-state and restarted 2s later": {Kind: checks.PowerFail, Hit: "just after the rename of quorum-state"},
		" was killed just before the sync of x.log and restarted 2s later":         {Kind: checks.Kill, Hit: "just before the sync of x.log"},
		" had a disk error during the append to x.index":                           {Kind: checks.DiskFail, Hit: "the append to x.index"},
		" had slow disk operations, first the append to x.index":                   {Kind: checks.Slow, Hit: "the append to x.index"},
		" had a disk error": {Kind: checks.DiskFail},
		"":                  {Kind: checks.Slow},
	} {
		e.Node, e.At = 2, clock.Instant(clock.Second)
		r, got := &recording.Recording{Plan: plan.Plan{Brokers: 3}, Changes: []checks.FaultEvent{e, {Kind: checks.Restart, Node: 2, At: restart}}}, ""
		for _, s := range explain.Happened(r, checks.Violation{At: restart}, e.At) {
			got += strings.Trim(strings.TrimPrefix(s.Text, "n2"), ".")
		}
		if got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAFaultThatHasStruckOmitsItsWait(t *testing.T) {
	f, err := faults.ParseFault("1s kill app after commit within 3600000s for 1s")
	s := ofDescribed(&recording.Recording{Faults: []run.Struck{{Fault: f}}}, checks.Violation{Rule: "L3", At: 1})
	if got := s.Steps[0].Text; err != nil || got != "Fault: kill app after commit for 1s." {
		t.Error(got, err)
	}
}
