package cluster_test

import (
	"testing"

	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// A correct engine detects every corrupted frame and continues.
func TestFlippedRecordsAreRefused(t *testing.T) {
	t.Parallel()
	var corrupt, struck int64
	for _, seed := range sweep.Seeds(t, 1, 2) {
		p, err := cluster.Draw(seed, cluster.Options{Scenario: "calm"})
		if err != nil {
			t.Fatal(err)
		}
		p.Faults, err = faults.Parse("6s flip n1 | n2,n3 for 5s\n 12s flip n2 | n1,n3 for 5s\n 18s flip n3 > n1,n2 for 5s\n")
		if err != nil {
			t.Fatal(err)
		}
		r := cluster.Run(p, cluster.RunOptions{})
		if r.Failed() {
			t.Errorf("seed %s: %s", plan.SeedString(seed), r.Sentence())
		}
		corrupt += r.Probe("replica.fetcher.corrupt")
		struck += r.Faults
	}
	if sweep.Fixed() && corrupt == 0 || struck == 0 {
		t.Errorf("%d flips struck, a follower refused %d answers", struck, corrupt)
	}
}
