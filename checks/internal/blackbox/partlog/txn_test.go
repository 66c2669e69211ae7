package partlog_test

import (
	"testing"

	"pgregory.net/rapid"

	"trial/checks"
	"trial/checks/internal/blackbox/partlog"
	"trial/checks/internal/histest"
)

// Offsets of markers and aborted records are no gaps, and read_committed consumers may skip them.
func TestMarkersAndAbortedRecordsAreNoLosses(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := histest.Play(rapid.IntRange(20, 120).Draw(t, "steps"), func(n int) int { return rapid.IntRange(0, n-1).Draw(t, "k") })
		r := partlog.Check(&m.History, &checks.Allowances{})
		for _, v := range r.Findings.Violations() {
			t.Errorf("%v", v)
		}
	})
}
