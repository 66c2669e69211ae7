package quorum

import (
	"testing"

	"trial/clock"
)

func TestAMeterKeepsTwoWindows(t *testing.T) {
	var x meter
	at := func(s int) clock.Instant { return clock.Instant(0).Add(clock.Duration(s) * clock.Second) }
	x.add(at(10), 5)
	x.add(at(40), 7)
	for s, want := range map[int]Recent{45: {12, 2, 45 * clock.Second}, 70: {7, 1, 40 * clock.Second}, 95: {0, 0, window}} {
		if got := x.recent(at(s)); got != want {
			t.Errorf("after %d s: %+v, want %+v", s, got, want)
		}
	}
}
