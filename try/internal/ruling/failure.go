package ruling

import (
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux/supervisor"
	"trial/sim/report/timeline"
	"trial/sim/service"
	"trial/sim/service/blame"
	"trial/sim/service/coverage"
	"trial/sim/service/known"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

// Failure is a broken promise, a violated rule, or a service that does not work.
type Failure struct {
	promise.Failure
	At      time.Duration
	Round   int      // in which the record was sent; 0 is before the faults
	Suspect []string // the machines whose output may tell more
	InCode  []Finding
	Excerpt Excerpt         // that belongs to the story
	Causes  []service.Place // the faults that its text names
	// Interrupting has the place of FirstLoss.Kill, if a rerun without it may show the cause.
	Interrupting []service.Place
	Worked       bool // the service has had effects, although no promise could be checked
	// Operations are those of Events, for the timeline of a history that is not linearizable.
	Operations []timeline.Operation
	// Refusals are calls that the simulation has refused. They may be the cause, so there is no verdict about the service.
	Refusals []supervisor.Refusal
	// Known, unless it is nil, is a cause in a library, in Kafka or in Trial.
	Known *known.Problem
}

// Finding is a fact about the code of a failure, with what a report needs after the run.
type Finding struct {
	blame.Finding
	Service   string
	Files     []string          // that the service has loaded
	Unreached map[string][]int  // the lines of these files that have not run
	Sources   map[string][]byte // of its places, as the machine has them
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

// The codes of a service that does not work. JSON has their values, so they must not change.
const (
	NotReady         promise.Code = "not-ready"
	DependencyFailed promise.Code = "dependency-failed" // it is unhealthy, or has exited for good
	NotRestarted     promise.Code = "not-restarted"     // a job has failed, or a restart policy allows no further start
	ExitsAtStart     promise.Code = "exits-at-each-start"
	RestartFails     promise.Code = "restart-fails" // after a fault
	CommandTimeout   promise.Code = "load-command-timeout"
	CommandSilent    promise.Code = "load-command-sent-nothing"
	CommandFailed    promise.Code = "load-command-fails"
	CommandNoIDs     promise.Code = "load-command-printed-no-id"
	NoInputAccepted  promise.Code = "no-input-accepted"
	NoSideEffects    promise.Code = "no-side-effects"
	RowsFailed       promise.Code = "rows-command-failed"
	NoOperations     promise.Code = "no-operations" // for linearizable to check
	NoResult         promise.Code = "no-result"     // for same-result to compare
)

// NotWorking returns the failure of a service that does not get so far that a promise can be checked.
func NotWorking(code promise.Code, suspect []string, format string, args ...any) *Failure {
	f := promise.Failure{Kind: promise.NotWorking, Subject: format}
	f.Code = code
	f.Headline, f.Intro = promise.Lines(fmt.Sprintf(format, args...))
	return &Failure{Failure: f, Suspect: suspect}
}

// OfPromise returns the failure of a promise about effects or results.
func OfPromise(p *spec.Promise, f *promise.Failure) *Failure {
	own := &Failure{Failure: *f}
	own.Promise = p.String()
	return own
}

// OfReplica returns a failure that concerns a machine, and no record.
func OfReplica(f *promise.Failure) *Failure {
	return &Failure{Failure: *f, Suspect: []string{f.Replica}}
}

// ExplainBy gives a failure a cause that is no mistake in the code of the service.
func (f *Failure) ExplainBy(p *known.Problem) {
	f.Known, f.InCode = p, nil
	coverage.Explain(&f.Failure, p)
}

// Recognize explains a failure by a known problem, if one of the running replicas shows any.
func (f *Failure) Recognize(w *promise.Witness, replicas []known.Replica) {
	if p := coverage.Recognize(&f.Failure, w, f.At, replicas); p != nil {
		f.ExplainBy(p)
	} else {
		coverage.NameBug(&f.Failure, w.Tap, f.At, replicas)
	}
}

// Breaks implements the Failure of sim/service/coverage.
func (f *Failure) Breaks() (promise string, round int) { return f.Promise, f.Round }

// OfSimulation reports whether the simulation has failed or has refused a call, so that there is no verdict about the service.
func (f *Failure) OfSimulation() bool {
	return len(f.Refusals) > 0 || f.Kind == promise.BrokenRule && f.Known != nil
}
