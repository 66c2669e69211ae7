package hunt

import (
	"cmp"
	"slices"
	"sync"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

var gate = sync.OnceValue(scenario.NewGate)

// Tier says how far a failure can be trusted, and whether its plan lies within the gate. Its JSON keys must not change.
type Tier struct {
	Gate    bool     `json:"gate"`
	Outside []string `json:"outside,omitempty"` // what the plan has, and the gate does not
	// Unconfirmed names the earlier event that makes a false alarm likely; see run.Result.Precursor.
	Unconfirmed string `json:"unconfirmed,omitempty"`
	// Unsafe lists the settings that allow the loss, for an expected loss in mode lossless.
	Unsafe []string `json:"unsafe,omitempty"`
}

// rank sorts unconfirmed failures after the others. t may be nil.
func (t *Tier) rank() int {
	if t != nil && t.Unconfirmed != "" {
		return 1
	}
	return 0
}

func tierOf(p *plan.Plan) *Tier {
	t := &Tier{}
	for _, trait := range gate().Outside(p) {
		t.Outside = xslices.AppendNew(t.Outside, trait.Name)
	}
	t.Gate = len(t.Outside) == 0
	return t
}

// Tier returns that of the smallest plan.
func (f *Failure) Tier() *Tier {
	t := tierOf(cmp.Or(f.Shrunk, &f.Plan))
	t.Unsafe = f.unsafe
	if !t.Gate && !f.confirmed { // the default run has such events all the time, and hardly any false alarm
		t.Unconfirmed = f.precursor
	}
	return t
}

// label takes from the result of a failure's smallest plan what Tier needs.
func (f *Failure) label(r *run.Result) {
	f.precursor, f.unsafe = r.Precursor, nil
	for _, risk := range r.Risks {
		if r.First() == run.LossRule && run.Allows(risk, r) {
			f.unsafe = append(f.unsafe, risk.String())
		}
	}
}

// confirm notes that a run shows a kind of failure without an event that often misleads the checkers, or with a plan that the default run covers.
func (h *Hunt) confirm(kind string, r *run.Result) {
	for _, f := range h.Failures {
		if f.Kind == kind && !f.confirmed {
			f.confirmed = r.Precursor == "" || tierOf(&r.Plan).Gate
		}
	}
}

// Ranked returns the failures in the order of their discovery, but the unconfirmed ones last.
func (h *Hunt) Ranked() []*Failure {
	return slices.SortedStableFunc(slices.Values(h.Failures), func(a, b *Failure) int { return a.Tier().rank() - b.Tier().rank() })
}

// TowardGate removes the traits outside the gate that a failure does not need: all at once, or else one by one.
// Shrinking keeps the mode, the nodes and the configs. It returns the last failing result, and the number of runs.
func TowardGate(best run.Result, try func(plan.Plan) run.Result, stop func() bool) (run.Result, int) {
	runs := 0
	remove := func(traits ...scenario.Trait) bool {
		p := best.Plan.Clone()
		for _, t := range traits {
			t.Remove(&p)
		}
		if p.Validate() != nil {
			return false
		}
		runs++
		res := try(p)
		same := res.Failed() && res.First() == best.First()
		if same {
			best = res
		}
		return same
	}
	traits := xslices.Filter(gate().Outside(&best.Plan), func(t scenario.Trait) bool { return t.Remove != nil })
	done := len(traits) == 0 || remove(traits...) || len(traits) == 1
	for i := 0; !done && i < len(traits) && !stop(); i++ {
		remove(traits[i])
	}
	return best, runs
}
