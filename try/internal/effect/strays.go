package effect

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/load"
)

// A stray is an effect that belongs to no record. It breaks no promise, because a service may write more than the results of
// its records. But it may be a mistake, so the report counts it.

// Strays returns the number of strays of the run, and a sentence for each kind of effects that has some.
func (t *Tracker) Strays() (total int, notes []string) {
	var counted []string
	for _, f := range t.Flows {
		if slices.Contains(counted, f.EffectsKey()) {
			continue
		}
		counted = append(counted, f.EffectsKey())
		own := t.straysOf(f)
		if len(own) == 0 {
			continue
		}
		verb, x := "belong", own[0]
		if len(own) == 1 {
			verb = "belongs"
		}
		total += len(own)
		notes = append(notes, fmt.Sprintf("%s in %s %s to no input record. The first is at %s with seed %d%s", phrase.Count(len(own), "output"), f.Target(), verb,
			promise.When(x.At), t.w.Seed, ledger.Content(t.w.Spec.Hide(x.Key), t.w.Spec.Hide(x.Value))))
	}
	return total, notes
}

func (t *Tracker) straysOf(f *Flow) []sighting {
	return xslices.Filter(f.unmatched, func(x sighting) bool { return !t.belongs(f, x.Record) && !t.echoesOdd(x) })
}

// stray returns the effect of a sighting that belongs to no record.
func (x sighting) stray() promise.Effect {
	if x.inTopic {
		return promise.EffectOf("", x.Record)
	}
	return promise.Effect{At: x.At, Content: x.content}
}

// belongs reports whether an effect that a promise could not match has a cause: a record of another promise, or of a load
// that no promise follows to these effects.
func (t *Tracker) belongs(to *Flow, x promise.Record) bool {
	var followed []string
	for _, f := range t.Flows {
		if slices.ContainsFunc(f.ids(x), func(id string) bool { return f.known[id] }) {
			return true
		} else if f.EffectsKey() == to.EffectsKey() {
			followed = append(followed, f.From)
		}
	}
	// A command reports only the ids of the writes that were acknowledged, but the others may have succeeded too.
	if !slices.ContainsFunc(t.w.Spec.Loads, func(l *spec.Load) bool { return l.IsCommand() || !slices.Contains(followed, l.Source()) }) {
		return false
	}
	n, err := strconv.Atoi(strings.TrimPrefix(spec.GeneratedID.FindString(x.Key+" "+x.Value), "rec-"))
	return err == nil && n <= t.traffic.Sent
}

// echoesOdd reports whether an effect has the value of an earlier tombstone or malformed record of the load. Such a value has no id.
func (t *Tracker) echoesOdd(x sighting) bool {
	return slices.ContainsFunc(t.traffic.Odd, func(odd load.SentRecord) bool { return odd.At <= x.At && string(odd.Value) == x.Value })
}
