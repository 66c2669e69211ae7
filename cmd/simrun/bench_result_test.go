package main_test

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/cmd/simrun/bench"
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

// These names are in saved results.
const kindCluster, smallBatches, largeBatches = "cluster", "acks-all", "large-batches"

// twoTargets has two targets. A batch costs the first one 0.1 ms, and a byte 2 ns.
func twoTargets() *bench.Result {
	r := &bench.Result{Format: 1, Rounds: 3, Seconds: 1,
		Targets:   []bench.Target{{Name: "a", Brokers: 3}, {Name: "<b>", Kind: kindCluster, Brokers: 3}},
		Workloads: []bench.Description{{Name: smallBatches, ValueBytes: 100}, {Name: largeBatches, ValueBytes: 100}}}
	for workload, size := range map[string]int64{smallBatches: 10_000, largeBatches: 100_000} {
		for _, n := range []int64{100, 600, 200} {
			s := bench.Sample{Workload: workload, Target: "a", Replicas: 3, Records: 1000 * n, Seconds: 1, Batches: n, Bytes: n * size, BrokerCPU: float64(n) * (1e-4 + 2e-9*float64(size))}
			r.Samples = append(r.Samples, s)
			s.Target, s.Seconds, s.BrokerCPU = "<b>", 4, 0
			r.Samples = append(r.Samples, s)
		}
	}
	return r
}

func savedAndRead(t *testing.T, r *bench.Result) *bench.Result {
	file := filepath.Join(t.TempDir(), "result.json")
	text, err := json.Marshal(r)
	must(t, err)
	must(t, os.WriteFile(file, []byte("\ufeff"+string(text)+"\r\n"), 0o600)) // as an editor on Windows saves it
	r, err = bench.Read(file)
	must(t, err)
	return r
}

func TestASavedResultHasMediansRangesRatiosAndCosts(t *testing.T) {
	r := savedAndRead(t, twoTargets())
	want := []bench.Cell{{Target: "a", Median: 200e3, Min: 100e3, Max: 600e3}, {Target: "<b>", Median: 50e3, Min: 25e3, Max: 150e3, Ratio: 0.25}}
	if got := r.Cells(smallBatches, bench.Rate); !slices.Equal(got, want) {
		t.Errorf("cells %v, want %v", got, want)
	}
	if c, err := r.Costs("", 8); err != nil || c.Bound || math.Abs(c.PerBatch/1e-4-1) > 1e-6 || math.Abs(c.PerByte/2e-9-1) > 1e-6 {
		t.Errorf("costs %+v, error %v", c, err)
	}
	if c, err := r.Costs("<b>", 8); err != nil || !c.Bound || math.Abs(c.PerBatch+c.PerByte*10_000-4*8*3/200.0) > 1e-6 {
		t.Errorf("costs without CPU times %+v, error %v", c, err)
	}
	var page strings.Builder
	must(t, r.WritePage(&page))
	if text := page.String(); strings.Contains(text, "><b></span>") || !strings.Contains(text, "&lt;b&gt;") || strings.Contains(text, "ZgotmplZ") || !strings.Contains(text, "× 0.250") {
		t.Errorf("the page is\n%s", text)
	}
}
