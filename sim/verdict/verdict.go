// Package verdict (internal) has the one rule that decides whether a trial, a Go test, a run of seeds or a set of shards has passed.
// Each of them collects Facts, and only prints what Decide returns.
//
// # Invariants
//
//   - no verdict is green after a failure that was not refuted, or without the least work
//   - the user can accept a shortfall, but no missing work
//
// Not here: what the least work of a plan is (sim/service/search, cmd/simrun), and which mistakes are accepted (sim/service/baseline).
package verdict

import "slices"

// Shortfall is something that a pass has not checked, although its work was done.
type Shortfall struct {
	// Subject identifies it in a file of mistakes. It has no count, time or line number, and must not change between releases.
	Subject string `json:"subject"`
	// Code identifies its kind in JSON, and must not change either. Shards of earlier releases lack it.
	Code string `json:"code,omitempty"`
	Text string `json:"text"`
	// Closed says that a run has checked it. It then cancels the shortfall with this subject in all other runs.
	Closed bool `json:"closed,omitempty"`
}

// Facts is all that a verdict depends on. Accepted mistakes and shortfalls are not among them.
type Facts struct {
	Failed bool `json:"failed,omitempty"`
	// Undone has a sentence for each part of the least work that has not run to its end. The second run that confirms or refutes a
	// failure is such a part.
	Undone     []string    `json:"undone,omitempty"`
	Shortfalls []Shortfall `json:"shortfalls,omitempty"`
	Warnings   int         `json:"warnings,omitempty"`
	// Strict says that the user forbids shortfalls and warnings.
	Strict bool `json:"strict,omitempty"`
}

// Join adds the facts of another part of the same work.
func (f *Facts) Join(other Facts) {
	f.Failed, f.Strict, f.Warnings = f.Failed || other.Failed, f.Strict || other.Strict, f.Warnings+other.Warnings
	f.Undone, f.Shortfalls = union(f.Undone, other.Undone), union(f.Shortfalls, other.Shortfalls)
}

func union[T comparable](list, more []T) []T {
	for _, x := range more {
		if !slices.Contains(list, x) {
			list = append(slices.Clip(list), x)
		}
	}
	return list
}

// Verdict is the result of Decide. The zero value is not green.
type Verdict int

// The verdicts.
const (
	None       Verdict = iota // the least work was not done: status 3, or a failed test
	Fail                      // a run has failed
	FailStrict                // the runs have passed, with a warning or a shortfall that the user forbids
	Incomplete                // a pass with a shortfall
	Pass
)

// IsGreen reports whether the verdict gives the status 0, or a test that passes.
func (v Verdict) IsGreen() bool { return v == Pass || v == Incomplete }

// Decide returns the verdict.
func Decide(f Facts) Verdict {
	switch {
	case f.Failed:
		return Fail
	case len(f.Undone) > 0:
		return None
	case f.Strict && len(f.Shortfalls)+f.Warnings > 0:
		return FailStrict
	case len(f.Shortfalls) > 0:
		return Incomplete
	}
	return Pass
}
