package main

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/internal/cli"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/testkit/trytest"
)

// summaryOf returns the summary of simrun run for some passes, whose seeds count from 0.
func summaryOf(verbose bool, results ...run.Result) string {
	var out strings.Builder
	r := textReport{out: cli.NewScreen(&out), verbose: verbose}
	for seed, res := range results {
		res.Plan, res.Verdict = plan.Plan{Seed: uint64(seed), Mode: plan.Budget}, run.Pass
		r.add(timed{Result: res})
	}
	r.end(0)
	return trytest.Unbroken(out.String())
}

func TestTheSummaryNamesDuplicatesOfIdempotentProducers(t *testing.T) {
	got := summaryOf(true,
		run.Result{Allowed: []checks.Allowed{{Case: "H", What: "duplicated", Count: 40}}}, // loss case of a producer without idempotence
		run.Result{Allowed: []checks.Allowed{{Case: "H", What: "duplicated", Count: 3, Bug: "KAFKA-14034"}, {Case: "I", What: "reordered", Count: 9, Bug: "KAFKA-14034"}}})
	trytest.Expect(t, 0, got, 0, `: 3 records written twice by an idempotent producer \(KAFKA-14034\), in 1 seed replay: simrun replay 0x1\s*$`)
}

func TestTheSummaryNamesTransactionsWithoutAMarker(t *testing.T) {
	got := summaryOf(true,
		run.Result{Allowed: []checks.Allowed{{Case: "H", What: "duplicated", Count: 40}}},
		run.Result{Allowed: []checks.Allowed{{Case: "T", What: "delivered although aborted", Count: 3}, {Case: "T", What: "held back", Count: 9}}},
		run.Result{Allowed: []checks.Allowed{{Case: "T", What: "delivered although aborted", Count: 2}}})
	trytest.Expect(t, 0, got, 0, "5 records delivered although aborted after a dropped transaction marker, in 2 seeds replay: simrun replay 0x1",
		"9 records held back after a dropped transaction marker, in 1 seed replay: simrun replay 0x1")
}

func TestTheSummaryNamesTheSeedOfALoss(t *testing.T) {
	got := summaryOf(true, run.Result{}, run.Result{Losses: []run.LossLine{{Case: checks.CaseAcksOne, Lost: 3}}})
	trytest.Expect(t, 0, got, 0, "3 records lost by acks=1, in 1 seed replay: simrun replay 0x1")
}
