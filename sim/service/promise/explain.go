package promise

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"trial/clock"
	"trial/internal/phrase"
	"trial/internal/xslices"
	"trial/sim/report/explain"
)

// Explain adds to the text of a broken promise what happened to the record.
func (b *Check) Explain(w *Witness, faults Faults) {
	if b.Key == noMatch {
		r := b.Records[0]
		b.Text = fmt.Sprintf("%s: no effect has the id of a record. %s\n  an effect: %q\n  a record:  %q of %v", b.Title, b.HowToMatch, b.Effects[0].ID, r.ID(), r)
	} else if b.record.Topic != "" {
		s := b.newStory(w, faults)
		s.records = b.Records
		b.tell(s)
	}
	if n := w.Tap.Undecoded(); n > 0 {
		b.Text += fmt.Sprintf("\n  %s of clients could not be decoded, so records may be missing here", phrase.Count(n, "frame"))
	}
}

func (b *Check) newStory(w *Witness, faults Faults) *recordStory {
	return &recordStory{w: w, losses: w.stage.AllowedLosses(), now: time.Duration(w.stage.Now()), running: w.stage.Up, faults: faults, all: b.Sent(), check: b}
}

// Steps returns the story after Explain.
func (b *Check) Steps() (steps []explain.Step) {
	for _, l := range b.lines {
		steps = append(steps, explain.Step{At: clock.Instant(l.at), Text: l.text, Wrong: l.wrong})
	}
	return steps
}

// Suspects returns the faults of the story after Explain, in order. Shrinking tries them first.
func (b *Check) Suspects() (faults Faults) {
	for _, l := range b.lines {
		if l.fault {
			faults = xslices.AppendNew(faults, l.cause)
		}
	}
	return faults
}

func (b *Check) tell(s *recordStory) {
	b.Effects = attribute(b.Effects, s.all)
	for i, x := range b.at {
		b.at[i] = b.Effects[slices.IndexFunc(b.Effects, func(y Effect) bool { return y.n == x.n && y.ID == x.ID })]
	}
	switch s.effects = b.Effects; {
	case len(b.at) == 1:
		s.dirty(b)
	case b.before != nil:
		s.misplaced(b)
	case len(b.at) == 0:
		s.lost(b.record)
	default:
		s.repeated(b)
	}
	b.conclude(s)
}

func (b *Check) conclude(s *recordStory) {
	s.surroundings()
	b.write(s)
}

func (b *Check) write(s *recordStory) {
	b.Text += s.String()
	b.lines, b.group, b.should, b.work = s.lines, s.group, s.should, s.work
	b.trail = s.completeTrail()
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
		s.hit(server, r.sent.at, forever)
		s.crashed(server, r.sent.at, forever)
	}
	answer := func(x Record) (release, bool) { return release{x.sent.broker, x.sent.answered, x.sent.answered}, true }
	own, _ := answer(r)
	s.trail.Release = &Release{Via: ByResponse, Machine: server, At: own.at}
	if r.isTransaction() || doneBy(s.writes(r, id), own.at) {
		stored := s.stored(id)
		if !stored && !s.hasAct() {
			s.act(accepted.at, "%s", accepted.text)
		}
		return
	}
	s.act(accepted.at, "%s", accepted.text)
	if early, others := s.tooEarly(r, own, s.firstEnd(server, r.sent.at), answer); early {
		s.trail.Release.Early = true
		s.should = advise("%s should have answered only when its work was durable%s", server, habit(others, "response"))
	} else {
		s.doubtRelease(cmp.Or(server, "the service"), "response")
	}
}
