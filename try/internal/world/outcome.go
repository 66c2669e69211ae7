package world

import (
	"cmp"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

// Outcome is how the run of a world has ended.
type Outcome struct {
	Hash       uint64
	Virtual    time.Duration
	Jumps      bool // the clocks have jumped
	Rounds     int  // that have begun
	Passed     int  // rounds
	Faults     promise.Faults
	Exits      []exits.Exit
	FirstCrash string // the last line that a service printed before it first failed, or ""
	Overdue    []exits.Stop
	Skipped    []SkippedFault
	Seen       *service.Map // before the faults, and in a run that passes also during them

	ruling.Ruling        // of all checks so far
	Interrupted   bool   // it has ended early, and has not failed
	Where, Busy   string // of such a run; see Doing

	Output     []linux.Line
	BrokerLogs map[string]string // of the machines of another engine
	Limits     []linux.Note      // see linux.World.Notes
	Checks     map[string]int64  // evaluations by rule
	Files      []string          // of the host that programs have read
	Code       linux.Coverage
	Fixed      linux.FixedAddresses

	Uninstrumented []linux.Uninstrumented
}

// SumUp completes the outcome with the state of the programs and the faults.
func (w *World) SumUp() {
	w.rejectWrongLines()
	w.outcome.Code, w.outcome.Uninstrumented = w.Programs.Coverage(), w.Programs.Uninstrumented()
	w.outcome.Hash, w.outcome.Virtual, w.outcome.Files = w.Programs.Hash(), w.Now(), w.Programs.HostFiles()
	w.outcome.Jumps, w.outcome.Fixed = w.Jumped() > 0, w.Programs.Fixed
	w.outcome.Output, w.outcome.Limits, w.outcome.Skipped = w.Programs.Lines(), w.Programs.Notes(), w.SkippedFaults(!w.Over())
	if f := w.outcome.Failure; f != nil {
		f.Refusals = RefusalsBefore(f, w.Programs.Refusals())
		w.recognize(f)
		w.noteLogins()
	}
	w.noteOldClients()
	w.outcome.Exits = w.exits()
	if e := xslices.Find(w.Programs.Endings, func(e *exits.Exit) bool { return !e.Clean && len(e.LastWords) > 0 }); e != nil {
		w.outcome.FirstCrash = e.LastWords[len(e.LastWords)-1]
	}
	w.noteMemory()
}

// FailsLike reports whether another run has the same kind of failure as this one.
func (o *Outcome) FailsLike(other *Outcome) bool {
	return other.Failure != nil && other.Failure.Key() == o.Failure.Key() && (other.Failure.Known == nil) == (o.Failure.Known == nil)
}

// BlamedRound returns the round of a failed run that has most likely caused the failure, from 1; 0 for none.
func (o *Outcome) BlamedRound() int {
	if o.Failure == nil {
		return 0
	} else if causes := o.Failure.Causes; len(causes) > 0 {
		return causes[len(causes)-1].Round
	}
	return cmp.Or(o.Failure.Round, o.Rounds)
}
