package cluster_test

import (
	"testing"

	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// Reassignments are throttled in one of two plans, at the leader and at the follower. After the fault
// phase all replicas are in sync, because the throttle was removed.
func TestThrottlesAreFeltAndLifted(t *testing.T) {
	t.Parallel()
	felt := map[string]int{}
	for _, seed := range sweep.Seeds(t, 1, 4) {
		p, err := cluster.Draw(seed, cluster.Options{Scenario: "reassignment"})
		if err != nil {
			t.Fatal(err)
		}
		operatorOf(&p).Throttle = 1000
		r := cluster.Run(p, cluster.RunOptions{})
		if r.Failed() {
			t.Errorf("seed %s: %s", plan.SeedString(seed), r.Sentence())
		}
		for _, side := range []string{"broker.throttle.leader", "broker.throttle.follower"} {
			if r.Reached(side) {
				felt[side]++
			}
		}
	}
	if sweep.Fixed() && len(felt) < 2 {
		t.Errorf("throttles that held somebody back, by runs: %v", felt)
	}
	with := 0
	for seed := range uint64(100) {
		p, err := cluster.Draw(seed, cluster.Options{Scenario: "reassignment"})
		if err != nil {
			t.Fatal(err)
		}
		if operatorOf(&p).Throttle > 0 {
			with++
		}
	}
	if with < 25 || with > 75 {
		t.Errorf("%d of 100 plans have a throttle", with)
	}
}
