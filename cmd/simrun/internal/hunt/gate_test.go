package hunt

import (
	"slices"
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
	for ruleInBudget, want := range map[string][]string{"L3": nil, "V4": {"mode unbounded"}} {
		try := func(p plan.Plan) run.Result {
			rule := map[plan.Mode]string{plan.Budget: ruleInBudget, plan.Unbounded: "L3"}[p.Mode]
			return run.Result{Plan: p, Verdict: run.Failed, Violations: []checks.Violation{{Rule: rule}}}
		}
		res, _ := towardGate(try(p), try, func() bool { return false })
		if got := tierOf(&res.Plan); got.Gate != (want == nil) || !slices.Equal(got.Outside, want) {
			t.Errorf("%s in budget mode: %+v", ruleInBudget, got)
		}
	}
}
