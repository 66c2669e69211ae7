package ownengine

import (
	"testing"

	"trial/sim/trialrun"
	"trial/sim/trialtest"
)

// TestTheStoreSurvives runs the correct engine.
func TestTheStoreSurvives(t *testing.T) {
	runs, evaluated := 0, map[string]int64{}
	trialtest.Run(t, trialtest.Config{Seeds: 300, Each: func(r *trialrun.Result) {
		runs++
		for _, e := range r.Evaluations {
			evaluated[e.Rule] += e.Evaluated
		}
	}}, System(false))
	for _, rule := range []string{"LIN", "KEPT", trialrun.RuleLiveness} {
		if runs >= 30 && evaluated[rule] == 0 {
			t.Errorf("rule %s was never evaluated: passing means nothing", rule)
		}
	}
}

// A test of the checkers. Each of them must find the mutant. The failure must shrink to
// a few lines, must be repeatable from the text of its plan, and must disappear without
// the mutant.
func TestThePlantedBugIsFoundAndShrunk(t *testing.T) {
	for _, c := range []struct {
		rule     string
		blackBox bool
	}{{"KEPT", false}, {"LIN", true}} {
		t.Run(c.rule, func(t *testing.T) {
			sys := System(c.blackBox)
			h, err := sys.Hunt(1, 400, trialrun.HuntOptions{Options: trialrun.Options{Mutant: AckBeforeSync}})
			if err != nil {
				t.Fatal(err)
			}
			if len(h.Failed) == 0 || h.Failed[0].First() != c.rule {
				t.Fatalf("%d seeds and rule %s has not spoken: %v", h.Seeds, c.rule, h.Failed)
			}
			found := h.Failed[0]
			small, r, runs := sys.Shrink(found.Plan, trialrun.ShrinkBudget, nil)
			t.Logf("found by seed %d: %s\n%d faults shrunk to %d in %d runs: %s\n%s",
				h.Seeds, found.Sentence(), len(found.Plan.Faults), len(small.Faults), runs, r.Sentence(), small)
			if len(small.Faults) > 3 || r.First() != c.rule {
				t.Errorf("the shrunk plan has %d faults and fails with %s", len(small.Faults), r.First())
			}
			again, err := sys.ParsePlan(small.String())
			if err != nil {
				t.Fatal(err)
			}
			if v := sys.Verify(again, trialrun.RunOptions{}); v.Hash != r.Hash || v.First() != c.rule {
				t.Errorf("read back from its text the plan gives hash %#x and %s, not %#x and %s", v.Hash, v.First(), r.Hash, c.rule)
			}
			again.Mutant = ""
			if v := sys.Run(again, trialrun.RunOptions{}); v.Failed() {
				t.Errorf("the correct engine fails the same plan: %s", v.Sentence())
			}
		})
	}
}

// The checker of facts must not change the run: the hash is the same with and without
// it.
func TestJudgesChangeNothing(t *testing.T) {
	for seed := uint64(1); seed <= 5; seed++ {
		p, err := System(false).Draw(seed, trialrun.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if a, b := System(false).Run(p, trialrun.RunOptions{}), System(true).Run(p, trialrun.RunOptions{}); a.Hash != b.Hash {
			t.Errorf("seed %d: hash %#x with both judges and %#x with one", seed, a.Hash, b.Hash)
		}
	}
}

// Faults can name roles. Here the server with the newest value has two power failures.
func TestFaultsAimAtRoles(t *testing.T) {
	sys := System(false)
	p, err := sys.ParsePlan("plan 1\nsystem quorum\nseed 7\nfor 8s\nfaults\n2s power leader of k0 for 1s\n5s power leader of k0 for 1s\n")
	if err != nil {
		t.Fatal(err)
	}
	if r := sys.Verify(p, trialrun.RunOptions{}); r.Failed() || r.Faults != 2 {
		t.Errorf("%s, %d faults struck", r.Sentence(), r.Faults)
	}
}
