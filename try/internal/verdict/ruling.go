package verdict

import (
	"trial/internal/xslices"
	"trial/try/internal/spec"
)

// Ruling is what a checker concludes from the observations of a run. The zero value objects to nothing, and vouches for nothing.
type Ruling struct {
	Failure *Failure
	Err     error // there is no verdict about the service
	// Unconfirmed says that a wait has ended early, so only a run without haste can confirm a failure.
	Unconfirmed bool
	Notes       []string
	Gaps        []string // they make a pass incomplete
	Account     []Round
}

// Round says how a run has checked a promise in one of its rounds.
type Round struct {
	Promise *spec.Promise
	Number  int // 0 stands for the records without faults
	Status  Status
	Why     string // it was not checked
	Records Records
}

// Failed reports whether there is a failure or an error. Both end a run.
func (r Ruling) Failed() bool { return r.Failure != nil || r.Err != nil }

// Add adds a later ruling about the same run. The first failure or error counts, and the last word about a round.
func (r *Ruling) Add(later Ruling) {
	if !r.Failed() {
		r.Failure, r.Err = later.Failure, later.Err
	}
	r.Unconfirmed = r.Unconfirmed || later.Unconfirmed
	for _, text := range later.Notes {
		r.Notes = xslices.AppendNew(r.Notes, text)
	}
	for _, text := range later.Gaps {
		r.Gaps = xslices.AppendNew(r.Gaps, text)
	}
	for _, x := range later.Account {
		r.Account = append(xslices.Filter(r.Account, func(old Round) bool { return old.Promise != x.Promise || old.Number != x.Number }), x)
	}
}
