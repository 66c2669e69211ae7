package situation

import (
	"slices"

	"trial/internal/data/xslices"
)

// Work is something that brokers do only after some time or on request, so that a short run may lack it.
type Work string

// The kinds of work.
const (
	Compaction    Work = "compaction"
	Retention     Work = "retention"
	OffsetExpiry  Work = "expiry of offsets"
	TxnIDExpiry   Work = "expiry of transactional ids"
	Reassignments Work = "reassignment"
	Truncation    Work = "truncation"
)

var works = [...]Work{Compaction, Retention, OffsetExpiry, TxnIDExpiry, Reassignments, Truncation}

// Summary says what the runs of a search have covered. Its JSON is output of simrun.
type Summary struct {
	Families []FamilySummary `json:"families"`
	Work     []WorkSummary   `json:"work"`
}

// FamilySummary says what has occurred of a family.
type FamilySummary struct {
	Family   Family   `json:"family"`
	Known    int      `json:"known"`              // situations that follow from the steps so far
	Occurred []string `json:"occurred,omitempty"` // their names
	Missed   []string `json:"missed,omitempty"`   // those that a plan had, and that have never occurred
	Steps    []string `json:"steps,omitempty"`    // the requests and the operations on files of those that have occurred
}

// WorkSummary counts the runs with a kind of work.
type WorkSummary struct {
	Work Work `json:"work"`
	Runs int  `json:"runs"`
}

// Summary returns what the ended runs have covered.
func (s *Search) Summary() *Summary {
	if s.ensemble {
		own := xslices.Filter(families[:], func(f Family) bool { return slices.Contains(s.turns, f) })
		return &Summary{xslices.Map(own, s.summaryOf), []WorkSummary{}}
	}
	work := func(w Work) WorkSummary { return WorkSummary{w, s.work[w]} }
	all := families[:]
	if s.entries[AtServices] != nil {
		all = append(all, AtServices)
	}
	return &Summary{xslices.Map(all, s.summaryOf), xslices.Map(works[:], work)}
}

func (s *Search) summaryOf(f Family) FamilySummary {
	sum := FamilySummary{Family: f, Known: len(s.entries[f])}
	for _, e := range s.entries[f] {
		switch {
		case e.occurred > 0:
			sum.Occurred = append(sum.Occurred, e.String())
			if name := e.step.class + e.step.file; name != "" {
				sum.Steps = xslices.AppendNew(sum.Steps, name)
			}
		case e.ran > 0:
			sum.Missed = append(sum.Missed, e.String())
		}
	}
	slices.Sort(sum.Steps)
	return sum
}
