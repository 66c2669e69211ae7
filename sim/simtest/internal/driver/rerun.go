package driver

import (
	"slices"

	"trial/sim/service/ledger"
	"trial/sim/simtest/internal/testrun"
)

// Explained settles the cause of a failure that a kill has hidden; see promise.Rerun. It runs the attempt without that kill, and then
// calls again with the result. What identifies the failure stays, because accepted failures get no such runs.
func (r *Runner) Explained(a testrun.Attempt, o testrun.Outcome, again func(testrun.Attempt) testrun.Outcome) testrun.Outcome {
	kill := o.FirstLoss.Kill
	if !o.FirstLoss.NeedsRerun() || !r.repeats() || o.EndsTest() {
		return o
	}
	control := r.Repeat(a.Without(*kill), "")
	switch {
	case slices.ContainsFunc(control.Script.Story, kill.Is): // another fault caused it
	case control.Key() == "" && len(control.Met.Accepted)+len(control.Met.Surveyed) == 0:
		a.Rerun = ledger.RerunProcessed
	case control.Key() == o.Key():
		a.Rerun = o.FirstLoss.After(control.FirstLoss)
	}
	if a.Rerun == 0 {
		return o
	}
	second := again(a)
	if second.Key() != o.Key() {
		return o
	}
	second.Mistakes = o.Mistakes
	return second
}
