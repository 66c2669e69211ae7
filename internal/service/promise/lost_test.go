package promise

import (
	"testing"
	"time"
)

func TestOnlyRegularCommitsHaveARhythm(t *testing.T) {
	for _, c := range []struct {
		gapsMs []time.Duration
		want   time.Duration
	}{
		{[]time.Duration{5003, 4998, 10_001, 5000, 5010}, 5 * time.Second},
		{[]time.Duration{5000, 5000, 5000}, 0},
		{[]time.Duration{1200, 5000, 3100, 7700, 2400}, 0},
		{[]time.Duration{200, 200, 200, 200}, 0},
	} {
		var gaps []time.Duration
		for _, ms := range c.gapsMs {
			gaps = append(gaps, ms*time.Millisecond)
		}
		if got := rhythm(gaps); got != c.want {
			t.Errorf("%v: %v, want %v", gaps, got, c.want)
		}
	}
}
