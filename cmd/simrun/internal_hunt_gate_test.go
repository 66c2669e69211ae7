package main_test

import (
	"slices"
	"strings"
	"testing"

	"trial/cmd/simrun/internal/hunt"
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
			return violating(p, rule)
		}
		res, _ := hunt.TowardGate(try(p), try, func() bool { return false })
		if got := (&hunt.Failure{Plan: res.Plan}).Tier(); got.Gate != (want == nil) || !slices.Equal(got.Outside, want) {
			t.Errorf("%s in budget mode: %+v", ruleInBudget, got)
		}
	}
}

func TestAnExpectedLossIsNoBug(t *testing.T) {
	p, err := scenario.Draw(1, scenario.Options{Scenario: plan.Core, Mode: plan.Lossless, Acks: "1"})
	if err != nil {
		t.Fatal(err)
	}
	res := run.Aimed(p)
	if got := huntWith(t, res).Failures[0].Tier(); res.First() != run.LossRule || got.Gate || len(got.Unsafe) != 1 || got.Unconfirmed != "" {
		t.Errorf("%s has the tier %+v", res.Sentence(), got)
	}
}

// failedAfter returns a failure that follows an event which often misleads the checkers, or "".
func failedAfter(event string, p plan.Plan) run.Result {
	r := violating(p, "L3")
	r.Precursor = event
	return r
}

func TestAnyTrustedRunConfirmsAFailure(t *testing.T) {
	core, err := scenario.Draw(1, scenario.Options{Scenario: plan.Core})
	if err != nil {
		t.Fatal(err)
	}
	wild := core.Clone()
	wild.Mode = plan.Unbounded
	const event = "corrupt bytes"
	for name, c := range map[string]struct {
		first plan.Plan
		again run.Result
		want  string
	}{
		"every run has the event":    {wild, failedAfter(event, wild), event},
		"another run lacks it":       {wild, failedAfter("", wild), ""},
		"another run is a default":   {wild, failedAfter(event, core), ""},
		"the first run is a default": {core, failedAfter(event, wild), ""},
	} {
		h := huntWith(t, failedAfter(event, wild), c.again)
		h.Failures[0].Plan = c.first
		if got := h.Failures[0].Tier().Unconfirmed; got != c.want {
			t.Errorf("%s: unconfirmed by %q, want %q", name, got, c.want)
		}
	}
}

func TestUnconfirmedFailuresComeLast(t *testing.T) {
	h := huntWith(t, failedAfter("corrupt bytes", plan.Plan{Mode: plan.Unbounded}), violating(plan.Plan{}, "W2"), violating(plan.Plan{}, "W1"))
	if got := h.Ranked(); got[0].Rule != "W2" || got[1].Rule != "W1" || got[2].Rule != "L3" {
		t.Errorf("the order is %s, %s, %s", got[0].Rule, got[1].Rule, got[2].Rule)
	}
	const lines = `{"type":"failure","kind":"L3 early","rule":"L3","cpuSeconds":1,"plan":"plan 1\ntopic t","gate":false,"unconfirmed":"corrupt bytes"}
{"type":"failure","kind":"W2 late","rule":"W2","cpuSeconds":9,"plan":"plan 1\ntopic t","gate":false}`
	r, err := hunt.Collect([]string{"-"}, strings.NewReader(lines), nil)
	if err != nil || len(r.Failures) != 2 || r.Failures[0].Rule != "W2" || r.Failures[1].Unconfirmed == "" {
		t.Errorf("collect returns %+v, %v", r, err)
	}
}
