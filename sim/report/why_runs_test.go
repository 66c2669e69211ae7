package report_test

import (
	"testing"

	"trial/clock"
	"trial/sim/cluster/run"
	"trial/sim/report/why"
)

func TestSearchRunsFindsTheTurnAtAndBetweenEvents(t *testing.T) {
	const second, grain = clock.Instant(clock.Second), clock.Instant(clock.Millisecond)
	events := []clock.Instant{60 * second, 10 * second, 20 * second, 10 * second}
	for _, c := range []struct {
		decided, within clock.Instant
		mostRuns        int
	}{{-1, 1, 24}, {10 * second, 0, 28}, {60 * second, 0, 20}, {13*second + 7, grain, 140}} {
		turn := why.SearchRuns(events, func(b run.Branch) bool { return b.At > c.decided || !b.Quiet }, why.Options{})
		if late := turn.After.At - c.decided; late < 0 || late > c.within || turn.Runs > c.mostRuns || turn.After.Fails != why.Futures {
			t.Errorf("decided at %v: %+v", c.decided, turn)
		}
		if c.decided > 0 && (turn.Before.Fails != why.Futures/2 || turn.After.At-turn.Before.At > grain) {
			t.Errorf("decided at %v: before %+v", c.decided, turn.Before)
		}
	}
}
