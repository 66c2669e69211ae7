package search

import (
	"fmt"
	"slices"
	"time"

	"trial/clock"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
)

// Attempt is the input of one run.
type Attempt struct {
	Purpose   Purpose
	Seed      uint64
	Schedule  service.Schedule
	Situation *service.Situation // the source of the schedule; nil for random or given faults
	Length    Length
	// Own has further inputs that only the executor knows, or is nil. Its text tells them apart.
	Own fmt.Stringer
	// Window is that for which the sudden kill of the schedule was derived, or nil.
	Window *service.Window
	kind   windowKind
	source *baseline.Entry // see baseline.Entry.Source
	since  int             // the version of the run that has shown Window
	// earlier, unless it is nil, waits for the attempts before this one, and returns the mistakes so far.
	earlier func() []sighting

	// Limit, unless it is 0, ends each wait for a service so long after its last progress. A slow pace adds to it.
	Limit time.Duration
	// An executor may save time in these ways: it starts from a copy, ends waits early, or restarts from spare processes.
	Branch, Hasty, Spares bool
	// Counts says that the run may decide the verdict. Confirms says that it repeats such a run.
	Counts, Confirms bool
	// Retimed says that the run repeats a scenario with later faults, only to complete a baseline.
	Retimed bool
	// HandsOver asks for Outcome.Handover. Only simrun try has one.
	HandsOver bool

	Rerun promise.Rerun // see Search.Explained

	Required bool // a known problem does not excuse its failure
	Surveys  bool // it goes on after each wrong record
	// Seeks, unless it is nil, selects the mistakes that end the run. It goes on after all others, accepted or not.
	Seeks func(baseline.Entry) bool
}

// Purpose says why a run is made.
type Purpose int

// The purposes.
const (
	Judging    Purpose = iota // its failure is that of the trial
	Advising                  // its failure is a warning, unless it is a silent loss
	Showing                   // its failure gets a timeline
	Shrinking                 // it only tells whether fewer faults fail in the same way
	OwnPurpose                // the first one that an executor defines
)

// IsReported reports whether a report may show the failure of such a run, which then needs its stacks.
func (p Purpose) IsReported() bool { return p < Shrinking }

// Length says how much of the load a run sends. The function of a Go test always sends all.
type Length int

// The lengths.
const (
	WholeLoad   Length = iota
	OnlyRounds         // the lines of files that the rounds do not send are left out
	BriefRounds        // the rounds are also as short as they can be
)

// LimitedWait keeps a service that retries a record for ever from costing more than all other runs.
const LimitedWait = 2 * time.Minute

// At returns the attempt that tries a situation.
func At(x service.Situation, seed uint64, p Purpose) Attempt {
	a := Attempt{Purpose: p, Seed: seed, Schedule: service.Schedule{x.Faults()}, Situation: &x, Length: BriefRounds, Branch: true}
	if p == Advising && x.Family == service.OddInput && !x.IsOddAmongOthers() { // other faults may need the whole wait
		a.Limit = LimitedWait
	}
	return a
}

// with returns the attempt with another purpose and other faults. It keeps the limit of the waits, because a failure names that.
func (a Attempt) with(p Purpose, schedule service.Schedule) Attempt {
	return Attempt{Purpose: p, Limit: a.Limit, Seed: a.Seed, Schedule: schedule, Situation: a.Situation, Length: a.Length, Own: a.Own,
		Surveys: a.Surveys, Seeks: a.Seeks, Window: a.Window, source: a.source, since: a.since}
}

// WarnsOnly reports whether a failure of the run leaves the verdict as it is.
func (a Attempt) WarnsOnly() bool { return a.Purpose == Advising }

func (a Attempt) key() string { return fmt.Sprintln(a.Schedule, a.Own) }

func (a Attempt) awaitsLine() bool {
	return slices.ContainsFunc(slices.Concat(a.Schedule...), service.AwaitsLine)
}

// shifts reach other records of a batch, and other parts of the usual interval of commits.
var shifts = []clock.Duration{370 * clock.Millisecond, 1650 * clock.Millisecond, 3100 * clock.Millisecond}

// shifted returns the attempt of a situation with later faults.
func (a Attempt) shifted(by clock.Duration) Attempt {
	x := *a.Situation
	x.Round = x.Round.Shifted(by)
	a.Situation, a.Schedule = &x, service.Schedule{x.Faults()}
	return a
}
