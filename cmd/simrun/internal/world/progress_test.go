package world

import (
	"testing"
	"time"

	"trial/internal/supervisor"
)

func TestARunThatDoesNotEndLeavesWhatItHasPublished(t *testing.T) {
	w := &World{Outcome: Outcome{Rounds: 3, Passed: 2}}
	w.Enter("round 3")
	w.Passed++
	if o := w.Abandoned(); o.Failed() || !o.Interrupted || o.Passed != 2 {
		t.Errorf("%+v", o)
	}
	w.Failure = &Failure{Promise: "once"}
	w.publish()
	if o := w.Abandoned(); !o.Failed() || o.Interrupted {
		t.Errorf("%+v", o)
	}
}

func TestProgressSaysWhereARunIs(t *testing.T) {
	d, java := doing{70 * time.Second, "round 2", "waits for 3 effects in invoices"}, supervisor.Activity{Machine: "app-1", Program: "/usr/bin/java", Thread: "main", Call: "read"}
	if got, want := describe(4, d, java, true), "seed 4 at 70.0s, round 2: waits for 3 effects in invoices"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	d.waits, java.At, java.Share = "", 70_060*time.Millisecond, 0.9
	if got, want := describe(4, d, java, false), "seed 4 at 70.1s of virtual time, round 2; java on app-1 is busy (90 %, thread main, last call read)"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
