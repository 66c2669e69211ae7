package world

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"trial/checks"
	"trial/internal/xslices"
	"trial/sim/cluster"
	"trial/sim/program"
	"trial/sim/program/supervisor"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/try/internal/spec"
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

	Failure     *Failure
	Err         error  // the run could not be completed
	Unconfirmed bool   // a wait has ended early, because of HasteIfCommitted
	Interrupted bool   // it has ended early, and has not failed
	Where, Busy string // of such a run; see Doing

	Output     []program.Line
	BrokerLogs []string // of another engine
	Notes      []string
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
	w.Code = w.Programs.Coverage()
	w.Hash, w.Virtual, w.Files, w.Shares = w.Programs.Hash(), w.Now(), w.Programs.HostFiles(), w.Witness.UsesShareGroups()
	w.Jumps, w.Fixed = w.Jumped() > 0, w.Programs.Fixed
	w.Output, w.Limits, w.Skipped = w.Programs.Lines(), w.Programs.Notes(), w.skippedFaults(!w.Over())
	if f := w.Failure; f != nil {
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
	w.BrokerLogs, w.Notes = res.Logs, append(w.Notes, res.Notes...)
	if res.Plan.Engine != nil && res.Verdict == cluster.Stuck && w.Failure == nil { // the service has no verdict then
		w.Err = errors.New(res.Note)
	}
	w.Checks = map[string]int64{}
	for _, e := range res.Evaluations {
		if e.Evaluated > 0 {
			w.Checks[e.Rule] = e.Evaluated
		}
	}
	if v := res.Violations; len(v) > 0 {
		text := fmt.Sprintf("rule %s: %s", checks.RuleTitle(v[0].Rule), v[0].Reason)
		broken := promise.Failure{Kind: promise.BrokenRule, Promise: "rule " + v[0].Rule, Subject: v[0].Rule, Headline: text}
		w.Failure = &Failure{Failure: broken, At: time.Duration(v[0].At), Round: w.Rounds}
	}
}

// Failed reports whether the run has a failure or an error.
func (o *Outcome) Failed() bool { return o.Failure != nil || o.Err != nil }

// Failure is a broken promise, a violated rule, or a service that does not work.
type Failure struct {
	promise.Failure
	At      time.Duration
	Round   int      // in which the record was sent; 0 is before the faults
	Suspect []string // the machines whose output may tell more
	InCode  []Finding
	Excerpt Excerpt         // that belongs to the story
	Causes  []service.Place // the faults that its text names
	Worked  bool            // the service has had effects, although no promise could be checked
	// Refusals are calls that the simulation has refused. They may be the cause, so there is no verdict about the service.
	Refusals []supervisor.Refusal
}

// FailsLike reports whether another run has the same kind of failure as this one.
func (o *Outcome) FailsLike(other *Outcome) bool {
	return other.Failure != nil && other.Failure.Key() == o.Failure.Key()
}

// Excerpt is the output of a machine between two times.
type Excerpt struct {
	Machine  string
	From, To time.Duration
}

// WrongAct returns the time of what the story of a failure shows to be wrong.
func (f *Failure) WrongAct() (at time.Duration, ok bool) {
	e := f.WrongEvent()
	return e.At, e.Wrong
}

// Machines returns all machines: first the one that a failure blames, then the others that it names, and last the dependencies.
func (f *Failure) Machines(s *spec.Spec) (list []string) {
	worker, _, _ := f.Work()
	named := append([]string{f.Replica, worker, f.Excerpt.Machine}, f.Suspect...)
	for _, v := range s.Services {
		if !v.Single {
			named = append(named, v.Machines()...)
		}
	}
	all := s.MachineNames()
	for _, name := range append(named, all...) {
		if slices.Contains(all, name) {
			list = xslices.AppendNew(list, name)
		}
	}
	return list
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

// FailWith ends the run with the failure of a promise. An effect that a jump of the clocks may have delayed gives no verdict.
func (w *World) FailWith(p *spec.Promise, f *promise.Failure) {
	if err := w.Programs.CatchingUp(); err != nil && f.Missing() && !w.Over() {
		w.Err = fmt.Errorf("effects are missing, but there is no verdict about the service: %w", err)
		return
	}
	round := w.Rounds
	for ; f.Record.Topic != "" && round > 0 && w.Begins[round] > f.Record.At; round-- {
	}
	f.Promise = p.String()
	inCode := w.blameStory(f)
	w.Fail(Failure{Failure: *f, InCode: inCode, Round: round, Excerpt: w.excerptOf(f), Causes: w.Injector.Causes(f.Suspects())})
	w.noteLostFiles()
}

// FailReplica ends the run with a failure that concerns a machine, and no record.
func (w *World) FailReplica(f *promise.Failure) {
	w.Fail(Failure{Failure: *f, Round: w.Rounds, Suspect: []string{f.Replica}})
}
