package scenario

import (
	"testing"

	"trial/sim/cluster/plan"
)

// The operator of this seed changes min.insync.replicas before the prepared cluster has a leader.
func TestAPreparedClusterKeepsItsLastKnownLeaders(t *testing.T) {
	p, err := Draw(74002328, Options{Scenario: "all", Mode: plan.Unbounded})
	if err != nil {
		t.Fatal(err)
	}
	if kept := p.Setting("trial.last.known.leader.kept"); p.Start == (plan.Start{}) || kept != "true" {
		t.Errorf("the plan starts with %+v, and keeps its leaders: %q", p.Start, kept)
	}
}
