package promise

import (
	"testing"
	"time"
)

func TestABacklogThatShrinksIsNoStandstill(t *testing.T) {
	const s = time.Second
	for want, waits := range map[time.Duration][]wait{
		0:      nil,
		2 * s:  {{0, 2 * s}, {0, 4 * s}, {s, 6 * s}},
		45 * s: {{2 * s, 3 * s}, {s, 46 * s}, {4 * s, 47 * s}}, // one partition stands still
		s:      {{0, s}, {60 * s, 61 * s}},                     // no record waits in between
	} {
		if got := longestAsOldest(waits); got != want {
			t.Errorf("%v: got %v, want %v", waits, got, want)
		}
	}
}
