package coverage

import (
	"fmt"

	"trial/internal/data/xslices"
	"trial/sim/verdict"
)

// Promise names a promise. Its values must be comparable, and equal ones are the same promise.
type Promise = fmt.Stringer

// Name is a Promise that has only its name.
type Name string

func (n Name) String() string { return string(n) }

// Failure is a pointer to a failure. Trials and Go tests keep different details for their reports.
type Failure interface {
	comparable
	// Breaks returns the name of the broken promise, and the round.
	Breaks() (promise string, round int)
}

// Ruling is what a checker concludes from the observations of a run. The zero value objects to nothing, and vouches for nothing.
type Ruling[F Failure] struct {
	Failure F
	Err     error // there is no verdict about the service
	// Unconfirmed says that a wait has ended early, so only a run without haste can confirm a failure.
	Unconfirmed bool
	Notes       []verdict.Note
	Gaps        []verdict.Shortfall // they make a pass incomplete
	Account     []Round
}

// Round says how a run has checked a promise in one of its rounds.
type Round struct {
	Promise Promise
	Number  int // 0 stands for the records without faults
	Status  Status
	Why     string // it was not checked
	Records Records
}

// Failed reports whether there is a failure or an error. Both end a run.
func (r Ruling[F]) Failed() bool { return r.hasFailure() || r.Err != nil }

func (r Ruling[F]) hasFailure() bool {
	var none F
	return r.Failure != none
}

// Add adds a later ruling about the same run. The first failure or error counts, and the last word about a round.
func (r *Ruling[F]) Add(later Ruling[F]) {
	if !r.Failed() {
		r.Failure, r.Err = later.Failure, later.Err
	}
	r.Unconfirmed = r.Unconfirmed || later.Unconfirmed
	for _, note := range later.Notes {
		r.Notes = xslices.AppendNew(r.Notes, note)
	}
	for _, gap := range later.Gaps {
		r.Gaps = xslices.AppendNew(r.Gaps, gap)
	}
	for _, x := range later.Account {
		r.Account = append(xslices.Filter(r.Account, func(old Round) bool { return old.Promise != x.Promise || old.Number != x.Number }), x)
	}
}
