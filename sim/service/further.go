package service

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/xslices"
)

// further is the state of a search that goes on after its list.
type further struct {
	// Kept has rounds of earlier searches, which run again. The caller has checked that they are possible.
	Kept []Round
	// OnNew, if it is not nil, gets each round of Next that has shown something new, with a text that is the same in each search.
	OnNew func(what string, round Round)

	random *engine.Stream
	listed []Situation // that have not run
	rows   []Situation // that may be combined
	tried  map[string]bool
	drawn  int
}

// Next returns a situation for a search that has time left, or that has no list. It is one of the list that has not run, one that
// aims at a reaction, or a combination. The caller runs it, and calls Passed or Failed. It returns false if there is none.
func (s *Search) Next() (Situation, bool) {
	if s.random == nil {
		s.beginFurther()
	}
	const mostAttempts = 200
	for range mostAttempts {
		x, ok := s.draw()
		if ok && !x.Advisory && !s.tried[x.Round.String()] {
			s.tried[x.Round.String()], x.Further = true, true
			return x, true
		}
	}
	return Situation{}, false
}

func (s *Search) beginFurther() {
	s.random, s.tried = engine.NewStream(s.Seed, fmt.Sprint("service/further/", s.Kept)), map[string]bool{} // each night has other draws
	if s.Shard.Of > 0 {
		s.random = engine.NewStream(s.Seed, fmt.Sprint("service/further/", s.Kept, s.Shard))
	}
	s.Kept = xslices.Filter(s.Kept, s.survivable)
	for _, x := range s.Shard.own(s.required(s.Seed)) {
		if r := s.Coverage.Of(x); r == nil || r.Result == NotTried && !s.Selection.has(x) {
			s.listed = append(s.listed, x)
		}
	}
}

// required returns the rows that every correct service survives.
func (s *Search) required(seed uint64) []Situation {
	return xslices.Filter(s.Setting.Situations(s.Map, seed, false), func(x Situation) bool { return !x.Advisory })
}

// draw gives the runs of Next their shares. Nothing can be aimed before the likely situations have shown reactions.
func (s *Search) draw() (Situation, bool) {
	switch share := s.random.Pick(100); {
	case len(s.listed) > 0 && s.listed[0].Likely():
		const choices = 6 // the parts of a short hunt differ
		return take(&s.listed, s.random.Pick(min(xslices.Count(s.listed, Situation.Likely), choices))), true
	case len(s.Kept) > 0 && s.random.Chance(1, 2):
		return Situation{Family: Sequences, Name: "a run of the corpus", Round: take(&s.Kept, 0), rank: rare}, true
	case share < 25 && len(s.listed) > 0:
		return take(&s.listed, s.random.Pick(len(s.listed))), true
	case share < 55 && len(s.waiting) > 0:
		return s.nextFollowUp(func() int { return s.random.Pick(25) })
	case len(s.passed) == 0:
		return s.ingredient()
	}
	run := s.passed[s.random.Pick(len(s.passed))]
	if len(s.novel) > 0 && s.random.Chance(2, 3) {
		run = s.novel[s.random.Pick(len(s.novel))]
	}
	other, ok := s.ingredient()
	if !ok || run.Ended > 2*clock.Minute && s.random.Chance(3, 4) {
		return other, false
	}
	return s.combined(run, other)
}

func take[T any](list *[]T, i int) T {
	x := (*list)[i]
	*list = slices.Delete(*list, i, i+1)
	return x
}

// ingredient returns a change of the load, random faults, or a row. Long faults cost most, so they are seldom.
func (s *Search) ingredient() (Situation, bool) {
	const sameRows = 50 // draws with the same times and replicas
	seed := s.Seed + uint64(s.random.Pick(1<<30))
	if s.drawn%sameRows == 0 {
		s.rows = xslices.Filter(s.required(seed), func(x Situation) bool { return s.survivable(x.Round) })
	}
	s.drawn++
	x := Situation{Family: Sequences, Name: "random faults", rank: rare}
	switch share := s.random.Pick(100); {
	case share < 20:
		event := []faults.Fault{{Action: Burst, For: 300 * clock.Millisecond}, {Action: Burst, For: clock.Second}, {Action: LargeRecords, For: 2 * clock.Second},
			{Action: HotKey, For: 3 * clock.Second}, {Action: EndLoad}, {Action: EndHalfLoad}}[s.random.Pick(6)]
		x.Name, x.Round = string(event.Action), Round{event}
	case share < 30 || len(s.rows) == 0:
		const rounds = 8 // the first ones are always crashes
		x.Round = s.Setting.Draw(seed, rounds)[s.random.Pick(rounds)]
	default:
		x = s.rows[s.random.Pick(len(s.rows))]
	}
	isLong := faults.Schedule(x.Round).End() > clock.Instant(2*clock.Minute)
	return x, s.survivable(x.Round) && (!isLong || s.random.Chance(1, 4))
}
