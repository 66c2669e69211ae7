package search

import (
	"slices"

	"trial/internal/data/xslices"
	"trial/sim/service"
)

// SplitByCause adds a finding for each further bug that the runs of a finding prove. Baselines do not compare causes, so both
// findings offer the same entry. show is as for Findings.
func (s *Search) SplitByCause(list []*Finding, show func(*Outcome) *Outcome) (all []*Finding) {
	for _, f := range list {
		parts := []*Finding{f}
		f.FoundBy = xslices.Filter(f.FoundBy, func(r service.Result) bool {
			return !slices.ContainsFunc(f.runs, func(o *Outcome) bool { return o.Situation != nil && s.hide(o.Situation.Name) == r.Name })
		})
		for _, o := range f.runs {
			i := slices.IndexFunc(parts, func(p *Finding) bool { return !p.Found.Code.DiffersFrom(o.Code) })
			if i < 0 {
				i, parts = len(parts), append(parts, &Finding{Offer: f.Offer, Found: o, Small: show(o), SharesEntry: true})
				f.SharesEntry = true
			}
			s.credit(parts[i], o)
		}
		all = append(all, parts...)
	}
	return all
}

// noteCode gives the scenario of a failed run the cause that a rerun has proved.
func (s *Search) noteCode(o *Outcome) {
	if o.Situation == nil || s.Situations == nil {
		return
	}
	if r := s.Situations.Coverage.Of(*o.Situation); r != nil && r.Result == service.Failed {
		r.Code = string(o.Code)
	}
}
