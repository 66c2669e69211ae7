package cluster_test

import (
	"testing"

	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// Brokers join, leave and are replaced during the fault phase without a violation.
func TestFleetsChange(t *testing.T) {
	t.Parallel()
	left, dead := 0, 0
	for _, mode := range []cluster.Mode{cluster.Budget, cluster.Unbounded} {
		for _, seed := range sweep.Seeds(t, 1, 3) {
			p, err := cluster.Draw(seed, cluster.Options{Scenario: plan.Fleet, Mode: mode})
			if err != nil {
				t.Fatal(err)
			}
			if again, err := cluster.ParsePlan(p.String()); err != nil || again.String() != p.String() {
				t.Fatalf("seed %s does not read back: %v", plan.SeedString(seed), err)
			}
			for _, f := range p.Faults {
				if f.For == p.For {
					dead++
				}
			}
			r := cluster.Run(p, cluster.RunOptions{})
			if r.Failed() {
				t.Errorf("%s seed %s: %s", mode, plan.SeedString(seed), r.Sentence())
			}
			if len(r.Stayed) == 0 {
				left++
			}
		}
	}
	t.Logf("in %d runs the broker left, in %d it was to be dead before", left, dead)
	if sweep.Fixed() && (left == 0 || dead == 0) {
		t.Errorf("in %d runs the broker left, in %d it was to be dead before", left, dead)
	}
}
