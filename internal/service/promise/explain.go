package promise

import (
	"cmp"
	"slices"
	"time"

	"trial/internal/phrase"
	"trial/internal/xslices"
)

// Explain returns the failure that Broken has found, with the story of its record. It prefers a record for which Kafka is not to blame.
func (b *Check) Explain(w *Witness, faults Faults) *Failure {
	weakness := b.blameKafka(w)
	f := b.explain(b.newStory(w, faults))
	f.Weakness = weakness
	return f
}

func (b *Check) explain(s *recordStory) *Failure {
	s.records = b.Records
	blank := *s
	if b.symptom == Unmatched {
		r := b.Records[0]
		s.fact(factSampleEffect, "an effect: %q", b.Effects[0].ID)
		s.fact(factSampleRecord, "a record:  %q of %v", r.ID(), r)
	} else if b.record.Topic != "" {
		b.tell(s)
	}
	f := s.closer(s.failure(), blank, nil)
	if b.symptom == Lost || b.symptom == Repeated {
		f.Headline = s.countHeadline(f)
	}
	if b.repeatsLookAlike() {
		f.Facts = append(f.Facts, f.remark(FactOutputsCounted, lookAlike))
		if f.Code == whyTwicePerDelivery { // that is what Trial can't tell
			f.WithdrawCause()
		}
	}
	if n := s.w.Tap.Undecoded(); n > 0 {
		f.Facts = append(f.Facts, f.remark(factUndecoded, "%s of clients could not be decoded, so records may be missing here", phrase.Count(n, "frame")))
	}
	return f
}

func (b *Check) newStory(w *Witness, faults Faults) *recordStory {
	return &recordStory{w: w, losses: w.stage.AllowedLosses(), now: time.Duration(w.stage.Now()), running: w.stage.Up, faults: faults, all: b.Sent(), check: b}
}

func (b *Check) tell(s *recordStory) {
	b.Effects = attribute(b.Effects, s.all)
	for i, x := range b.at {
		b.at[i] = b.Effects[slices.IndexFunc(b.Effects, func(y Effect) bool { return y.n == x.n && y.ID == x.ID })]
	}
	byTime := func(x, y Effect) int { return cmp.Compare(x.At, y.At) }
	if b.before == nil { // a reader gets the outputs of several partitions in any order
		slices.SortStableFunc(b.at, byTime)
	}
	switch s.effects = b.Effects; {
	case len(b.at) == 1:
		s.dirty(b)
	case b.before != nil:
		s.misplaced(b)
	case b.lacksPart():
		s.partlyLost(b.record)
	case len(b.at) == 0:
		s.lost(b.record)
	default:
		s.repeated(b)
	}
	s.surroundings()
}

// failure returns that of the check, with all that was told.
func (s *recordStory) failure() *Failure {
	b, trail := s.check, s.completeTrail()
	f := &Failure{Kind: b.symptom, Promise: b.Title, Record: b.record, Headline: b.headline, Advice: s.should,
		Affected: b.affected, Checked: b.checked,
		check: b, group: s.group, work: s.work, trail: trail, steps: s.w.compounds.steps}
	f.Observed = s.signs()
	s.conclude(f)
	events := s.story().Events
	for _, minor := range []reason{s.redelivery, s.jump} {
		if minor.code != f.Code && s.proof(minor.code, events) != nil {
			s.fact(minor.code, "%s", minor.text)
		}
	}
	if r := trail.Release; r != nil { // a process that commits during its shutdown has chosen not to retry
		f.mayBlameCode = (!s.isCutShort() || time.Duration(s.interruption.At) < r.At) && s.proof(whyErrorThenCommit, events) != nil
	}
	if f.MixesGroups = s.mixed != nil; f.MixesGroups {
		s.doubt(doubtGroup, "which of the groups %s does the work, so these events may belong to either", phrase.List(s.mixed, "and"))
		f.WithdrawCause()
	}
	if b.lacksPart() && b.Untimed {
		f.Loss = ""
		f.WithdrawCause()
	}
	f.Story = s.story()
	s.verify(f)
	if s.onlySymptom && f.Code != "" { // it says where the work has stopped, and not why
		f.Facts = append(f.Facts, f.remark(f.Code, "%s", f.Reason))
		f.WithdrawCause()
	}
	f.trim()
	if only := xslices.Filter(s.faults, Fault.isPlanned); len(only) == 1 && time.Duration(only[0].At) <= cmp.Or(f.WrongEvent().At, forever) {
		f.TellNeeded(only)
	}
	f.Replica = cmp.Or(f.Advice.machine, f.WrongEvent().machine, f.work.machine, f.trail.Machine)
	f.Service = ServiceOf(f.Replica)
	return f
}

// failureOf returns a failure of a machine that concerns no record.
func (s *recordStory) failureOf(machine string, kind Symptom, promise, headline string) *Failure {
	f := &Failure{Kind: kind, Promise: promise, Service: ServiceOf(machine), Replica: machine, Headline: promise + ": " + headline, Reason: s.why.text, Code: s.why.code, Story: s.story()}
	s.verify(f)
	f.trim()
	return f
}

// recently is how long before a record a fault may have begun that affects it.
const recently = 10 * time.Second

// unanswered explains why a request that a service has accepted has no effect.
func (s *recordStory) unanswered(r Record) {
	accepted, server, id := s.lines[0], r.sent.broker, s.check.record.ID()
	if !r.isTransaction() {
		s.work = work{server, r.sent.at, r.sent.answered + time.Second}
		s.trail.Machine, s.trail.From, s.trail.To = server, r.sent.at, r.sent.answered
	}
	lostByBrokers := s.written(r)
	if lostByBrokers {
		return
	}
	if server != "" {
		s.hitOrCrashed(server, r.sent.at, forever)
	}
	answer := func(x Record) (release, bool) { return release{x.sent.broker, x.sent.answered, x.sent.answered}, true }
	own, _ := answer(r)
	s.trail.Release = &Release{Via: ByResponse, Machine: server, At: own.at}
	if r.isTransaction() || doneBy(s.writes(r, id), own.at) {
		stored := s.stored(id)
		if !stored && !s.hasAct() {
			s.act(atRelease, server, accepted.At, accepted.Data, "%s", accepted.Text)
		}
		return
	}
	s.act(atRelease, server, accepted.At, accepted.Data, "%s", accepted.Text)
	if early, others := s.tooEarly(r, own, s.firstEnd(server, r.sent.at), answer); early {
		s.trail.Release.Early = true
		s.should, s.inFlight = evident(earlyRelease, server), others
	} else {
		s.doubtRelease(cmp.Or(server, "the service"), "response")
	}
}
