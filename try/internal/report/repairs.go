package report

import (
	"slices"

	"trial/internal/service"
	"trial/internal/service/exits"
)

// WarnOfRepair adds a warning of a run that has passed, unless an earlier run has shown the same bug.
func (r *Report) WarnOfRepair(o *Run, w exits.Warning) {
	w.Scenario = o.Summary().Situation
	isNew := r.addRepair(w)
	if isNew {
		r.warnOfPassed(o, w.Text(service.Title(w.Scenario), r.options.Line.Of(o).Text(r.spec)), w.At, w.Stack)
	}
}

// addRepair records a warning, and reports whether its bug is new. If so, the caller must append its text to Warnings.
func (r *Report) addRepair(w exits.Warning) bool {
	isNew := r.repairs.Add(w)
	if isNew {
		r.ofRepairs = append(r.ofRepairs, len(r.Warnings))
	}
	return isNew
}

// noteExits counts the exits of the runs in a pass. Only a verbose report prints them, because an exit that needs a fix is a warning.
func (r *Report) noteExits(all exits.Tally) {
	notes := all.Notes()
	for i := range notes {
		notes[i].Verbose = true
	}
	r.Exits, r.Notes = all, slices.Concat(notes, r.Notes)
}
