package overview

import (
	"slices"

	"trial/internal/service/promise"
	"trial/internal/xslices"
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

// withOccurrences returns the accepted mistakes with their evidence.
func (t *Trial) withOccurrences() []Accepted {
	list := slices.Clone(t.Accepted)
	for _, seen := range t.Occurred {
		if a := xslices.Find(list, func(a *Accepted) bool { return a.ID == seen.ID }); a != nil {
			a.join(seen)
			a.Runs = max(a.Runs, len(seen.Rows))
		}
	}
	return list
}
