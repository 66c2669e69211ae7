package search

import (
	"time"

	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/promise"
	"trial/sim/verdict"
)

// Result is that of one run.
type Result int

// The results. The zero value counts for no work.
const (
	Interrupted Result = iota
	Pass
	Skipped // a test has skipped the run
	Fail    // a promise is broken
	Stuck   // the run says nothing about the promises
	Fatal   // neither would a further run
)

// Outcome has the result of one run, and the observations that the search needs.
type Outcome struct {
	Attempt
	Result Result
	// Run has the details for the report. It belongs to the executor.
	Run     any
	Rounds  int           // with faults, that have begun
	Faults  string        // as Executor.Parse reads them
	Virtual time.Duration // its cost for shrinking
	Met     Met
	Observed

	// Unconfirmed says that a wait has ended early. In an interrupted run it says that a failure is neither confirmed nor refuted.
	Unconfirmed bool
	Inexact     bool // a spare has failed

	// Only a run that has passed has these.
	Seen      *service.Map
	Unchecked string // why it has checked no promise, or ""
	Misplaced bool

	Failure
	Judgment
}

// Observed is what a run collects for the search, in a Go test and in simrun try. A child process or a cache passes it on as it is.
type Observed struct {
	Killed       []string // the services that a kill has met at a step
	DependsOnTCP bool     // service.ShortTCPTimeouts may change the run

	// Only a run that has passed has these.
	Missed     string // why its situation has not occurred, or ""
	AsPlanned  bool   // all faults of its last round have happened
	Exits      []exits.Exit
	Overdue    []exits.Stop
	Standstill service.Standstill
	Windows    service.Windows
	Warnings   []exits.Warning // about its outputs
	Handover   Handover
	// Blind is the chance that a loss during its service.Watch would have been overwritten before any client read it.
	Blind float64
}

// Failure describes a failed run.
type Failure struct {
	Key string // equal for runs with the same symptom
	// Code is that of the proven cause, or "".
	Code promise.Code
	// Mistake lacks the parts that follow from the attempt; see Plan.Entry. Further has those of later checks in the run.
	Mistake baseline.Entry
	Further []baseline.Entry
	// Round is that in which its record was sent, and Blamed that of its likely cause. Both count from 1.
	Round, Blamed int
	Suspects      []service.Place
	Interruption  []service.Place // of Loss.Kill, if a rerun without it may show the cause
	Loss          promise.FirstLoss
	InRemainder   bool // it has come after the rounds, so it needs the whole load
	MayHideOthers bool // a survey can go on after it
	// Unavoidable says that each failure of the run is inside the range of a weakness of Kafka that no design avoids, and that the
	// faults which the executor adds to the attempt, such as those of a test function, don't reach it alone.
	Unavoidable bool
}

// Judgment is what the search adds to an outcome.
type Judgment struct {
	Excused     bool // it was required until it failed
	EndAccepted bool // its failure is an accepted mistake
	Recurs      bool // an earlier trial has shrunk its failure
	Minor       bool // it has passed or is only a note, and a report only counts it
	Notes       []verdict.Note

	// These are set by Shrink. ShrunkFrom is nil if no fault could be removed.
	ShrunkFrom *Outcome
	ShrinkRuns int

	survey      *Outcome
	unrepeated  bool // it has passed, although its survey has had a wrong record after the whole wait
	escalated   bool // it was advisory until it lost an ordinary record
	mayHaveLost bool // it was interrupted while it repeated such a loss
}

// Failed reports whether the run has ended at a failure or an error.
func (o *Outcome) Failed() bool { return o.Result >= Fail }

// Begun returns the rounds that have begun.
func (o *Outcome) Begun() service.Schedule { return o.Schedule[:min(o.Rounds, len(o.Schedule))] }

func (o *Outcome) failsUnderFaults() bool { return o.Result == Fail && o.Rounds > 0 }

// isOpen reports whether a failure is neither confirmed nor refuted.
func (o *Outcome) isOpen() bool { return o.Result == Interrupted && o.Unconfirmed || o.unrepeated }

// Probe returns an attempt that only tells whether a failure occurs with other faults.
func (o *Outcome) Probe(p Purpose, schedule service.Schedule) Attempt {
	a := o.with(p, schedule)
	if a.Length == WholeLoad && !o.InRemainder {
		a.Length = OnlyRounds
	}
	return a
}
