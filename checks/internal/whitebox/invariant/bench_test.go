package invariant

import (
	"testing"

	"trial/checks"
)

func BenchmarkFacts(b *testing.B) {
	w := newWorld(checks.Config{})
	b.ResetTimer()
	for b.Loop() {
		w.replicated(1, 0, 2, 3)
	}
	b.ReportMetric(8, "facts/op")
	if w.Findings().Failed() {
		b.Fatal(w.Findings().Violations())
	}
}
