package driver

import (
	"cmp"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/simtest/internal/testrun"
)

// aimed adds a power failure to an attempt that has passed, at the instant when a record had the fewest copies. One crash cannot lose
// a record that a safe configuration keeps on two brokers, so it does that only for a sample of such runs.
func (r *Runner) aimed(a testrun.Attempt, o *testrun.Outcome, isSample bool) (testrun.Attempt, bool) {
	d := o.Durability
	isDue := isSample || d.Margin.Copies == 1
	if !a.Aims || r.isSingle || !isDue || a.Plan.Mode != plan.Lossless || o.Key() != "" || o.Skipped || !r.repeats() {
		return a, false
	}
	var ok bool
	a.Plan, ok = run.Aim(a.Plan, d.Margin)
	a.Aims = false
	return a, ok
}

// followUp returns the run that must pass, too, after one that has passed.
func (x *Executor) followUp(first *Ran) (next *Ran, ok bool) {
	in := first.In
	in.twice = false
	in.Attempt, ok = x.aimed(in.Attempt, &first.Outcome, first.In.twice || in.aimsAtMargin || in.want == "" && len(first.Durability.Risks) > 0)
	return &Ran{In: in}, ok && first.Differs == ""
}

// takeFollowUp reports whether the run that has followed a pass replaces it. Otherwise it adds that run to the pass.
func takeFollowUp(o, next *testrun.Outcome) (replaces bool) {
	if next.Key() != "" {
		return next.Key() != testrun.ClientLock
	}
	if m := next.Durability.Margin; m.Copies > 0 {
		o.Durability.Aimed, o.Durability.Margin.Copies = true, min(o.Durability.Margin.Copies, m.Copies)
	}
	return false
}

// DurabilityTotals sums up the runs that have passed.
type DurabilityTotals struct {
	Copies int // the fewest; 0 if they are not known
	Aimed  int // runs
	Risks  []run.Risk
}

func (t *DurabilityTotals) add(d testrun.Durability) {
	if n := d.Margin.Copies; n > 0 {
		t.Copies = min(cmp.Or(t.Copies, n), n)
	}
	if d.Aimed {
		t.Aimed++
	}
	for _, risk := range d.Risks {
		xslices.FindOrAdd(&t.Risks, risk, func(known *run.Risk) bool { return known.Same(risk) })
	}
}

func listRisks(risks []run.Risk) string {
	return strings.Join(xslices.Map(risks, run.Risk.String), ". ")
}
