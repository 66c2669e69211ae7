package failure

import (
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
)

// controlsPerKind is how many runs with one kind of failure get a control.
const controlsPerKind = 2

// Controls chooses the runs of a described engine that are repeated without faults. Nearly each generated plan has all kinds of
// faults, so an entry with needs would otherwise hide a bug that needs none.
//
// A control has no fault at all, because one bug often shows under other faults than those of its entry, too.
type Controls struct {
	seen map[[2]string]int // runs, by rule and code
}

// For returns the plan of the control of a run, if one is due. Call it in the order of the seeds.
//
// Failed runs count like accepted ones. So a report has all that the controls will show after its failures are accepted.
func (c *Controls) For(res *run.Result) (p plan.Plan, due bool) {
	if !res.Described() || len(res.FaultKinds) == 0 {
		return p, false
	}
	if c.seen == nil {
		c.seen = map[[2]string]int{}
	}
	all, blamesFaults := slices.Clone(res.Violations), len(res.Violations) > 0
	for _, a := range res.Accepted {
		all, blamesFaults = append(all, a.Violation), blamesFaults || len(a.By.Needs) > 0
	}
	for _, v := range run.Causes(&run.Result{Violations: all}) {
		kind := [2]string{v.Rule, v.Kind()}
		c.seen[kind]++
		due = due || c.seen[kind] <= controlsPerKind
	}
	p = res.Plan.Clone()
	p.Faults, p.Minority = nil, plan.Minority{}
	return p, due && blamesFaults
}

// Overrule replaces a pass by its control, if that has a violation or no verdict. It reports whether it has done so.
func Overrule(res *run.Result, control run.Result) bool {
	if res.Failed() || len(control.Violations) == 0 && !run.Undecided(&control) {
		return false
	}
	*res = control
	res.Notes = xslices.AppendNew(res.Notes, "a seed with accepted failures ran again without faults, and did not pass; an entry with needs: does not apply to such a run")
	return true
}

// AddControl adds the failures of the control of a failed run. Their entries then need no faults.
func (s *Summary) AddControl(rec *recording.Recording) {
	known := len(s.failures)
	s.addFailures(&rec.Result)
	s.tellFrom(known, rec)
}
