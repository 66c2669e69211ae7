package search

import (
	"trial/internal/data/xslices"
	"trial/sim/service"
)

// A run that has passed its checks goes on with a handover. That adds little to its cost, but the run has no replay line then, and
// baselines know its scenario without the handover. So the result only raises a suspicion, and a scenario of its own decides.

// Handover describes the one that has followed a run.
type Handover struct {
	Stops service.Round // nil if no partition has moved
	// Damage identifies the failure or warning that it has shown, or is "".
	Damage string
}

// mostHandovers limits the scenarios for one kind of damage, which a bug may show after each rebalance.
const mostHandovers = 3

// plannedHandover is a scenario that must confirm some damage.
type plannedHandover struct {
	Attempt
	damage string
}

// handsOver reports whether a handover follows the checks of an attempt.
func (s *Search) handsOver(a Attempt) bool {
	return a.Situation != nil && s.Situations != nil && s.Situations.Setting.MayHandOver() &&
		!a.WarnsOnly() && a.Window == nil && !service.NamesHandover(a.Situation.Name)
}

// noteHandover plans the scenario for a handover that has shown damage.
func (s *Search) noteHandover(o *Outcome) {
	damage := o.Handover.Damage
	if o.Result == Pass && damage != "" && xslices.Count(s.handovers, func(h plannedHandover) bool { return h.damage == damage }) < mostHandovers {
		s.handovers = append(s.handovers, plannedHandover{At(o.Situation.WithHandover(o.Handover.Stops), o.Seed, Judging), damage})
	}
}

// tryHandovers runs the planned scenarios.
func (s *Search) tryHandovers() {
	next := xslices.Map(s.handovers[s.handoversDone:], func(h plannedHandover) Attempt { return h.Attempt })
	if len(next) == 0 || s.HasEnded() {
		return
	}
	for _, a := range next {
		s.Situations.Admit(*a.Situation)
	}
	s.planned, s.Rounds, s.handoversDone = s.planned+len(next), s.Rounds+len(next), len(s.handovers)
	s.Observer.Listed(nil, s.planned)
	ended := s.Try(next...)
	s.unrefuted = s.unrefuted || ended < len(next) && !s.hasFailed()
}
