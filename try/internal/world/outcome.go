package world

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"trial/checks"
	"trial/sim/cluster"
	"trial/sim/program"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/try/internal/verdict"
)

// Outcome is how the run of a world has ended.
type Outcome struct {
	Hash    uint64
	Virtual time.Duration
	Jumps   bool // the clocks have jumped
	Rounds  int  // that have begun
	Passed  int  // rounds
	Faults  promise.Faults
	Skipped []SkippedFault
	Seen    *service.Map // before the faults, and in a run that passes also during them

	verdict.Ruling        // of all checks so far
	Interrupted    bool   // it has ended early, and has not failed
	Where, Busy    string // of such a run; see Doing

	Output     []program.Line
	BrokerLogs []string         // of another engine
	Limits     []string         // see program.World.Notes
	Checks     map[string]int64 // evaluations by rule
	Shares     bool             // a program has been a member of a share group
	Files      []string         // of the host that programs have read
	Code       program.Coverage
	Fixed      program.FixedAddresses
}

// SumUp completes the outcome with the state of the programs and the faults.
func (w *World) SumUp() {
	w.checkLines()
	w.outcome.Code = w.Programs.Coverage()
	w.outcome.Hash, w.outcome.Virtual, w.outcome.Files, w.outcome.Shares = w.Programs.Hash(), w.Now(), w.Programs.HostFiles(), w.Witness.UsesShareGroups()
	w.outcome.Jumps, w.outcome.Fixed = w.Jumped() > 0, w.Programs.Fixed
	w.outcome.Output, w.outcome.Limits, w.outcome.Skipped = w.Programs.Lines(), w.Programs.Notes(), w.skippedFaults(!w.Over())
	if f := w.outcome.Failure; f != nil {
		f.Refusals = refusalsBefore(f, w.Programs.Refusals())
		w.noteOldClients()
		w.noteLogins()
	}
	w.noteMemory()
}

// CheckBrokers ends the cluster, and checks its rules. A violation replaces the failure of a promise, which it may have caused.
func (w *World) CheckBrokers() {
	w.Enter("the rules of the brokers are checked")
	res := &w.Recording.Result
	*res = w.Live.Finish()
	w.outcome.BrokerLogs, w.outcome.Notes = res.Logs, append(w.outcome.Notes, res.Notes...)
	if res.Plan.Engine != nil && res.Verdict == cluster.Stuck && w.outcome.Failure == nil { // the service has no verdict then
		w.outcome.Err = errors.New(res.Note)
	}
	w.outcome.Checks = map[string]int64{}
	for _, e := range res.Evaluations {
		if e.Evaluated > 0 {
			w.outcome.Checks[e.Rule] = e.Evaluated
		}
	}
	if v := res.Violations; len(v) > 0 {
		text := fmt.Sprintf("rule %s: %s", checks.RuleTitle(v[0].Rule), v[0].Reason)
		broken := promise.Failure{Kind: promise.BrokenRule, Promise: "rule " + v[0].Rule, Subject: v[0].Rule, Headline: text}
		w.outcome.Failure = &verdict.Failure{Failure: broken, At: time.Duration(v[0].At), Round: w.outcome.Rounds}
	}
}

// FailsLike reports whether another run has the same kind of failure as this one.
func (o *Outcome) FailsLike(other *Outcome) bool {
	return other.Failure != nil && other.Failure.Key() == o.Failure.Key()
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
