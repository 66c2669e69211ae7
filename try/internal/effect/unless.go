package effect

import (
	"fmt"
	"slices"
	"time"

	"trial/clock"
	"trial/faults"
	"trial/internal/xslices"
	"trial/sim/program"
	"trial/sim/service"
	"trial/sim/service/promise"
	"trial/try/internal/load"
	"trial/try/internal/spec"
)

// Classify notes the kind and the family of a fault that has hit a node.
func (t *Tracker) Classify(f faults.Fault, node string) {
	setting := t.Spec.Setting(false)
	f.Left = []faults.Target{{Node: node}}
	t.lastRoundWith[setting.KindOf(f)], t.lastRoundWith[string(setting.FamilyOf(f))] = t.Rounds, t.Rounds
}

// overdue notes the kill that ends a clean stop after the grace period. It is a crash.
func (t *Tracker) overdue(m *program.Machine, grace time.Duration) {
	s := m.Service
	text := fmt.Sprintf("%s %s, because it has not ended within its grace period of %v", faults.Kill, m.Name(), grace)
	t.Faults = append(t.Faults, promise.Fault{At: clock.Instant(t.Now()), Text: text, Implied: true})
	t.Note(fmt.Sprintf("%s has not ended within %v after %s, so it was killed; that counts as a crash", s.Name, grace, s.StopSignal.Name))
	t.Classify(faults.Fault{Action: faults.Kill}, m.Name())
}

// ExemptUntil returns the end of the last round that has had a fault of p.Unless, or 0. The fault can also repeat or lose the
// records of earlier rounds. A round ends when the groups have settled, so later records must hold again.
func (t *Tracker) ExemptUntil(p *spec.Promise) time.Duration {
	excepted := func(class string) bool { return slices.Contains(p.Unless, class) }
	round := 0
	for _, class := range p.Unless {
		round = max(round, t.lastRoundWith[class])
	}
	if excepted(service.Crashes) || excepted(string(service.Ends)) { // a program may also crash by itself
		for _, c := range t.Crashes() {
			for round < t.Rounds && t.Begins[round+1] <= c.At {
				round++
			}
		}
	}
	switch round {
	case 0:
		return 0
	case t.Rounds:
		return t.Now() + 1
	}
	return t.Begins[round+1]
}

// leaveOutExempt removes the records for which a promise need not hold from its check, with their effects.
func (t *Tracker) leaveOutExempt(f *flow, b *promise.Check) {
	t.exemptCopies(f)
	if len(f.Unless)+len(f.exempt) == 0 {
		return
	}
	until := t.ExemptUntil(f.Promise)
	for _, x := range t.traffic.Acked[f.From] {
		if x.At < until {
			f.leaveOut(x)
		}
	}
	b.Records = xslices.Filter(b.Records, func(x promise.Record) bool { return !f.exempt[x.ID()] })
	b.Effects = xslices.Filter(b.Effects, func(x promise.Effect) bool { return !f.exempt[x.ID] })
}

// exemptCopies takes the records that the load has sent twice out of a promise. Those with concurrent copies stay if the service has
// removed the copy that came later.
func (t *Tracker) exemptCopies(f *flow) {
	for _, c := range xslices.Filter(t.traffic.Copies, func(c load.Copies) bool { return c.Source == f.From }) {
		effects := 0
		for _, x := range c.Control() {
			effects += xslices.Count(f.log.Effects, func(e promise.Effect) bool { return e.ID == f.by.ID(x) && !e.Mention })
			f.leaveOut(x)
		}
		for _, x := range c.Raced() {
			if effects != 1 {
				f.leaveOut(x)
			}
		}
	}
}

// ExemptCount says how many rounds a promise with Unless has been checked in.
type ExemptCount struct {
	Promise         string
	Checked, Rounds int
}

// CountRound notes for each promise whether the round that has passed has checked it.
func (t *Tracker) CountRound() {
	for _, f := range t.flows {
		if t.ExemptUntil(f.Promise) <= t.Begins[t.Rounds] {
			f.checkedRounds++
		}
	}
}

func (t *Tracker) countExempt() (list []ExemptCount) {
	for _, f := range t.flows {
		if len(f.Unless) > 0 {
			list = append(list, ExemptCount{f.String(), f.checkedRounds, t.Rounds})
		}
	}
	return list
}
