//go:build mutants

package run

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// The rules on histories report a mutant in the same words if the history was in the file long before the violation.
func TestMutantsAreFoundWithLittleMemory(t *testing.T) {
	late := func(v checks.Violation) bool { return v.Seq > 2000 }
	for _, id := range []string{"REP-22", "REP-25"} {
		t.Run(id, func(t *testing.T) {
			draw := scenario.Options{Scenario: "elections", Mutant: id, Mode: plan.Unbounded, For: 15 * clock.Second}
			for seed := range uint64(30) {
				if res, _ := sameWithLittleMemory(t, seed+1, draw, RunOptions{BlackBox: true}); slices.ContainsFunc(res.Violations, late) {
					t.Log(seed+1, res.Rules())
					return
				}
			}
			t.Error("no seed has a late violation")
		})
	}
}
