package assign

import (
	"fmt"
	"testing"
)

func TestStickyMovesTasksToTheirState(t *testing.T) {
	tasks := []Task{{"s", 0}, {"s", 1}, {"s", 2}, {"s", 3}}
	for _, c := range []struct {
		what     string
		threads  []Thread
		standbys int
		want     string
	}{
		{"a former owner keeps a standby task", []Thread{{Process: "p", Tasks: Tasks{Active: tasks}}, {Process: "q"}}, 2,
			"[{[{s 0} {s 1}] [{s 3} {s 2}]} {[{s 2} {s 3}] [{s 1} {s 0}]}]"},
		{"one process has no standby tasks", []Thread{{Process: "p"}, {Process: "p"}}, 1, "[{[{s 0} {s 2}] []} {[{s 1} {s 3}] []}]"},
		{"standby tasks and stored state", []Thread{{Process: "p"}, {Process: "q", Tasks: Tasks{Standby: tasks[:1]}, Stored: tasks[1:2]}}, 0,
			"[{[{s 2} {s 3}] []} {[{s 0} {s 1}] []}]"},
	} {
		if got := fmt.Sprint(Sticky(c.threads, tasks, tasks, c.standbys)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.what, got, c.want)
		}
	}
}

// Apache Kafka 4.4.0 gave the same tasks to these processes.
func TestStickyBeginsWithKafkasFirstProcess(t *testing.T) {
	got := fmt.Sprint(Sticky([]Thread{{Process: "m"}, {Process: "n"}}, []Task{{"0", 0}, {"0", 1}, {"1", 0}}, nil, 0))
	if want := "[{[{0 1}] []} {[{0 0} {1 0}] []}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
