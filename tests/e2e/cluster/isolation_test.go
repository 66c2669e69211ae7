package cluster_test

import (
	"testing"

	"trial/faults"
	"trial/sim/cluster"
)

// An isolated quorum leader resigns, and the checker has evaluated the rule.
func TestIsolatedControllersAreWatched(t *testing.T) {
	p, err := cluster.Draw(3, cluster.Options{Scenario: "calm"})
	if err != nil {
		t.Fatal(err)
	}
	if p.Faults, err = faults.Parse("5s cut controller | rest for 15s\n"); err != nil {
		t.Fatal(err)
	}
	r := cluster.Run(p, cluster.RunOptions{})
	if r.Failed() {
		t.Errorf("the correct engine: %s", r.Sentence())
	}
	for _, e := range r.Evaluations {
		if e.Rule == "V11" && e.Evaluated == 0 {
			t.Error("V11 was never evaluated")
		}
	}
}
