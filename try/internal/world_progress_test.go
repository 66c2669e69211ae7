package internal_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/linux/supervisor"
	"trial/try/internal/world"
)

func TestARunThatDoesNotEndLeavesWhatItHasPublished(t *testing.T) {
	w := &world.World{}
	w.PassRound()
	w.Enter("round 2")
	w.PassRound()
	if o := w.Abandoned(); o.Failed() || !o.Interrupted || o.Passed != 1 {
		t.Errorf("%+v", o)
	}
	w.Abort(errors.New("it spins"))
	w.Enter("the end")
	if o := w.Abandoned(); !o.Failed() || o.Interrupted {
		t.Errorf("%+v", o)
	}
}

func TestProgressSaysWhereARunIs(t *testing.T) {
	d, java := world.Position{At: 70 * time.Second, Phase: "round 2", Waits: "waits for 3 effects in invoices"}, supervisor.Activity{Machine: "app-1", Program: "/usr/bin/java", Thread: "main", Call: "read"}
	if got, want := world.Describe(4, d, java, true, false), "seed 4 at 70.0s, round 2: waits for 3 effects in invoices"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	d.Waits, java.At, java.Share = "", 70_060*time.Millisecond, 0.9
	if got, want := world.Describe(4, d, java, false, false), "seed 4 at 70.1s of virtual time, round 2; java on app-1 is busy"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got, want := world.Describe(4, d, java, false, true), "is busy (virtual time is not advancing, thread main, last call read)"; !strings.HasSuffix(got, want) {
		t.Errorf("%q, want the end %q", got, want)
	}
}

func TestARunSeemsStuckOnlyWhileVirtualTimeStandsStill(t *testing.T) {
	var s world.Watchdog
	now := time.Now()
	got := []bool{s.Stuck(0, now), s.Stuck(0, now.Add(time.Second)), s.Stuck(0, now.Add(world.StuckAfter)), s.Stuck(1, now.Add(2*world.StuckAfter))}
	if want := []bool{false, false, true, false}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}
