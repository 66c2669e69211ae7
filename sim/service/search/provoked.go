package search

import (
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/known"
	"trial/sim/verdict"
)

// isProvoked reports whether a run failed only by the library bug that its situation always triggers. A warning would fail the
// strict check of correct services. If the user names the situation or its family, the run is not excused, and so fails.
func (o *Outcome) isProvoked() bool {
	return o.Excused && !o.EndAccepted && len(o.Further) == 0 && o.Situation.Provokes != "" && o.Situation.Provokes == o.Mistake.Known
}

// noteProvoked adds such a run as a note. Its situation counts as unchecked, and it is neither shrunk nor offered for the baseline.
func (s *Search) noteProvoked(o *Outcome) {
	x, why := *o.Situation, known.SummaryOf(o.Mistake.Known)
	s.Notes = xslices.AppendNew(s.Notes, verdict.Notef("library-bug", "scenario %q: %s", service.Title(x.Name), why))
	s.Situations.Passed(x, "", nil)
	s.Situations.Unchecked(x, why)
	s.Rounds -= len(o.Schedule)
	o.Minor = true
	s.report(o)
}
