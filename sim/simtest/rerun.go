package simtest

import (
	"slices"

	"trial/faults"
	"trial/internal/service"
	"trial/internal/service/ledger"
	"trial/internal/service/promise"
)

// explained settles the cause of a failure that a kill has hidden; see promise.Rerun. It runs the attempt without that kill, and then
// calls again with the result. What identifies the failure stays, because accepted failures get no such runs.
func (r *runner) explained(a attempt, o outcome, again func(attempt) outcome) outcome {
	kill := o.FirstLoss.Kill
	if !o.FirstLoss.NeedsRerun() || !r.repeats() || o.endsTest() {
		return o
	}
	control := r.repeat(a.without(*kill), "")
	switch {
	case slices.ContainsFunc(control.script.story, func(f promise.Fault) bool { return f.At == kill.At && f.Text == kill.Text }): // another fault caused it
	case control.key() == "" && len(control.Met.Accepted)+len(control.Met.Surveyed) == 0:
		a.rerun = ledger.RerunProcessed
	case control.key() == o.key():
		a.rerun = o.FirstLoss.After(control.FirstLoss)
	}
	if a.rerun == 0 {
		return o
	}
	second := again(a)
	if second.key() != o.key() {
		return o
	}
	second.Mistakes = o.Mistakes
	return second
}

// without returns the attempt without the fault of the function, the round or the plan that has caused a kill.
func (a attempt) without(kill promise.Fault) attempt {
	remove := func(list []faults.Fault) []faults.Fault {
		for i, f := range slices.Backward(list) {
			if f.At <= kill.At && (f.Action == kill.Action() || f.Action == service.SuddenKill) {
				return slices.Delete(slices.Clone(list), i, i+1)
			}
		}
		return list
	}
	a.window = nil
	switch round := remove(a.round); {
	case kill.Own > 0:
		a.skip = append(slices.Clone(a.skip), kill.Own)
	case len(round) < len(a.round):
		a.round = round
	default:
		a.plan.Faults = remove(a.plan.Faults)
	}
	return a
}
