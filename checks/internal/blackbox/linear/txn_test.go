package linear

import (
	"testing"

	"pgregory.net/rapid"

	"trial/checks"
	"trial/checks/internal/histest"
)

// Markers have offsets that belong to no operation.
func TestTransactionsAreLinearizable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := histest.Play(rapid.IntRange(20, 120).Draw(t, "steps"), func(n int) int { return rapid.IntRange(0, n-1).Draw(t, "k") })
		in := &checks.Allowances{}
		for _, v := range Read(&m.History, in).Check().Violations() {
			t.Errorf("%v", v)
		}
		s := Read(&m.History, in).Search(Options{Every: 1})
		for _, v := range s.Findings.Violations() {
			t.Errorf("%v", v)
		}
	})
}
