package search

import (
	"cmp"
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/baseline"
)

// Finding is one mistake of a search that has gone on after failures.
type Finding struct {
	Offer
	Found, Small *Outcome // before and after shrinking
	FoundBy      service.Coverage
	Hidden       bool // another mistake comes first in its situation
	SharesEntry  bool // see SplitByCause

	runs []*Outcome // that have failed with it
}

// Findings returns one for each mistake that fails the trial, and adds the mistakes of the warnings to Offers. show returns the run
// that a report shows for a failed one.
func (s *Search) Findings(show func(*Outcome) *Outcome) (list []*Finding) {
	for _, g := range s.groups() {
		members := xslices.Map(g.Members, func(i int) sighting { return s.sightings[i] })
		// Shrinking has shown which faults the earlier mistakes need.
		i := slices.IndexFunc(list, func(f *Finding) bool {
			return !slices.ContainsFunc(members, func(x sighting) bool { return !f.Explains(x.Entry) })
		})
		if i < 0 {
			f := s.findingOf(g.Entry, members, show)
			if f == nil {
				s.Offers = append(s.Offers, Offer{Entry: g.Entry})
				continue
			}
			i = slices.IndexFunc(list, func(old *Finding) bool { return old.ID() == f.ID() })
			if i < 0 {
				i, list = len(list), append(list, f)
			}
		}
		list[i].Join(g.Entry)
		for _, k := range xslices.Union(g.Members) {
			x := s.sightings[k]
			s.credit(list[i], x.run)
			if x.failsTrial() {
				list[i].runs = append(list[i].runs, x.run)
			}
		}
	}
	return list
}

// credit adds the situation of a run to those that have found a mistake.
func (s *Search) credit(f *Finding, o *Outcome) {
	if x := o.Situation; x != nil && !o.WarnsOnly() {
		name := s.hide(x.Name)
		xslices.FindOrAdd((*[]service.Result)(&f.FoundBy), service.Result{Name: name, Family: x.Family}, func(r *service.Result) bool { return r.Name == name })
	}
}

// findingOf shrinks the run that shows a mistake best. It returns nil if no run fails the trial with it.
func (s *Search) findingOf(e baseline.Entry, members []sighting, show func(*Outcome) *Outcome) *Finding {
	members = xslices.Filter(members, func(x sighting) bool { return !x.warnsOnly() && !(x.hidden && x.Known != "") })
	if len(members) == 0 {
		return nil
	}
	explained := xslices.Find(members, func(x *sighting) bool { return !x.hidden && x.run.Code.NamesBug() && x.Cause == e.Cause })
	x := cmp.Or(explained, xslices.Find(members, func(x *sighting) bool { return !x.hidden }), &members[0])
	f := &Finding{Found: x.run, Hidden: x.hidden}
	if x.hidden {
		a := x.run.with(Showing, x.run.Schedule)
		a.Branch, a.Seeks = true, x.Survives
		f.Found = s.Executor.Run(s.ctx, a)
		if f.Found.Result != Fail || !x.Survives(s.EntryOf(f.Found)) { // the mistake that hides it fails the trial
			return nil
		}
	}
	f.Small = show(f.Found)
	e.Situation, e.Seed = x.Situation, x.Seed
	f.Offer = Offer{e.Shrunk(s.EntryOf(f.Small)), s.Mistakes.WhyNew(s.EntryOf(f.Found))}
	return f
}
