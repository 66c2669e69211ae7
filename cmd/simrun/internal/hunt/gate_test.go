package hunt

import (
	"testing"

	"trial/checks"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

func TestAFailureKeepsOnlyTheTraitsThatItNeeds(t *testing.T) {
	p, err := scenario.Draw(1, scenario.Options{Scenario: plan.Core})
	if err != nil {
		t.Fatal(err)
	}
	p.Mode = plan.Unbounded
	p.Set(plan.UncleanElection, "true")
	for ruleInBudget, want := range map[string]string{
		"L3": "The plan lies within the gate, so this is a bug.",
		"V4": "The plan lies outside the gate, so a checker may be wrong. It has mode unbounded.",
	} {
		try := func(p plan.Plan) run.Result {
			rule := map[plan.Mode]string{plan.Budget: ruleInBudget, plan.Unbounded: "L3"}[p.Mode]
			return run.Result{Plan: p, Verdict: run.Failed, Violations: []checks.Violation{{Rule: rule}}}
		}
		res, _ := towardGate(try(p), try, func() bool { return false })
		if got := tierOf(&res.Plan).Sentence(); got != want {
			t.Errorf("%s in budget mode: %s", ruleInBudget, got)
		}
	}
}
