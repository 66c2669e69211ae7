package promise

import (
	"fmt"
	"slices"

	"trial/internal/xslices"
)

// A record with several outputs is done when it has the last one. So a check sets the earlier ones aside, and the comparison, the
// story and the crash windows then treat that last output as the record's only effect.

// lastOutputs returns the effects without those earlier outputs. A record that lacks an output keeps none, if Lacks confirms that.
func (b *Check) lastOutputs() []Effect {
	if b.Kind == InOrderByKey || b.Kind == AtMostOnce {
		return b.Effects
	}
	b.tallies = b.Fanout.tallies(b.Records, b.Effects)
	if len(b.tallies) == 0 {
		return b.Effects
	}
	aside := map[int]bool{}
	for id, t := range b.tallies { // unordered: the result is a set
		for _, x := range slices.Concat(t.groups...) {
			aside[x.n] = true
		}
		for _, x := range b.decisive(id, t) {
			aside[x.n] = false
		}
	}
	return xslices.Filter(b.Effects, func(x Effect) bool { return !aside[x.n] || x.Mention || b.tallies[x.ID].rule == nil })
}

// decisive returns the outputs of a record that decide the check: none if one is missing, and several if there are too many.
func (b *Check) decisive(id string, t tally) []Effect {
	all, copies := slices.Concat(t.groups...), 1+b.resent[id]
	repeated := xslices.Find(t.groups, func(g *[]Effect) bool { return len(*g) > copies })
	switch isOnce := b.Kind == Once && !b.MayRepeat; {
	case b.isPartial(id):
		return nil
	case isOnce && len(all) > copies*t.need && repeated != nil:
		return *repeated
	case isOnce && len(all) > copies*t.need:
		return all[t.need-1:]
	}
	return t.groups[min(t.need, len(t.groups))-1][:1]
}

// isPartial reports whether a record has lost some of its outputs, but not all.
func (b *Check) isPartial(id string) bool {
	return b.tallies[id].isShort() && b.Lacks != nil && b.Lacks(id)
}

// isEarlier reports whether an attempt with some content is for an output that was set aside.
func (b *Check) isEarlier(id, content string) bool {
	t := b.tallies[id]
	if t.rule == nil {
		return false
	}
	earlier, own := t.groups[:min(t.need-1, len(t.groups))], t.sign(content)
	return b.symptom == Lost && slices.ContainsFunc(earlier, func(g []Effect) bool { return t.sign(g[0].content()) == own })
}

// withoutRepeats returns the first effect of each record at each of its ends.
func withoutRepeats(effects []Effect) []Effect {
	type reached struct {
		id      string
		end     int
		mention bool
	}
	seen := map[reached]bool{}
	return xslices.Filter(effects, func(x Effect) bool {
		key := reached{x.ID, x.End, x.Mention}
		defer func() { seen[key] = true }()
		return !seen[key]
	})
}

// lacksPart reports whether the failure is about a record that lacks some of its outputs.
func (b *Check) lacksPart() bool { return b.symptom == Lost && b.isPartial(b.record.ID()) }

// partlyLost explains why a record lacks one of its outputs.
func (s *recordStory) partlyLost(r Record) {
	t := s.check.tallies[r.ID()]
	s.fact(FactOutputsCounted, "%s. %s", t.origin(), NewCheck)
	if s.check.Untimed { // statements don't show which of the rows they are for
		s.sent(r)
		return
	}
	s.lost(r)
	last := attribute(t.groups[len(t.groups)-1][:1], s.all)[0]
	if last.record == nil {
		s.tell(last.At, EvProcessed.by(last.Machine), "it got output %d of %d: %s", len(t.groups), t.need, s.shorten(last.Content, longestPrinted/3))
		return
	}
	s.sent(*last.record)
	s.latest().Text += fmt.Sprintf(", output %d of %d", len(t.groups), t.need)
}
