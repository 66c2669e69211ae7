package runner

import (
	"testing"

	"trial/faults"
	"trial/sim/program"
	"trial/sim/service"
	"trial/sim/service/known"
	"trial/try/internal/spec"
	"trial/try/internal/verdict"
)

func TestAKnownProblemIsAWarningUnlessTheUserHasAskedForItsFaults(t *testing.T) {
	listed, bug := &service.Situation{Family: service.Pairs}, &known.Problem{}
	for i, c := range []struct {
		selection service.Selection
		situation *service.Situation
		problem   *known.Problem
		warns     bool
	}{
		{service.Selection{"likely"}, listed, bug, true},
		{service.Selection{"likely"}, nil, bug, true},
		{service.Selection{"likely"}, listed, nil, false},
		{service.Selection{"pairs"}, listed, bug, false},
		{nil, nil, bug, false},
	} {
		o := attempt{situation: c.situation, schedule: service.Schedule{nil}}.outcome()
		o.Rounds, o.Failure = 1, &verdict.Failure{Known: c.problem}
		o = (&trial{spec: &spec.Spec{Situations: c.selection}}).excuse(o)
		if o.warnsOnly() != c.warns || listed.Advisory {
			t.Errorf("case %d: %+v", i, o.Situation)
		}
	}
}

func TestARecheckKeepsTheAgentsOnlyForAFaultAtALine(t *testing.T) {
	var o outcome
	o.Code = program.Coverage{"app": nil}
	if got := new(trial).removableAids(&o).flags(); got != "--no-shortcuts --code off" {
		t.Error(got)
	}
	o.Schedule = service.Schedule{{{Request: faults.RequestFault{Kind: faults.LineReached}}}}
	if got := new(trial).removableAids(&o); got != shortcuts {
		t.Error(got.flags())
	}
}
