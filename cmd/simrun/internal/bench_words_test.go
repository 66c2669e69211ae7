package internal_test

import (
	"strings"
	"testing"

	"trial/cmd/simrun/internal/bench"
)

// percentiles is the length of Sample.LatencyMs in format 1.
const percentiles = 12

func TestNotesNameWorkloadsThatClientsLimit(t *testing.T) {
	r := &bench.Result{Format: 1, Targets: []bench.Target{{Name: "a"}}, Workloads: []bench.Description{{Name: "busy"}, {Name: "idle"}, {Name: "unknown"}}, Samples: []bench.Sample{
		{Workload: "busy", Target: "a", Records: 1, Seconds: 1, BrokerCPU: 1, ClientCPU: 2},
		{Workload: "idle", Target: "a", Records: 1, Seconds: 1, BrokerCPU: 2, ClientCPU: 1},
		{Workload: "unknown", Target: "a", Records: 1, Seconds: 1, ClientCPU: 1},
	}}
	if notes := strings.Join(savedAndRead(t, r).Notes(), "\n"); !strings.Contains(notes, "of a target in busy. ") {
		t.Errorf("the notes are:\n%s", notes)
	}
}

func TestNotesNameATargetThatSaturatesTheMachineDuringLatency(t *testing.T) {
	some := make([]float64, percentiles)
	r := &bench.Result{Machine: bench.Machine{Cores: 2}, Targets: []bench.Target{{Name: "heavy"}, {Name: "light"}}, Samples: []bench.Sample{
		{Target: "heavy", Seconds: 2, BrokerCPU: 3, ClientCPU: 0.6, LatencyMs: some},
		{Target: "light", Seconds: 2, BrokerCPU: 1, ClientCPU: 0.6, LatencyMs: some},
		{Target: "light", Seconds: 20, BrokerCPU: 39, ClientCPU: 1}, // a workload for throughput should use all cores
	}}
	notes := strings.Join(r.Notes(), "\n")
	if !strings.Contains(notes, "heavy and the clients used 90 %") || strings.Contains(notes, "light and the clients") {
		t.Errorf("the notes are:\n%s", notes)
	}
}

func TestNotesSayWhatTheFiguresLack(t *testing.T) {
	r := &bench.Result{Rounds: 3, Targets: []bench.Target{{Name: "cluster", Kind: kindCluster, Source: "kafka:9092", Brokers: 1}},
		Samples: []bench.Sample{{Workload: "latency", Target: "cluster", Records: 7, Verified: 7, LatencyMs: make([]float64, percentiles)}}}
	notes := strings.Join(r.Notes(), "\n")
	for _, want := range []string{"7 records were read", "kafka:9092, with 1 broker", "only 1 replica", "too few for its high percentiles", "from fewer measurements"} {
		if !strings.Contains(notes, want) {
			t.Errorf("no note has %q:\n%s", want, notes)
		}
	}
}
