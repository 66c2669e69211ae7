package amount

import (
	"math"
	"strings"
	"testing"
)

func TestUnits(t *testing.T) {
	for text, want := range map[string]float64{
		"1GB/s": 1e9, "50 MB/s": 50e6, "10Gbit/s": 1.25e9, "10Gbps": 1.25e9, "16KiB": 16384, "500B": 500, "200MBps": 200e6, "1.5k": 1500,
		"8.64TB/day": 1e8, "864GB/d": 1e7, "3.6GB/h": 1e6, "5000/s": 5e5, "5k records/s": 5e5, "86.4M msg/day": 1e5, "60 records/min": 100,
	} {
		if n, err := ParseRate(text, 100); err != nil || math.Abs(n-want) > 1e-9*want {
			t.Errorf("%s: %v, %v, want %v", text, n, err, want)
		}
	}
	for _, text := range []string{"", "200", "200Mb/s", "fast", "-1MB", "0", "1e999", "1e308GB/s", "NaN", "NaN/s", "1GB/year", "1GB/", "1GB/0s", "5records"} {
		if n, err := ParseRate(text, 100); err == nil {
			t.Errorf("%q is %v", text, n)
		}
	}
	if n, err := ParseRate("5000/s", 0); err == nil {
		t.Errorf("records on a link: %v", n)
	}
	peak, _ := ParsePeak("2.5x", 10, 100)
	speed, _ := ParseSpeed("200ms", 100)
	if peak != 25 || speed != 500 {
		t.Error(peak, speed)
	}
	for text, want := range map[string]float64{"7d": 604800, "12h": 43200, "250ms": 0.25, "1w": 604800} {
		if n, err := ParseSpan(text); err != nil || n != want {
			t.Errorf("%s: %v, %v, want %v", text, n, err, want)
		}
	}
	if got := strings.Join([]string{Format(1.25e9, "B/s"), Format(48e12, "B"), Format(0.478, "cores"), Format(999, "B"), Span(5400)}, ", "); got != "1.25 GB/s, 48 TB, 0.48 cores, 999 B, 1.5 hours" {
		t.Error(got)
	}
}
