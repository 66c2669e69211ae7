package service

import (
	"cmp"
	"fmt"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/where"
)

// observed is a situation that has passed, with what the services have done in it.
type observed struct {
	Situation
	Behaviour
}

// learn adds the reactions of a run that has passed to the map. A further run with a new reaction goes to the corpus.
func (s *Search) learn(run *observed) {
	s.learnHandlers(run)
	if len(run.Round) == 1 && run.Round[0].Action == Silence {
		s.periodic = xslices.Union(s.periodic, xslices.Map(run.Reactions, Reaction.key))
		return
	}
	firstNew := ""
	for _, r := range run.Reactions {
		v := xslices.Find(s.Map.Services, func(v *Service) bool { return v.Name == r.Service })
		if v != nil && !slices.Contains(s.periodic, r.key()) && !slices.Contains(v.Reactions, r.String()) {
			v.Reactions = append(v.Reactions, r.String())
			firstNew = cmp.Or(firstNew, r.key())
		}
	}
	if firstNew != "" && run.Further && !run.Likely() && !run.Advisory && s.OnNew != nil && s.Survivable(run.Round) {
		s.OnNew(firstNew, run.Round)
	}
}

// whyOutlasted says what a service has done under a fault that has ended at its limit.
func (s *Setting) whyOutlasted(b Behaviour) string {
	minutes := int64(Patience / clock.Minute)
	if where.Of(s.Executor, faults.NamedRequest).Need != catalog.Nothing { // it shows no reactions
		return fmt.Sprintf("the service did not skip the record, leave its group or exit within %d minutes", minutes)
	}
	if slices.ContainsFunc(b.Reactions, func(r Reaction) bool { return r.At < b.Ended && r.Class != "metadata" }) {
		return fmt.Sprintf("the service reacted to the fault, but did not skip the record, leave its group or exit within %d minutes", minutes)
	}
	return fmt.Sprintf("the service did not react to the fault within %d minutes", minutes)
}
