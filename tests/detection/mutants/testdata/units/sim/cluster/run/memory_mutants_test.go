package run

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// The rules on histories report a mutant in the same words if the history was packed long before the violation.
func TestMutantsAreFoundWithLittleMemory(t *testing.T) {
	late := func(v checks.Violation) bool { return v.Seq > 2000 }
	draw := scenario.Options{Scenario: "elections", Mutant: "REP-22", Mode: plan.Unbounded, For: 15 * clock.Second}
	for seed := uint64(9); seed < 60; seed++ { // a change of the engine may change the first seed that shows it
		if res := sameWithLittleMemory(t, seed, draw, RunOptions{BlackBox: true}); slices.ContainsFunc(res.Violations, late) {
			t.Logf("seed %d violates %v", seed, res.Rules())
			return
		}
	}
	t.Error("no seed has a late violation")
}
