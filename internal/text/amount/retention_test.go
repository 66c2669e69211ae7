package amount

import (
	"math"
	"testing"
)

func TestPeakBytesOfAReplica(t *testing.T) {
	const hour = 3600_000
	inf := math.Inf(1)
	for name, c := range map[string]struct {
		Retention
		rate, want float64
	}{
		"one full segment more":       {Retention{Ms: hour, Bytes: -1, SegmentMs: 100 * hour, SegmentBytes: 1e6}, 1000, 3.6e6 + 1e6},
		"segment.ms closes a segment": {Retention{Ms: hour, Bytes: -1, SegmentMs: hour, SegmentBytes: 1e9}, 1000, 2 * 3.6e6},
		"retention.bytes comes first": {Retention{Ms: hour, Bytes: 2e6, SegmentMs: hour, SegmentBytes: 1e6}, 1000, 3e6},
		"deletion is late":            {Retention{Ms: -1, Bytes: 2e6, SegmentMs: hour, SegmentBytes: 1e6, DelayMs: 5000}, 1000, 3e6 + 5000},
		"no limit":                    {Retention{Ms: -1, Bytes: -1, SegmentMs: hour, SegmentBytes: 1e6}, 1000, inf},
		"no records":                  {Retention{Ms: -1, Bytes: -1, SegmentMs: hour, SegmentBytes: 1e6}, 0, 0},
		"any rate, retention.bytes":   {Retention{Ms: hour, Bytes: 2e6, SegmentMs: hour, SegmentBytes: 1e6, DelayMs: 5000}, inf, 3e6},
		"any rate, defaults":          {DefaultRetention(), inf, inf},
	} {
		if got := c.PeakBytes(c.rate); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
