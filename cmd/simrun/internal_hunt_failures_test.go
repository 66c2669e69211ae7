package main_test

import (
	"context"
	"strings"
	"testing"

	"trial/cmd/simrun/explore"
	"trial/cmd/simrun/internal/hunt"
	"trial/engine"
	"trial/engine/kafka"
	"trial/sim/brokers/firstrun"
	"trial/sim/brokers/inprocess"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// untilFailure ends a hunt at its first failure.
type untilFailure struct {
	calls
	end func()
}

func (u *untilFailure) Found(*hunt.Failure) { u.end() }

func TestAFailureOfADescribedEngineHasItsStoryWithoutFurtherRuns(t *testing.T) {
	neverSyncs, err := firstrun.Ask(&plan.Engine{Name: "mine", Described: true, Release: [2]int{4, 0}, Metadata: plan.FromRequests, MaxBrokers: 1, Durability: plan.Synced,
		Driver: inprocess.Driver(func(own kafka.Config, _ []kafka.Config) engine.Program { return kafka.New(own) })})
	if err != nil {
		t.Fatal(err)
	}
	search := explore.Options{First: 3, Scenarios: []string{plan.Core}, Draw: scenario.Options{Engine: neverSyncs, Mode: plan.Budget, For: scenario.Rounds(1)}}
	h, err := hunt.Open(hunt.Config{Search: search, Time: 1, Jobs: 1, Corpus: t.TempDir(), Warnings: t.Output()})
	if err != nil {
		t.Fatal(err)
	}
	ctx, end := context.WithCancel(t.Context())
	defer end()
	err = h.Run(ctx, &untilFailure{end: end})
	if err != nil || len(h.Failures) == 0 {
		t.Fatalf("%v, with %d failures", err, len(h.Failures))
	}
	if f := h.Failures[0]; f.Attempts > 1 || !strings.Contains(f.Report.Story, "sent Produce") {
		t.Errorf("after %d runs:\n%s", f.Attempts, f.Report.Story)
	}
}
