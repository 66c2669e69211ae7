package internal_test

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/service/promise"
	"trial/try/internal/checker"
	"trial/try/internal/ruling"
)

const faultOfTrial = "a fault of Trial"

func TestARuleOfTrialsOwnBrokersDoesNotFailAService(t *testing.T) {
	after := func(engine *plan.Engine, f *ruling.Failure, cutShort bool) ruling.Ruling {
		return checker.Brokers(ruling.Ruling{Failure: f}, &run.Result{Plan: plan.Plan{Engine: engine}, Verdict: run.Failed, Violations: []checks.Violation{{Rule: "V12"}}}, 1, cutShort)
	}
	lost := func() *ruling.Failure { return &ruling.Failure{Failure: promise.Failure{Kind: promise.Lost}} }
	if o := after(nil, nil, false); o.Failed() || len(o.Notes) != 1 || o.Notes[0].Code != "trial-bug" {
		t.Errorf("a pass: %+v", o)
	}
	if f := after(nil, lost(), false).Failure; f.Kind != promise.Lost || f.OfSimulation() || !strings.Contains(f.Text(), faultOfTrial) {
		t.Errorf("a loss: %+v", f)
	}
	if f := after(nil, nil, true).Failure; !f.OfSimulation() || !strings.Contains(f.Text(), faultOfTrial) {
		t.Errorf("a broker has crashed: %+v", f)
	}
	if f := after(&plan.Engine{}, lost(), false).Failure; f.Kind != promise.BrokenRule || f.OfSimulation() {
		t.Errorf("another engine: %+v", f)
	}
}

func TestAClusterThatEndsEarlyIsNoPass(t *testing.T) {
	o := checker.Brokers(ruling.Ruling{}, &run.Result{Verdict: run.Stuck, Note: "too many events"}, 1, true)
	if o.Err == nil {
		t.Error("the run has passed")
	}
}
