package assign_test

import (
	"fmt"
	"testing"

	"trial/engine/kafka/group/assign"
)

func TestStickyMovesTasksToTheirState(t *testing.T) {
	tasks := []assign.Task{{"s", 0}, {"s", 1}, {"s", 2}, {"s", 3}}
	for _, c := range []struct {
		what     string
		threads  []assign.Thread
		standbys int
		want     string
	}{
		{"a former owner keeps a standby task", []assign.Thread{{Process: "p", Tasks: assign.Tasks{Active: tasks}}, {Process: "q"}}, 2,
			"[{[{s 0} {s 1}] [{s 3} {s 2}]} {[{s 2} {s 3}] [{s 1} {s 0}]}]"},
		{"one process has no standby tasks", []assign.Thread{{Process: "p"}, {Process: "p"}}, 1, "[{[{s 0} {s 2}] []} {[{s 1} {s 3}] []}]"},
		{"standby tasks and stored state", []assign.Thread{{Process: "p"}, {Process: "q", Tasks: assign.Tasks{Standby: tasks[:1]}, Stored: tasks[1:2]}}, 0,
			"[{[{s 2} {s 3}] []} {[{s 0} {s 1}] []}]"},
	} {
		if got := fmt.Sprint(assign.Sticky(c.threads, tasks, tasks, c.standbys)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.what, got, c.want)
		}
	}
}

// Apache Kafka 4.4.0 gave the same tasks to these processes.
func TestStickyBeginsWithKafkasFirstProcess(t *testing.T) {
	got := fmt.Sprint(assign.Sticky([]assign.Thread{{Process: "m"}, {Process: "n"}}, []assign.Task{{"0", 0}, {"0", 1}, {"1", 0}}, nil, 0))
	if want := "[{[{0 1}] []} {[{0 0} {1 0}] []}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
