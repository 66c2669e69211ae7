package world

import (
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/linux/supervisor"
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

func TestARunThatDoesNotEndLeavesWhatItHasPublished(t *testing.T) {
	w := &World{outcome: Outcome{Rounds: 3, Passed: 2}}
	w.Enter("round 3")
	w.outcome.Passed++
	if o := w.Abandoned(); o.Failed() || !o.Interrupted || o.Passed != 2 {
		t.Errorf("%+v", o)
	}
	w.outcome.Failure = &ruling.Failure{Failure: promise.Failure{Promise: "once"}}
	w.publish()
	if o := w.Abandoned(); !o.Failed() || o.Interrupted {
		t.Errorf("%+v", o)
	}
}

func TestProgressSaysWhereARunIs(t *testing.T) {
	d, java := doing{70 * time.Second, "round 2", "waits for 3 effects in invoices"}, supervisor.Activity{Machine: "app-1", Program: "/usr/bin/java", Thread: "main", Call: "read"}
	if got, want := describe(4, d, java, true, false), "seed 4 at 70.0s, round 2: waits for 3 effects in invoices"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	d.waits, java.At, java.Share = "", 70_060*time.Millisecond, 0.9
	if got, want := describe(4, d, java, false, false), "seed 4 at 70.1s of virtual time, round 2; java on app-1 is busy"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got, want := describe(4, d, java, false, true), "is busy (virtual time is not advancing, thread main, last call read)"; !strings.HasSuffix(got, want) {
		t.Errorf("%q, want the end %q", got, want)
	}
}

func TestARunSeemsStuckOnlyWhileVirtualTimeStandsStill(t *testing.T) {
	var s standstill
	now := time.Now()
	got := []bool{s.stuck(0, now), s.stuck(0, now.Add(time.Second)), s.stuck(0, now.Add(stuckAfter)), s.stuck(1, now.Add(2*stuckAfter))}
	if want := []bool{false, false, true, false}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
