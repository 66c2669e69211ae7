package promise

import (
	"cmp"
	"slices"

	"trial/internal/data/xslices"
)

// A record with several outputs is done when it has the last one. So a check sets the earlier ones aside, and the comparison, the
// story and the crash windows then treat that last output as the record's only effect.

// tally is what a record with several outputs has had.
type tally struct {
	need   int
	key    outputKey
	groups [][]Effect // of equal outputs
}

// forbidsRepeats reports whether the check allows each output of a record only once.
func (b *Check) forbidsRepeats() bool { return b.Kind == Once && !b.MayRepeat }

// tallyOutputs returns the tallies of the records that have or lack further outputs, by id.
func (b *Check) tallyOutputs() map[string]tally {
	if b.Kind == InOrderByKey || b.Kind == AtMostOnce || b.Fanout.Most == 1 && !b.forbidsRepeats() && len(b.Compared.byID) == 0 {
		return nil
	}
	all, outputs := map[string]tally{}, countable(b.Records, b.Effects)
	if !hasSeveral(outputs) && len(b.Compared.byID) == 0 {
		return nil
	}
	words := constantsIn(b.Records, outputs)
	for _, r := range b.Records {
		id, t := r.ID(), tally{key: words.signer(r)}
		if b.isPartial(id) {
			t.need, t.key = b.Compared.byID[id].need, b.Compared.byID[id].key
		} else if b.Fanout.alike && !b.forbidsRepeats() {
			t.need, t.key = b.Fanout.Most, verbatim
		}
		t.groups = groupBy(outputs[id], t.key)
		t.need = cmp.Or(t.need, len(t.groups))
		if len(t.groups) > 0 && t.need > 1 {
			all[id] = t
		}
	}
	return all
}

// lastOutputs returns the effects without those earlier outputs. A record that has lost an output keeps none.
func (b *Check) lastOutputs() []Effect {
	b.tallies = b.tallyOutputs()
	if len(b.tallies) == 0 {
		return b.Effects
	}
	aside := map[int]bool{}
	for id, t := range b.tallies { // unordered: the result is a set
		for _, x := range slices.Concat(t.groups...) {
			aside[x.Index] = true
		}
		for _, x := range b.decisive(id, t) {
			aside[x.Index] = false
		}
	}
	return xslices.Filter(b.Effects, func(x Effect) bool { return !aside[x.Index] || x.Mention || b.tallies[x.ID].need == 0 })
}

// decisive returns the outputs of a record that decide the check: none if one is missing, and several if there are too many.
func (b *Check) decisive(id string, t tally) []Effect {
	repeated := xslices.Find(t.groups, func(g *[]Effect) bool { return len(*g) > 1+b.resent[id] })
	switch d := b.Compared.byID[id]; {
	case d.verdict == outputLost:
		return nil
	case b.forbidsRepeats() && repeated != nil:
		return *repeated
	case d.verdict == outputRepeated:
		return d.outputs
	}
	return t.groups[min(t.need, len(t.groups))-1][:1]
}

// isPartial reports whether a record has lost some of its outputs, but not all.
func (b *Check) isPartial(id string) bool { return b.Compared.byID[id].verdict == outputLost }

// isEarlier reports whether an attempt with some content is for an output that was set aside.
func (b *Check) isEarlier(id, content string) bool {
	t := b.tallies[id]
	return b.symptom == Lost && t.need > 0 && slices.ContainsFunc(t.groups[:min(t.need-1, len(t.groups))], func(g []Effect) bool {
		return t.key(outputOf(g[0])).Content == t.key(Output{Content: content}).Content
	})
}

// repeatsLookAlike reports whether the failure that Broken has found may be two intended outputs: they differ, but only as a repetition
// with a new timestamp or id would.
func (b *Check) repeatsLookAlike() bool {
	return b.symptom == Repeated && b.forbidsRepeats() && b.Fanout.Most != 1 && b.Compared.byID[b.record.ID()].verdict != outputRepeated &&
		len(groupBy(b.at, verbatim)) > 1
}

// withoutRepeats returns the first effect of each record at each of its ends.
func withoutRepeats(effects []Effect) []Effect {
	type reached struct {
		id      string
		end     int
		mention bool
	}
	return xslices.DistinctBy(effects, func(x Effect) reached { return reached{x.ID, x.End, x.Mention} })
}

// lacksPart reports whether the failure is about a record that lacks some of its outputs.
func (b *Check) lacksPart() bool { return b.symptom == Lost && b.isPartial(b.record.ID()) }
