package promise

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/internal/text/phrase"
	"trial/sim/service/causes"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/text"
)

// Explain returns the failure that Broken has found, with the story of its record. It prefers a record for which Kafka is not to blame.
func (b *Check) Explain(w *Witness, faults Faults) *Failure {
	weakness := b.blameKafka(w)
	f := b.ExplainIn(b.Ledger(w, faults))
	f.Weakness = weakness
	return f
}

// Ledger returns the run as the check sees it now.
func (b *Check) Ledger(w *Witness, faults Faults) *ledger.Ledger {
	l := w.ledger(b.Sources)
	l.Faults, l.Inputs, l.Sends, l.IsEarlier, l.Partial = faults, b.Records, b.Sent(), b.isEarlier, b.lacksPart()
	l.Effects = ledger.Attribute(b.Effects, l.Sends)
	return l
}

// ExplainIn is Explain for a given ledger, without looking for Kafka's weaknesses.
func (b *Check) ExplainIn(l *ledger.Ledger) *Failure {
	f, r := b.failure(l), b.record
	for i, x := range b.at {
		b.at[i] = l.Effects[slices.IndexFunc(l.Effects, func(y Effect) bool { return y.Index == x.Index && y.ID == x.ID })]
	}
	switch {
	case b.symptom == Unmatched:
		f.AddFact(causes.FactSampleEffect, "an effect: %q", b.Effects[0].ID)
		f.AddFact(causes.FactSampleRecord, "a record:  %q of %v", b.Records[0].ID(), b.Records[0])
	case b.symptom == Uncommitted:
		got := l.DeliveryFor(r, b.at[0])
		f.complete(identity.OfUncommitted(l, r, got), causes.OfUncommitted(l, r, got, b.at[0]))
	case b.symptom == Reordered:
		x := l.TraceReordering([2]Record{r, *b.before}, [2]Effect(b.at))
		f.complete(identity.OfReordering(x), causes.OfReordering(x))
	case b.symptom == Repeated:
		slices.SortStableFunc(b.at, func(x, y Effect) int { return cmp.Compare(x.At, y.At) }) // a reader gets several partitions in any order
		isResent := b.resent[r.ID()] > 0
		x := l.TraceDuplicate(r, b.at, isResent)
		f.group, f.work = x.Group, cmp.Or(x.Redelivery, &ledger.Redelivery{}).Origin().Work
		f.complete(identity.OfDuplicate(x), causes.OfDuplicate(x, isResent))
		f.Headline = b.countHeadline(f, nil)
	case b.symptom == Lost:
		x := l.TraceLoss(r, nil)
		b.explainLoss(f, x)
		f.Headline = b.countHeadline(f, causes.Waiting(x, f.Loss, b.violating))
	}
	if b.repeatsLookAlike() {
		if f.AddFact(causes.FactOutputsCounted, lookAlike); f.Code == causes.TwicePerDelivery { // that is what Trial can't tell
			f.Refine((*causes.Explanation).Withdraw)
		}
	}
	if n := l.Tap.Undecoded(); n > 0 {
		f.AddFact(causes.FactUndecoded, "%s of clients could not be decoded, so records may be missing here", phrase.Count(n, "frame"))
	}
	return f
}

func (b *Check) failure(l *ledger.Ledger) *Failure {
	return &Failure{Kind: b.symptom, Promise: b.Title, Record: b.record, Headline: b.headline, Affected: b.affected, Checked: b.checked, check: b, run: l}
}

func (b *Check) explainLoss(f *Failure, x *ledger.Loss) {
	var partial *causes.Partial
	if t := b.tallies[x.ID]; x.Partial {
		partial = &causes.Partial{Has: len(t.groups), Needs: t.need, Last: ledger.Attribute(t.groups[len(t.groups)-1][:1], x.Sends)[0]}
		f.AddFact(causes.FactOutputsCounted, "%s", b.describeMissing(x.ID))
	}
	f.group, f.work = x.Group, x.Work
	f.complete(identity.OfLoss(x), causes.OfLoss(x, partial))
}

// ExplainResult returns the failure for a wrong result, with what has happened to the records and statements that concern it. what
// says what is wrong, in one or more lines. words are those of the result. missing says that it does not exist. Records must be those
// of the load.
func (b *Check) ExplainResult(w *Witness, faults Faults, what string, words []string, missing bool) *Failure {
	return b.ExplainResultIn(b.Ledger(w, faults), what, words, missing)
}

// ExplainResultIn is ExplainResult for a given ledger.
func (b *Check) ExplainResultIn(l *ledger.Ledger, what string, words []string, missing bool) *Failure {
	if b.RowKey != nil { // the row is not lost, but has other values
		words = b.RowKey
	}
	x := l.TraceResult(b.Difference, words, missing && b.RowKey == nil)
	b.symptom, b.record = WrongResult, x.Record
	f := b.failure(x.Ledger)
	f.Headline, f.Intro = Lines(b.Title + ": " + what)
	f.fallsShort = missing || b.Excess != nil && b.Excess.Sign() < 0
	if x.Loss != nil {
		b.explainLoss(f, x.Loss)
	} else {
		f.work = x.Work
		f.complete(identity.OfResult(x), causes.OfResult(x))
	}
	return f
}

// complete gives a failure of a check its identity and its explanation.
func (f *Failure) complete(id identity.Identity, why *causes.Explanation) {
	f.id, f.Observed, f.Replica, f.Service = id, id.Signs, id.Machine, ServiceOf(id.Machine)
	if f.tell(why); ServiceOf(why.Blamed) == f.Service {
		f.Replica = why.Blamed
	}
	if isEarly := id.Trail.Release != nil && id.Trail.Release.Early; isEarly {
		f.Advice.Cause = identity.EarlyRelease
	} else if f.Advice.Cause == identity.EarlyRelease {
		f.Advice.Cause = ""
	}
	if only := f.run.Faults.Planned(); len(only) == 1 && only[0].Time() <= cmp.Or(f.WrongEvent().At, ledger.Forever) {
		f.TellNeeded(only)
	}
}

// failureOf returns a failure of a machine that concerns no record.
func failureOf(machine string, kind Symptom, promise, headline string, why *causes.Explanation) *Failure {
	f := &Failure{Kind: kind, Promise: promise, Service: ServiceOf(machine), Replica: machine, Headline: promise + ": " + headline}
	f.tell(why)
	return f
}

// tell words an explanation.
func (f *Failure) tell(why *causes.Explanation) {
	f.why, f.Advice.Cause = *why, identity.Cause(why.Bug)
	f.Tell(why)
	f.Refine(func(*causes.Explanation) {})
}

// Refine changes the explanation, and words its cause and advice again.
func (f *Failure) Refine(change func(*causes.Explanation)) {
	change(&f.why)
	if f.Reason = text.Sentence(f.why.Cause); f.Reason == "" {
		f.why.Cause = causes.Claim{}
	}
	f.Code, f.Loss, f.Advice.Text = f.why.Cause.Code, f.why.Loss, text.Sentence(f.why.Fix)
	f.Revise(&f.why)
}

// TellSilence adds what the traffic shows of an instance that has left its group.
func (f *Failure) TellSilence(tap *wiretap.Tap, now time.Duration) {
	f.tell(causes.OfSilence(&ledger.Ledger{History: &ledger.History{Tap: tap}, Now: now}, f.Replica))
}

// TellNeeded adds the faults that a failure needs to its story, unless it has them or has no events.
func (f *Failure) TellNeeded(needed Faults) {
	var steps FaultSteps
	if f.run != nil {
		steps = f.run.Steps
	}
	for _, x := range needed.Planned() {
		f.AddNeeded(x, steps)
	}
}

// MostNeeded is the number of faults that a timeline shows even if shrinking has not proved that the failure needs them.
const MostNeeded = 6

// FaultEvent returns the event that shows a fault.
func FaultEvent(f Fault) Event {
	e := f.As(ledger.FaultInjected, "")
	return Event{At: e.At, Data: e.Data, Text: text.FaultLabel + text.Fault(f)}
}

// RepeatedError returns a sentence about the error that one of some machines has got most often from brokers since a time; "" if
// none has come again and again.
func (w *Witness) RepeatedError(machines []string, since time.Duration) string {
	if e := causes.RepeatedError(w.Tap, machines, since); e != nil {
		return text.Line(e)
	}
	return ""
}
