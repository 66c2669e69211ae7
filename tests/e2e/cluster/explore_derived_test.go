package cluster_test

import (
	"testing"

	"trial/cmd/simrun/explore"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/situation"
)

func situationSearch() *explore.Search {
	return explore.NewSearch(explore.Options{First: 1, Scenarios: []string{scenario.Situations}, Draw: scenario.Options{For: scenario.Rounds(2)}})
}

func TestDerivedPlansPassReplayAndCoverTheFamilies(t *testing.T) {
	s := situationSearch()
	var last run.Result
	for range explore.RunsOfCluster {
		trial, err := s.Next()
		if err != nil || trial.Plan.Seed != 1 || trial.Plan.Faults[0].At != situation.WarmUp {
			t.Fatalf("%v, or the plan cannot share a copy:\n%v", err, trial.Plan)
		}
		seen, options := trial.Observe()
		last = run.Run(trial.Plan, options)
		if last.Failed() {
			t.Fatalf("%s\n%v", last.Sentence(), trial.Plan)
		}
		s.Done(&trial, &last, seen)
	}
	parsed, err := plan.ParsePlan(last.Plan.String())
	if err != nil || run.Run(parsed, run.RunOptions{}).Hash != last.Hash {
		t.Errorf("the text of the plan gives another run: %v", err)
	}
	for _, f := range s.Covered().Families {
		if f.Occurred == nil && f.Family != situation.AtFiles { // it has one turn, and its operation may not come
			t.Errorf("nothing has occurred of %+v", f)
		}
	}
	for _, w := range s.Covered().Work {
		if w.Runs == 0 {
			t.Errorf("no run has %s", w.Work)
		}
	}
}

func TestOnlyTheFirstLossWithoutELRRunsAgain(t *testing.T) {
	s := situationSearch()
	for i, want := range []explore.Origin{explore.Derived, explore.Stricter, explore.Derived, explore.Derived} {
		trial, err := s.Next()
		if err != nil || trial.Origin != want || !trial.Plan.ELR {
			t.Fatalf("run %d: origin %d, %v", i, trial.Origin, err)
		}
		res := run.Result{Verdict: run.Failed}
		if want == explore.Derived {
			trial.Plan.ELR, res = false, run.Result{Verdict: run.Pass, Losses: []run.LossLine{{Case: "C1", Lost: 1}}}
		}
		seen, _ := trial.Observe()
		s.Done(&trial, &res, seen)
	}
}
