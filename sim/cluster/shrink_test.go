package cluster_test

import (
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/shrink"
)

func TestMinimalShrinkingGoesBeyondItsBudget(t *testing.T) {
	p, err := scenario.Draw(1, scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	needed := p.Faults[len(p.Faults)/2].String()
	small, _, _ := shrink.Plan(p, shrink.Options{Budget: 2, Minimal: true, KeepTimes: true, Run: func(p plan.Plan) run.Result {
		for _, f := range p.Faults {
			if f.String() == needed {
				return run.Result{Plan: p, Verdict: run.Failed}
			}
		}
		return run.Result{Plan: p, Verdict: run.Pass}
	}})
	if len(p.Faults) < 5 || len(small.Faults) != 1 {
		t.Errorf("%d faults shrunk to %d", len(p.Faults), len(small.Faults))
	}
}
