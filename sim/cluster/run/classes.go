package run

import (
	"slices"

	"trial/checks"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

func described(e *plan.Engine) bool { return e != nil && e.Described }

// Described reports whether the engine of the run may differ from Kafka; see checks.Class.
func (r *Result) Described() bool { return described(r.Plan.Engine) }

// Accepted is a violation that does not fail its run, because the author of the engine has accepted it or its cause.
type Accepted struct {
	checks.Violation
	By *checks.Acceptance
}

// FaultKinds are the results of faultKind.
func FaultKinds() []string {
	return xslices.Map(catalog.Kinds(), func(k catalog.Kind) string { return string(k) })
}

// faultKind returns a word for all faults that tend to show the same bugs. Files of mistakes have these words.
func faultKind(f *faults.Fault) string { return string(catalog.Of(f.Action).Kind) }

// setDifferencesAside moves the differences of a described engine out of the violations.
func (r *Result) setDifferencesAside() {
	if r.Described() {
		differs := func(v checks.Violation) bool { return checks.ClassOf(v.Rule) == checks.Difference }
		r.Differences = append(r.Differences, xslices.Filter(r.Violations, differs)...)
		r.Violations = slices.DeleteFunc(r.Violations, differs)
	}
}

// accept moves the accepted failures of a described engine and their consequences out of the violations.
func (r *Result) accept(faultKinds []string) {
	if !r.Described() {
		return
	}
	if down := r.Plan.Minority.Action; down != "" {
		faultKinds = append(faultKinds, faultKind(&faults.Fault{Action: down}))
	}
	if slices.Contains(faultKinds, "power") { // it also ends the process
		faultKinds = append(faultKinds, "crash")
	}
	r.FaultKinds = xslices.Union(faultKinds)
	acceptanceOf := func(v checks.Violation) *checks.Acceptance {
		if own := xslices.Find(r.Plan.Engine.Accepted, func(a *checks.Acceptance) bool { return r.covers(a, v) }); own != nil {
			return own
		}
		if cause := xslices.Find(r.Accepted, func(a *Accepted) bool { return followsFrom(v, a.Violation) }); cause != nil {
			return cause.By
		}
		return nil
	}
	all := causesFirst(r.Violations)
	r.Violations = nil
	for _, v := range all {
		if by := acceptanceOf(v); by != nil {
			r.Accepted = append(r.Accepted, Accepted{v, by})
		} else {
			r.Violations = append(r.Violations, v)
		}
	}
}

// covers reports whether a violation is the accepted one, and the run has had the faults that it needs.
func (r *Result) covers(a *checks.Acceptance, v checks.Violation) bool {
	lacks := func(need string) bool { return !slices.Contains(r.FaultKinds, need) }
	return a.Rule == v.Rule && a.Kind == v.Kind() && !slices.ContainsFunc(a.Needs, lacks)
}
