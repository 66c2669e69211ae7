package main

import (
	"strings"
	"testing"

	"trial/checks"
	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

func TestTheSummaryNamesDuplicatesOfIdempotentProducers(t *testing.T) {
	var out strings.Builder
	r := textReport{out: cli.NewScreen(&out)}
	for seed, allowed := range [][]checks.Allowed{
		{{Case: "H", What: "duplicated", Count: 40}}, // loss case of a producer without idempotence
		{{Case: "H", What: "duplicated", Count: 3, Bug: "KAFKA-14034"}, {Case: "I", What: "reordered", Count: 9, Bug: "KAFKA-14034"}},
	} {
		r.add(&run.Result{Plan: plan.Plan{Seed: uint64(seed)}, Allowed: allowed})
	}
	r.printDuplicates()
	want := "  3 records of idempotent producers were written twice in 1 of 2 seeds, a bug of\n    Kafka's client (KAFKA-14034)\n    replay: simrun replay 0x1\n"
	if out.String() != want {
		t.Errorf("it says %q, want %q", out.String(), want)
	}
}

func TestTheSummaryNamesTransactionsWithoutAMarker(t *testing.T) {
	var out strings.Builder
	r := textReport{out: cli.NewScreen(&out)}
	for seed, allowed := range [][]checks.Allowed{
		{{Case: "H", What: "duplicated", Count: 40}},
		{{Case: "T", What: "delivered although aborted", Count: 3}, {Case: "T", What: "held back", Count: 9}},
		{{Case: "T", What: "delivered although aborted", Count: 2}},
	} {
		r.add(&run.Result{Plan: plan.Plan{Seed: uint64(seed)}, Allowed: allowed})
	}
	r.printUnmarked()
	const why = "allowed because Kafka can leave a transaction without its own marker (loss case T) replay: simrun replay 0x1"
	want := "read_committed consumers: 5 records were delivered although aborted in 2 of 3 seeds, " + why +
		" read_committed consumers: 9 records were held back in 1 of 3 seeds, " + why
	if trytest.Unbroken(out.String()) != want {
		t.Errorf("it says %q, want %q", out.String(), want)
	}
}

func TestTheSummaryNamesTheCommandThatExplainsALoss(t *testing.T) {
	var out strings.Builder
	r := textReport{out: cli.NewScreen(&out), seeds: 2, losses: addCause(nil, "B", 3, 0x12d)}
	r.printLosses()
	if s := trytest.Unbroken(out.String()); !strings.Contains(s, "allowed by acks=1 replay: ") || !strings.Contains(s, "simrun explain 0x12d") {
		t.Errorf("it prints\n%s", out.String())
	}
}
