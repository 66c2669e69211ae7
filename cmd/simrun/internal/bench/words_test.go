package bench

import (
	"strings"
	"testing"
)

func TestNotesNameWorkloadsThatClientsLimit(t *testing.T) {
	r := &Result{Targets: []Target{{Name: "a"}}, Workloads: []Description{{Name: "busy"}, {Name: "idle"}, {Name: "unknown"}}, Samples: []Sample{
		{Workload: "busy", Target: "a", Records: 1, Seconds: 1, BrokerCPU: 1, ClientCPU: 2},
		{Workload: "idle", Target: "a", Records: 1, Seconds: 1, BrokerCPU: 2, ClientCPU: 1},
		{Workload: "unknown", Target: "a", Records: 1, Seconds: 1, ClientCPU: 1},
	}}
	r.summarize()
	if notes := strings.Join(r.Notes(), "\n"); !strings.Contains(notes, "of a target in busy. ") {
		t.Errorf("the notes are:\n%s", notes)
	}
}
