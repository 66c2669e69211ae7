package overview

import (
	"trial/internal/data/xslices"
	"trial/sim/report"
	"trial/sim/service/promise"
)

// AddAccepted adds what the run of a row has shown of an accepted mistake.
func (e *Evidence) AddAccepted(row string, o promise.Occurrence) {
	a := Accepted{ID: o.Entry.ID(), Records: len(o.Records), Steps: stepsOfEvents(o.Story), Rows: []string{row}}
	if o.Unlisted {
		a.NewRows = a.Rows
	}
	e.joinAccepted(a)
}

func (e *Evidence) joinAccepted(a Accepted) {
	xslices.FindOrAdd(&e.Occurred, Accepted{ID: a.ID}, func(old *Accepted) bool { return old.ID == a.ID }).join(a)
}

func (a *Accepted) join(other Accepted) {
	a.Records, a.Rows, a.NewRows = a.Records+other.Records, xslices.Union(a.Rows, other.Rows), xslices.Union(a.NewRows, other.NewRows)
	if len(a.Steps) == 0 {
		a.Steps = other.Steps
	}
}

// accepted returns the baseline entries with their evidence.
func (t *Trial) accepted() []Accepted {
	return xslices.Map(t.Accepted, func(x report.Accepted) Accepted {
		a := Accepted{ID: x.ID, Mistake: x.Sentence, Place: x.Place, Reason: x.Reason, Runs: x.Runs, Rows: x.Scenarios}
		if seen := xslices.Find(t.Occurred, func(seen *Accepted) bool { return seen.ID == a.ID }); seen != nil {
			a.join(*seen)
			a.Runs = max(a.Runs, len(seen.Rows))
		}
		return a
	})
}
