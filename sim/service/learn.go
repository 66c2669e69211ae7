package service

import (
	"cmp"
	"fmt"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/xslices"
)

// learn notes the reactions of a run that has passed. A row of the table always gets situations that aim at them, a listed dense round
// never, and another run only if it has shown something new.
func (s *Search) learn(run *observed) {
	s.learnHandlers(run)
	if s.shown == nil {
		s.shown, s.periodic, s.chosen = map[string]bool{}, map[string]bool{}, map[string]int{}
	}
	if len(run.Round) == 1 && run.Round[0].Action == Silence {
		for _, r := range run.Reactions {
			s.periodic[r.key()] = true
		}
		return
	}
	news := s.newsOf(run)
	if run.Advisory || run.Family == Dense && run.Likely() || !s.survivable(run.Round) {
		return
	}
	isListed := !run.aimed && !run.Further || run.Likely()
	if isListed || news != "" {
		s.waiting = append(s.waiting, s.followUps(run)...)
	}
	if news != "" && run.Further && !run.Likely() && s.OnNew != nil {
		s.OnNew(news, run.Round)
	}
	if len(s.waiting) > 2*mostWaiting {
		slices.SortStableFunc(s.waiting, func(a, b followUp) int { return cmp.Compare(b.weight, a.weight) })
		s.waiting = s.waiting[:mostWaiting]
	}
}

// mostWaiting keeps the choice of a situation quick in a long search.
const mostWaiting = 5000

// newsOf returns the first reaction of a run that no run has shown, or else such a pair of reactions, or "". It notes them all.
func (s *Search) newsOf(run *observed) string {
	var single, pair string
	previous := map[string]string{} // by machine
	for _, r := range run.Reactions {
		v := xslices.Find(s.Map.Services, func(v *Service) bool { return v.Name == r.Service })
		if v == nil || s.periodic[r.key()] {
			continue
		}
		if !s.shown[r.key()] {
			s.shown[r.key()], single, v.Reactions = true, cmp.Or(single, r.key()), append(v.Reactions, r.String())
		}
		if r.Moment.Kind == faults.LinePrinted || r.weight() <= 0 { // their order differs in each run
			continue
		}
		if both := previous[r.Machine] + " then " + r.key(); !s.shown[both] {
			s.shown[both], pair = true, cmp.Or(pair, both)
		}
		previous[r.Machine] = r.key()
	}
	return cmp.Or(single, pair)
}

// whyOutlasted says what a service has done under a fault that has ended at its limit.
func whyOutlasted(b Behaviour) string {
	minutes := int64(Patience / clock.Minute)
	if slices.ContainsFunc(b.Reactions, func(r Reaction) bool { return r.At < b.Ended && r.Class != "metadata" }) {
		return fmt.Sprintf("the service reacted, but did not give up its work within %d minutes", minutes)
	}
	return fmt.Sprintf("the service never reacted within %d minutes", minutes)
}
