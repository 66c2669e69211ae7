package main

import (
	"io"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/internal/cli"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/testkit/trytest"
)

func TestManyFailedSeedsTakeFewLines(t *testing.T) {
	var out strings.Builder
	r := textReport{out: cli.NewScreen(&out), progress: cli.StartProgress(io.Discard, 0, "")}
	defer r.progress.End()
	for seed := range uint64(100) {
		rule := []string{"L3", "W13"}[seed/99]
		r.seed(timed{Result: run.Result{Plan: plan.Plan{Seed: seed}, Verdict: run.Failed, Violations: []checks.Violation{{Rule: rule}}}})
	}
	if strings.Count(out.String(), "\n") > 10 || len(r.firsts) != 2 || !strings.Contains(out.String(), "replay 0x63") {
		t.Errorf("%d failures are kept:\n%s", len(r.firsts), &out)
	}
}

func TestALossNamesTheSettingsThatItNeeds(t *testing.T) {
	p, err := plan.ParsePlan(`plan 1
mode lossless
for 12s
brokers 3
elr false
net latency=1ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=2ms bytes.per.ms=500000
set fetch.max.bytes=30000
topic t partitions=1 replicas=3 min.insync.replicas=2
client c1 producer rate=10
faults
  3s stop follower of t-0 for 3s
  4s stop follower of t-0 for 2s
  5s power leader of t-0 for 1s
`)
	if err != nil {
		t.Fatal(err)
	}
	res := run.Run(p, run.RunOptions{})
	got := neededSettings(&res, func() bool { return false })
	if res.First() != run.LossRule || !slices.Equal(got, []string{plan.ELRFeature + "=0"}) {
		t.Fatalf("%s needs %v", res.Sentence(), got)
	}
	if err := scenario.Override(&p, scenario.Options{Set: trytest.Must(parseSet(got))}); err != nil {
		t.Error(err)
	}
}

func TestAnAllowedLossShowsItsSeedAndTheModeThatFailsIt(t *testing.T) {
	got := summaryOf(false, run.Result{}, run.Result{Losses: []run.LossLine{{Case: checks.CaseAcksOne, Lost: 3}, {Case: checks.CaseUncleanElection, Lost: 2}},
		Allowed: []checks.Allowed{{Case: checks.CaseMissingMarker, What: "delivered although aborted", Count: 8}}})
	trytest.Expect(t, 0, got, 0, "2 records lost by an unclean", "replay 0x1", "--mode lossless: 3 records lost by acks=1", "reproduced by Trial: 8 records")
}
