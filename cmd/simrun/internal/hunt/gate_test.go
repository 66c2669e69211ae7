package hunt

import (
	"slices"
	"strings"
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

func TestAnExpectedLossIsNoBug(t *testing.T) {
	p, err := scenario.Draw(1, scenario.Options{Scenario: plan.Core, Mode: plan.Lossless, Acks: "1"})
	if err != nil {
		t.Fatal(err)
	}
	res := run.Aimed(p)
	f := Failure{Plan: res.Plan}
	f.label(&res)
	if got := f.Tier(); res.First() != run.LossRule || got.Gate || len(got.Unsafe) != 1 || got.Unconfirmed != "" {
		t.Errorf("%s has the tier %+v", res.Sentence(), got)
	}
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
		"every run has the event":    {wild, run.Result{Plan: wild, Precursor: event}, event},
		"another run lacks it":       {wild, run.Result{Plan: wild}, ""},
		"another run is a default":   {wild, run.Result{Plan: core, Precursor: event}, ""},
		"the first run is a default": {core, run.Result{Plan: wild, Precursor: event}, ""},
	} {
		h := Hunt{Failures: []*Failure{{Kind: "k", Plan: c.first, precursor: event}}}
		h.confirm("k", &c.again)
		if got := h.Failures[0].Tier().Unconfirmed; got != c.want {
			t.Errorf("%s: unconfirmed by %q, want %q", name, got, c.want)
		}
	}
}

func TestUnconfirmedFailuresComeLast(t *testing.T) {
	h := Hunt{Failures: []*Failure{{Kind: "c", Plan: plan.Plan{Mode: plan.Unbounded}, precursor: "corrupt bytes"}, {Kind: "a"}, {Kind: "b"}}}
	if got := h.Ranked(); got[0].Kind != "a" || got[1].Kind != "b" || got[2].Kind != "c" {
		t.Errorf("the order is %s, %s, %s", got[0].Kind, got[1].Kind, got[2].Kind)
	}
	const lines = `{"type":"failure","kind":"L3 early","rule":"L3","cpuSeconds":1,"plan":"plan 1\ntopic t","gate":false,"unconfirmed":"corrupt bytes"}
{"type":"failure","kind":"W2 late","rule":"W2","cpuSeconds":9,"plan":"plan 1\ntopic t","gate":false}`
	r, err := Collect([]string{"-"}, strings.NewReader(lines), nil)
	if err != nil || len(r.Failures) != 2 || r.Failures[0].Rule != "W2" || r.Failures[1].Unconfirmed == "" {
		t.Errorf("collect returns %+v, %v", r, err)
	}
}
