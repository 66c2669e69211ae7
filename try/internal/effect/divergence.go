package effect

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/ruling"
)

// divergence is an id on which the instances disagree, although the guarantee has "each: true". Either its rows have different values, or
// only some instances have a write that was never acknowledged. Such a write may succeed or fail, but it must do so everywhere.
type divergence struct {
	promise      *spec.Promise
	some, others []string // instances
	text         string
}

func comparesInstances(p *spec.Promise) bool {
	return p.EachInstance && (p.Kind == promise.Once || p.Kind == promise.AtLeastOnce)
}

// divergences compares the rows that the instances printed in the last query.
func (t *Tracker) divergences() (all []divergence) {
	for _, p := range xslices.Filter(t.w.Spec.Promises, comparesInstances) {
		f, byID, acked := t.Flows[slices.IndexFunc(t.Flows, func(f *Flow) bool { return f.Promise == p })], t.copiesOf(p), map[string]bool{}
		for _, x := range t.traffic.Acked[p.From] {
			acked[f.by.ID(x)] = true
		}
		t.suspendComparison(f, byID)
		for _, id := range slices.Sorted(maps.Keys(byID)) {
			c := byID[id]
			with := slices.Sorted(maps.Keys(c))
			without := xslices.Filter(t.w.Spec.Service(p.On).Machines(), func(name string) bool { return !slices.Contains(with, name) })
			switch {
			case f.uncompared[id]:
			case len(without) == 0:
				all = append(all, t.differingFields(p, id, c)...)
			case !acked[id]: // otherwise those instances have lost it
				all = append(all, divergence{p, with, without, fmt.Sprintf("%s is in the rows of %s, but not of %s. Its write was never acknowledged, so all or none must have it",
					id, phrase.List(with, "and"), phrase.List(without, "and"))})
			}
		}
	}
	return all
}

// suspendComparison leaves out the ids that a fault of "unless" may have affected.
func (t *Tracker) suspendComparison(f *Flow, byID map[string]copies) {
	until := t.Observe().SuspendedUntil(f.Promise)
	for _, x := range t.traffic.Tried[f.From] {
		if x.At < until {
			f.uncompared[f.by.ID(x)] = true
		}
	}
	if until > t.w.Now() { // a load command does not report its failed attempts
		for id := range byID { // unordered: it fills a map
			f.uncompared[id] = true
		}
	}
}

// differingFields compares the fields that LearnFields has found.
func (t *Tracker) differingFields(p *spec.Promise, id string, c copies) (all []divergence) {
	values := c.values()
	for _, name := range t.agreed[p] {
		if most, others := c.dissent(values[name]); len(others) > 0 {
			on := func(instance string) string { return cmp.Or(values[name][instance], "missing") }
			all = append(all, divergence{p, most, others, fmt.Sprintf("%s of %s is %.80s on %s, but %.80s on %s. Without faults, they agree on that field",
				name, id, on(most[0]), phrase.List(most, "and"), on(others[0]), others[0])})
		}
	}
	return all
}

// judgeDivergence fails if the instances still disagree after they had time to catch up.
func (t *Tracker) judgeDivergence() (v ruling.Ruling) {
	all := t.divergences()
	if len(all) == 0 {
		return v
	}
	d := all[0]
	f := promise.Failure{Kind: promise.WrongResult, Service: d.promise.On, Headline: spec.Name(d.promise.Kind) + " (rows): the instances have diverged: " + d.text}
	if len(d.some) == 1 && len(d.others) > 1 {
		f.Replica = d.some[0]
	} else if len(d.others) == 1 && len(d.some) > 1 {
		f.Replica = d.others[0]
	}
	v.Failure = ruling.OfPromise(d.promise, &f)
	return v
}
