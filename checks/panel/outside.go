package panel

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox"
)

// CheckHistory runs the black-box checkers alone, for a cluster of which only clients have observed something. The report
// has no Losses.
func CheckHistory(h *history.History, a checks.Allowances) *Report {
	seen := blackbox.Check(h, a)
	search := seen.Search(SearchOptions{})
	slices.SortStableFunc(seen.Violations, func(a, b checks.Violation) int { return cmp.Compare(a.At, b.At) })
	return &Report{Violations: seen.Violations, Evaluations: seen.Evaluations, Allowances: a, Allowed: seen.Allowed, Stats: seen.Stats, Search: search}
}
