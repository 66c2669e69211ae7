package world

import (
	"cmp"
	"fmt"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/sim/linux"
	"trial/sim/service/blame"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/checker"
	"trial/try/internal/ruling"
)

// Observe returns what all checkers need to know about the run so far. sent returns every attempt to send a record.
func (w *World) Observe(sent func() promise.Records) checker.Run {
	r := checker.Run{Spec: w.Spec, Now: w.Now(), Begins: w.begins, Faults: w.outcome.Faults, LastRoundWith: w.lastRoundWith, Log: w.faultLog,
		Working: cmp.Or(w.begins...), Exits: w.ends(func(linux.Exit) bool { return true }), Name: spec.Name, Witness: w.Witness,
		OnTrial: w.OnTrial(), WaitLimit: w.WaitLimit(), NoDeadline: w.NoDeadline, Activity: w.activity, Surroundings: promise.Check{Sent: sent}}
	w.inform(&r.Surroundings)
	r.Tested = xslices.Map(xslices.Filter(w.Machines, func(m *linux.Machine) bool { return !m.Service.Dependency }), (*linux.Machine).Name)
	r.CommitLine = func(machine string, by time.Duration) string {
		return blame.LastCommit(w.Programs.CodeEvents(), machine, by)
	}
	return r
}

// Accept adds a ruling to the outcome. Its failure or its error ends the run, unless that is over.
func (w *World) Accept(v ruling.Ruling) {
	f := v.Failure
	if w.Over() {
		if !v.Failed() {
			w.outcome.Add(ruling.Ruling{Notes: v.Notes})
		}
		return
	}
	v.Failure = nil
	w.outcome.Add(v)
	switch {
	case f == nil || w.Over():
	case f.Kind == promise.WrongResult && w.Tolerates != nil && w.Tolerates(f):
	case f.Traced() || f.Kind == promise.Unmatched && f.Promise != "":
		w.failWithStory(*f)
	default:
		own := *f
		own.Round = cmp.Or(f.Round, w.Round())
		w.fail(own)
	}
}

// Abort ends the run without a verdict if err is not nil. The first error counts. A program that is missing before the
// faults is an error of the set-up.
func (w *World) Abort(err error) {
	if w.isOfSetUp(err) {
		err = input.Errorf("%s", w.Spec.Hide(err.Error()))
	}
	w.outcome.Err = cmp.Or(w.outcome.Err, err)
}

func (w *World) isOfSetUp(err error) bool {
	return err != nil && w.Round() == 0 && linux.LacksProgram(err)
}

// AbortIfLacking ends the run if a command of the user has failed on a machine before the faults, because a program is missing.
func (w *World) AbortIfLacking(m *linux.Machine, command string, err error) {
	if w.isOfSetUp(err) && !w.Over() {
		w.Abort(fmt.Errorf("%s cannot run %s: %w", m.Name(), command, err))
	}
}

// Outcome returns a copy of the outcome so far.
func (w *World) Outcome() Outcome { return w.outcome }

// Restore replaces the outcome with an earlier copy.
func (w *World) Restore(o Outcome) { w.outcome = o }

func (w *World) note(n verdict.Note) { w.outcome.Notes = xslices.AppendNew(w.outcome.Notes, n) }

// failWithStory ends the run with the failure of a promise. An effect that a jump of the clocks may have delayed gives no verdict.
func (w *World) failWithStory(f ruling.Failure) {
	if err := w.Programs.CatchingUp(); err != nil && f.Missing() {
		w.Abort(fmt.Errorf("outputs are missing, but Trial cannot tell whether the service is at fault: %w", err))
		return
	}
	w.Witness.TellWait(&f.Failure, "--within")
	f.Round = w.Round()
	if f.Record.Topic != "" {
		f.Round = w.Observe(nil).RoundAt(f.Record.At)
	}
	f.InCode = w.blameStory(&f.Failure, !w.Waiting.Hasty() && !w.outcome.Unconfirmed)
	f.Excerpt, f.Causes = w.excerptOf(&f.Failure), w.Injector.Causes(f.Suspects())
	if loss := f.FirstLoss(); loss.NeedsRerun() {
		f.Interrupting = w.Injector.Causes(promise.Faults{*loss.Kill})
	}
	w.fail(f)
	w.noteLostFiles()
}

// fail completes a failure with what the machines show, and ends the run with it, unless that is over.
func (w *World) fail(f ruling.Failure) {
	if w.Over() {
		return
	}
	for _, m := range w.Machines {
		if err := m.Lack(); w.isOfSetUp(err) && !w.Programs.IsOptional(m.Service) {
			w.Abort(err)
			return
		}
	}
	f.At = w.Now()
	if m := w.Machine(f.Replica); m != nil {
		f.Service = m.Service.Name
	} else { // such as the producer of the load
		f.Service, f.Replica = "", ""
	}
	f.Add(w.platformEvents(&f)...)
	f.Doubts = append(f.Doubts, w.framingDoubts()...)
	if !f.Traced() {
		f.InCode = w.blameStop(&f)
	}
	w.explainRestarts(&f)
	w.outcome.Failure = &f
}
