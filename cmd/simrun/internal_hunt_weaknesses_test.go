package main_test

import (
	"testing"

	"trial/cmd/simrun/internal/hunt"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

func failedOn(major, minor int, rules ...string) run.Result {
	return violating(plan.Plan{Scenario: scenario.Situations, Txn: 2, Engine: &plan.Engine{Release: [2]int{major, minor}}}, rules...)
}

func TestAWeaknessIsOneKindAndHidesNoOther(t *testing.T) {
	var (
		results []run.Result
		h       = &hunt.Hunt{}
	)
	for i, c := range []struct {
		run       run.Result
		found     string // the rule of the new failure
		shrinking int    // failures that take time from the search
	}{
		{failedOn(3, 8, "T1"), "T1", 0},
		{failedOn(3, 8, "T2", "L3"), "", 0},
		{failedOn(3, 8, "V6"), "", 0},
		{failedOn(3, 8, "T1", "C1"), "C1", 1},
		{failedOn(3, 8, "T1", "C1"), "", 1},
		{failedOn(3, 8, "C1", "L3"), "L3", 2},
		{failedOn(4, 0, "T1"), "T1", 3},
		{failedOn(2, 1, "L8"), "L8", 3},
		{failedOn(2, 2, "L8"), "L8", 4},
	} {
		before, found := len(h.Failures), ""
		results = append(results, c.run)
		if h = huntWith(t, results...); len(h.Failures) > before {
			found = h.Failures[before].Rule
		}
		if found != c.found || h.Unshrunk() != c.shrinking {
			t.Errorf("run %d: found %q, and %d failures wait for shrinking", i, found, h.Unshrunk())
		}
	}
	if weak, other := h.Failures[0].Times, h.Failures[1].Times; weak != 3 || other != 2 {
		t.Errorf("%d runs with the weakness and %d with C1, want 3 and 2", weak, other)
	}
}
