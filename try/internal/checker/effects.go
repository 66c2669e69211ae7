package checker

import (
	"cmp"
	"fmt"
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/causes"
	"trial/sim/service/coverage"
	"trial/sim/service/promise"
	"trial/sim/service/sequence"
	"trial/sim/service/spec"
	"trial/try/internal/ruling"
)

// Flow has the records of a promise, and their effects.
type Flow struct {
	*spec.Promise
	sequence.Guarantee
	run     Run
	Acked   int             // records of its source, also those that do not meet its condition
	Refusal string          // the latest result of the load that was no success
	Known   map[string]bool // the ids of all records that were sent
	// instance is the one whose rows are checked, with the key each. Agreeing then lists the others that have an id exactly once.
	instance string
	Agreeing func(id string) []string
	// OfCluster says that the rows are those of a cluster.
	OfCluster bool
}

// Flow returns that of a promise. The records have their ids.
func (r Run) Flow(p *spec.Promise, instance string, records promise.Records, effects []promise.Effect) *Flow {
	f := &Flow{Promise: p, Guarantee: sequence.Guarantee{Run: r.Run, Base: r.Surroundings, Within: p.Within}, run: r, instance: instance}
	b := &f.Base
	b.Name, b.Title, b.Kind, b.Output, b.Untimed, b.Unknown = p.Target(), spec.Name(p.Kind), p.Kind, p.Topic, p.Rows != nil, true
	b.Records, b.Effects, b.HowToCount = records, effects, `select another id with "by"`
	b.HowToMatch = fmt.Sprintf(`The id of a record is its %s. Select another one with "by", and that of an effect with "as". `+
		"A number within a text does not count as an id, because it may be an amount", r.Spec.IDOf(p).Text)
	if p.HasOneEnd() {
		b.Kind, b.MayRepeat = promise.Once, true
	}
	if r.WaitLimit > 0 && (p.Kind != promise.Within || r.NoDeadline) {
		b.Late = fmt.Sprintf(" after a wait of %v", r.WaitLimit)
	}
	if instance != "" {
		b.Name += " of " + instance
	}
	if p.Topic == "" {
		b.Title += " (" + b.Name + ")"
	}
	return f
}

// Works requires that the promise has something to compare, and that some record has had an effect.
func (f *Flow) Works() ruling.Ruling {
	r := f.run
	switch {
	case f.Acked == 0 && f.From == spec.Requests && slices.ContainsFunc(r.Spec.Loads, func(l *spec.Load) bool { return l.Steps != nil }):
		return notWorking(ruling.NoInputAccepted, r.OnTrial, "the load has never succeeded. The last result: %s", f.Refusal)
	case f.Acked == 0 && f.From == spec.Requests:
		return notWorking(ruling.NoInputAccepted, r.OnTrial, "no request got a status of 2xx. The last result: %s", f.Refusal)
	case f.Acked == 0:
		return notWorking(ruling.NoInputAccepted, r.OnTrial, "topic %s has no acknowledged record, so %v checks nothing. %s", f.From, f.Promise, cmp.Or(f.Refusal, r.Activity(f.Promise)))
	case len(f.Base.Records) == 0: // later records may meet its condition
	case len(f.Base.Effects) == 0:
		return notWorking(ruling.NoSideEffects, r.OnTrial, "none of %d records from %s has reached %s. %s", f.Acked, f.From, f.Base.Name, r.Activity(f.Promise))
	case !slices.ContainsFunc(f.Base.Effects, func(x promise.Effect) bool { return f.Known[x.ID] }):
		b := f.Check()
		b.Broken()
		failure := &ruling.Failure{Failure: *b.Explain(r.Witness, nil), Worked: true}
		failure.Promise = "" // it could not be checked
		return ruling.Ruling{Failure: failure}
	}
	return ruling.Ruling{}
}

// Judge compares the records with their effects. If the promise holds, the ruling has the account of the current round.
func (f *Flow) Judge() (ruling.Ruling, sequence.Comparison) {
	c := f.Compare()
	if !c.Holds {
		return ruling.Ruling{Failure: f.failure(c.Failure())}, c
	}
	return ruling.Ruling{Account: []coverage.Round{f.account(c)}}, c
}

// failure adds to a violation what the rows of several instances show.
func (f *Flow) failure(found *promise.Failure) *ruling.Failure {
	x, stores := ruling.OfPromise(f.Promise, found), f.Base.Stores
	if f.instance != "" || f.OfCluster {
		x.Refine((*causes.Explanation).KeepOnlyStoreLoss)
	}
	if f.instance == "" {
		if x.Kind == promise.Repeated && len(stores) > 1 && len(f.Run.Witness.Tap.UseOf(stores[0]).Requests) == 0 {
			x.AddFact("", "these are the rows of all instances of %s together; %s", f.On, HowToCheckEach)
		}
		return x
	}
	x.Suspect = append(x.Suspect, f.instance)
	if others := f.Agreeing(x.Record.ID()); len(others) > 0 {
		x.Replica = f.instance
		x.AddFact(causes.FactDiverged, "%s differs from %s, whose rows have this id once", f.instance, phrase.List(others, "and"))
	}
	return x
}

// HowToCheckEach is the advice for rows that may be the replicas of a cluster.
const HowToCheckEach = "if they are replicas of the same data, add each: true to check every instance separately"

// Tolerated is sequence.Guarantee.Tolerate for the failures of a trial.
func (f *Flow) Tolerated(tolerates func(*ruling.Failure) bool) (ids []string) {
	return f.Tolerate(func(found *promise.Failure) bool { return tolerates(f.failure(found)) })
}

// account counts the records of the current round.
func (f *Flow) account(c sequence.Comparison) coverage.Round {
	r := f.run
	excused, _ := c.Excused()
	inRound := func(in promise.Record) bool { return r.RoundAt(in.At) == r.Round() }
	x := coverage.Comparison{
		Check: c.Check, Excused: excused, InRound: inRound,
		WithoutIDs: fmt.Sprintf(`the records of %q have no %s; select their ids with "by"`, f.Promise, r.Spec.IDOf(f.Promise).Text),
	}.Round()
	x.Promise, x.Number = f.Promise, r.Round()
	x.Records.Suspended = xslices.Count(f.Base.Records, inRound) - x.Records.Checked - x.Records.Unreadable
	if r.SuspendedUntil(f.Promise) > r.Now {
		x.Status, x.Why = coverage.Suspended, WhySuspended
	}
	return x
}
