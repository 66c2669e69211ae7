package hunt

import (
	"sync"

	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

var gate = sync.OnceValue(scenario.NewGate)

// Tier says whether the plan of a failure lies within the gate. Its JSON keys must not change.
type Tier struct {
	Gate    bool     `json:"gate"`
	Outside []string `json:"outside,omitempty"` // what the plan has, and the gate does not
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
	if f.Shrunk != nil {
		return tierOf(f.Shrunk)
	}
	return tierOf(&f.Plan)
}

// towardGate removes the traits outside the gate that a failure does not need: all at once, or else one by one.
// Shrinking keeps the mode, the nodes and the configs. It returns the last failing result, and the number of runs.
func towardGate(best run.Result, try func(plan.Plan) run.Result, stop func() bool) (run.Result, int) {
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
