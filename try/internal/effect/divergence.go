package effect

import (
	"fmt"
	"maps"
	"slices"

	"trial/internal/phrase"
	"trial/internal/service/promise"
	"trial/internal/service/spec"
	"trial/internal/xslices"
	"trial/try/internal/ruling"
)

// divergence is a write that was never acknowledged, and that only some instances have. Such a write may succeed or fail, but with
// "each: true" all instances must agree.
type divergence struct {
	promise       *spec.Promise
	id            string
	with, without []string // instances
}

// divergences compares the rows that the instances printed in the last query.
func (t *Tracker) divergences() (all []divergence) {
	for _, p := range t.w.Spec.Promises {
		if !p.EachInstance || len(p.Unless) > 0 || p.Kind != promise.Once && p.Kind != promise.AtLeastOnce {
			continue
		}
		holders, instances := map[string][]string{}, t.w.Spec.Service(p.On).Machines()
		flows := xslices.Filter(t.flows, func(f *flow) bool { return f.Promise == p })
		for _, f := range flows {
			for _, x := range f.log.Effects {
				id := x.ID
				if !f.known[id] { // a load command reports only the ids that were acknowledged
					id = spec.GeneratedID.FindString(id)
				}
				holders[id] = xslices.AppendNew(holders[id], f.instance)
			}
		}
		delete(holders, "")
		for _, x := range t.traffic.Acked[p.From] { // an instance that lacks one of these has lost it
			delete(holders, flows[0].by.ID(x))
		}
		for _, id := range slices.Sorted(maps.Keys(holders)) {
			if without := xslices.Filter(instances, func(name string) bool { return !slices.Contains(holders[id], name) }); len(without) > 0 {
				all = append(all, divergence{p, id, holders[id], without})
			}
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
	f := promise.Failure{Kind: promise.WrongResult, Service: d.promise.On, Headline: fmt.Sprintf(
		"%s (rows): the instances have diverged: %s is in the rows of %s, but not of %s. Its write was never acknowledged, so all or none must have it",
		spec.Name(d.promise.Kind), d.id, phrase.List(d.with, "and"), phrase.List(d.without, "and"))}
	if len(d.with) == 1 && len(d.without) > 1 {
		f.Replica = d.with[0]
	} else if len(d.without) == 1 && len(d.with) > 1 {
		f.Replica = d.without[0]
	}
	v.Failure = ruling.OfPromise(d.promise, &f)
	return v
}
