package internal_test

import (
	"strings"
	"testing"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/report/explain"
	"trial/sim/report/why"
	"trial/try/internal/look"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

func TestAPrintedTimeStandsForTheEndOfItsMillisecond(t *testing.T) {
	for text, want := range map[string]look.Moment{"12.345s": look.Moment(12346*time.Millisecond - 1), "1.000002s": look.Moment(1000002 * time.Microsecond), "end": look.End} {
		got, err := look.ParseMoment(text)
		if err != nil || got != want || got.String() != text {
			t.Errorf("%s: %d (%v), %v", text, got, got, err)
		}
	}
	_, err := look.ParseMoment("-1s")
	if err == nil {
		t.Error("a time before the start is accepted")
	}
}

func TestTheEventsAtATurnAreItsFaultsOrTheLastOnesBefore(t *testing.T) {
	o := &world.Outcome{Output: []linux.Line{{At: 3 * time.Second, Machine: "app-1", Stream: 1, Text: "late"}}, Ruling: ruling.Ruling{Failure: &ruling.Failure{}}}
	o.Faults.Add(clock.Instant(2*clock.Second), 0, faults.Fault{Action: faults.Kill, Left: []faults.Target{{Node: "app-1"}}}, []string{"app-1"})
	between := func(from, to clock.Duration) string {
		var turn why.Turn
		turn.Before.At, turn.After.At = clock.Instant(from), clock.Instant(to)
		return strings.Join(xslices.Map(look.EventsAt(o, turn), func(s explain.Step) string { return s.Text }), "; ")
	}
	if got := between(clock.Second, 4*clock.Second); got != "FAULT: app-1 is killed" {
		t.Errorf("with a fault at the turn: %s", got)
	}
	if got := between(4*clock.Second, 5*clock.Second); got != "FAULT: app-1 is killed; app-1 printed: late" {
		t.Errorf("without an event at the turn: %s", got)
	}
}
