package checker

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"trial/internal/phrase"
	"trial/internal/service"
	"trial/internal/service/coverage"
	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/service/rounds"
	"trial/internal/service/spec"
	"trial/internal/xslices"
	"trial/try/internal/ruling"
)

// Flow has the records of a promise, and their effects.
type Flow struct {
	*spec.Promise
	Acked   int             // records of its source, also those that do not meet its condition
	Refusal string          // the latest result of the load that was no success
	Records promise.Records // for which it must hold, with their ids
	Effects []promise.Effect
	// Known has the ids of all records that were sent, and Exempt those for which the promise need not hold.
	Known, Exempt map[string]bool
	// Resent has the unusual records of the load, among which are those that it has sent again.
	Resent promise.Records
	// While names a fault that still lasts, or is "".
	While string
	// Instance is the one whose rows are checked, with the key each. Agreeing then lists the others that have an id exactly once.
	Instance string
	Agreeing func(id string) []string
	// OfCluster says that the rows are those of a cluster.
	OfCluster bool

	// See promise.Check for these.
	Aborted            promise.Records
	IDs                func(promise.Record) []string
	CallsFor           func(id string) []promise.Call
	Stores             []string
	LastSeen           map[string]time.Duration
	Fanout             promise.Fanout
	Compared           promise.Compared
	Unguarded, Suspect bool
}

// Works requires that the promise has something to compare, and that some record has had an effect.
func Works(r Run, f Flow) ruling.Ruling {
	switch {
	case f.Acked == 0 && f.From == spec.Requests && slices.ContainsFunc(r.Spec.Loads, func(l *spec.Load) bool { return l.Steps != nil }):
		return notWorking(ruling.NoInputAccepted, r.OnTrial, "the load has never succeeded. The last result: %s", f.Refusal)
	case f.Acked == 0 && f.From == spec.Requests:
		return notWorking(ruling.NoInputAccepted, r.OnTrial, "no request got a status of 2xx. The last result: %s", f.Refusal)
	case f.Acked == 0:
		return notWorking(ruling.NoInputAccepted, r.OnTrial, "topic %s has no acknowledged record, so %v checks nothing. %s", f.From, f.Promise, cmp.Or(f.Refusal, r.Activity(f.Promise)))
	case len(f.Records) == 0: // later records may meet its condition
	case len(f.Effects) == 0:
		return notWorking(ruling.NoSideEffects, r.OnTrial, "none of %d records from %s has reached %s. %s", f.Acked, f.From, f.Target(), r.Activity(f.Promise))
	case !slices.ContainsFunc(f.Effects, func(x promise.Effect) bool { return f.Known[x.ID] }):
		b := f.check(r)
		b.Broken()
		failure := &ruling.Failure{Failure: *b.Explain(r.Witness, nil), Worked: true}
		failure.Promise = "" // it could not be checked
		return ruling.Ruling{Failure: failure}
	}
	return ruling.Ruling{}
}

// Holds reports whether Effects would find no failure. It makes no story.
func Holds(r Run, f Flow) bool { return !f.check(r).Broken() }

// HasAmbiguousIDs reports whether promise.Check.AmbiguousIDs finds any.
func HasAmbiguousIDs(r Run, f Flow) bool { return len(f.check(r).AmbiguousIDs()) > 0 }

// Windows returns those of a promise that holds.
func Windows(r Run, f Flow, e promise.Exposure) service.Windows {
	b := f.check(r)
	broken := b.Broken()
	if broken {
		return service.Windows{}
	}
	return b.Windows(r.Witness, e)
}

// Duplicates returns the warnings about the avoidable duplicates of a promise that holds.
func Duplicates(r Run, f Flow, a rounds.Audit) []exits.Warning {
	b := f.check(r)
	broken := b.Broken()
	if broken {
		return nil
	}
	return a.Outputs(b, nil)
}

// Excuse has the records that a share group has archived because of faults, and a note about them.
type Excuse struct {
	Records promise.Records
	Note    string
}

// Effects compares the records with their effects. If the promise holds, the ruling has the account of the current round.
func Effects(r Run, f Flow) (ruling.Ruling, Excuse) {
	var e Excuse
	b := f.check(r)
	if len(b.Records) > 0 {
		broken := b.Broken()
		if broken {
			failure := ruling.OfPromise(f.Promise, b.Explain(r.Witness, r.Faults))
			f.tellInstances(r, failure)
			return ruling.Ruling{Failure: failure}, e
		}
		e.Records, e.Note = b.Excused()
	}
	return ruling.Ruling{Account: []coverage.Round{f.account(r, b, e.Records)}}, e
}

// tellInstances adjusts a failure whose rows come from several instances.
func (f Flow) tellInstances(r Run, x *ruling.Failure) {
	if f.Instance != "" || f.OfCluster {
		x.KeepOnlyStoreLoss()
	}
	if f.Instance == "" {
		if x.Kind == promise.Repeated && len(f.Stores) > 1 && len(r.Witness.Tap.UseOf(f.Stores[0]).Requests) == 0 {
			x.Facts = append(x.Facts, "these are the rows of all instances of "+f.On+" together; "+HowToCheckEach)
		}
		return
	}
	x.Suspect = append(x.Suspect, f.Instance)
	if others := f.Agreeing(x.Record.ID()); len(others) > 0 {
		x.Replica = f.Instance
		x.AddFact(promise.FactDiverged, "%s differs from %s, whose rows have this id once", f.Instance, phrase.List(others, "and"))
	}
}

// HowToCheckEach is the advice for rows that may be the replicas of a cluster.
const HowToCheckEach = "if they are replicas of the same data, add each: true to check every instance separately"

// Target names the outputs, and their instance if each one is checked.
func (f Flow) Target() string {
	if f.Instance != "" {
		return f.Promise.Target() + " of " + f.Instance
	}
	return f.Promise.Target()
}

// Tolerated returns the ids of the records whose failures are tolerated, up to the first other failure.
func Tolerated(r Run, f Flow, tolerates func(*ruling.Failure) bool) (ids []string) {
	exempt := map[string]bool{}
	maps.Copy(exempt, f.Exempt)
	f.Exempt = exempt
	for {
		v, _ := Effects(r, f)
		x := v.Failure
		if x == nil || x.Record.Topic == "" || exempt[x.Record.ID()] {
			return ids
		}
		isTolerated := tolerates(x)
		if !isTolerated {
			return ids
		}
		exempt[x.Record.ID()], ids = true, append(ids, x.Record.ID())
	}
}

// check returns the comparison, without the records for which the promise need not hold, and without their effects.
func (f Flow) check(r Run) *promise.Check {
	b := r.Surroundings
	b.Name, b.Title, b.Kind, b.Output, b.Untimed, b.Unknown = f.Target(), spec.Name(f.Kind), f.Kind, f.Topic, f.Rows != nil, true
	b.IDs, b.Calls, b.Stores, b.LastSeen = f.IDs, f.CallsFor, f.Stores, f.LastSeen
	b.Aborted, b.Fanout, b.Compared, b.Unguarded, b.Suspect = f.Aborted, f.Fanout, f.Compared, f.Unguarded, f.Suspect
	b.HowToMatch = fmt.Sprintf(`The id of a record is its %s. Select another one with "by", and that of an effect with "as". `+
		"A number within a text does not count as an id, because it may be an amount", r.Spec.IDOf(f.Promise).Text)
	b.HowToCount = `select another id with "by"`
	b.Records = xslices.Filter(f.Records, func(x promise.Record) bool { return !f.Exempt[x.ID()] })
	b.Effects = xslices.Filter(f.Effects, func(x promise.Effect) bool { return !f.Exempt[x.ID] })
	r.Witness.Excuse(&b, r.Faults)
	r.Witness.AllowResent(&b, b.Machines, f.Resent)
	if f.Kind == promise.Within && r.NoDeadline {
		b.Kind = promise.AtLeastOnce
	}
	if f.HasOneEnd() {
		b.Kind, b.MayRepeat = promise.Once, true
	}
	if f.While != "" {
		b.Late = f.While
	} else if f.Kind == promise.Within && !r.NoDeadline {
		b.Late = fmt.Sprintf(" %v after the faults", f.Within)
	} else if r.WaitLimit > 0 {
		b.Late = fmt.Sprintf(" after a wait of %v", r.WaitLimit)
	}
	if f.Topic == "" {
		b.Title += " (" + f.Target() + ")"
	}
	return &b
}

// account counts the records of the current round.
func (f Flow) account(r Run, b *promise.Check, excused promise.Records) coverage.Round {
	inRound := func(in promise.Record) bool { return r.RoundAt(in.At) == r.Round() }
	x := coverage.Comparison{
		Check: b, Excused: excused, InRound: inRound,
		WithoutIDs: fmt.Sprintf(`the records of %q have no %s; select their ids with "by"`, f.Promise, r.Spec.IDOf(f.Promise).Text),
	}.Round()
	x.Promise, x.Number = f.Promise, r.Round()
	x.Records.Suspended = xslices.Count(f.Records, inRound) - x.Records.Checked - x.Records.Unreadable
	if r.SuspendedUntil(f.Promise) > r.Now {
		x.Status, x.Why = coverage.Suspended, WhySuspended
	}
	return x
}
