package service

import (
	"fmt"
	"slices"

	"trial/engine"
	"trial/internal/data/xslices"
)

// further is the state of a search that goes on after its list.
type further struct {
	// Kept has rounds of earlier searches, which run again. The caller has checked that they are possible.
	Kept []Round
	// OnNew, if it is not nil, gets each round of Next that has shown something new, with a text that is the same in each search.
	OnNew func(what string, round Round)

	random  *engine.Stream
	listed  []Situation // that have not run
	tried   map[string]bool
	triples triples
}

// Next returns a situation for a search that has time left, or that has no list. It is one of the list that has not run, a round
// of the corpus, or a dense round with new triples. The caller runs it, and calls Passed or Failed. It returns false if there is none.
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
	s.Kept = xslices.Filter(s.Kept, s.Survivable)
	for _, x := range s.Shard.own(slices.DeleteFunc(s.all(), func(x Situation) bool { return x.Advisory })) {
		if r := s.Coverage.Of(x); r == nil || r.Result == NotTried && !s.Selection.has(x) {
			s.listed = append(s.listed, x)
		}
	}
}

// draw gives the runs of Next their shares. The likely situations come first.
func (s *Search) draw() (Situation, bool) {
	switch share := s.random.Pick(100); {
	case len(s.listed) > 0 && s.listed[0].Likely():
		const choices = 6 // the parts of a short hunt differ
		return take(&s.listed, s.random.Pick(min(xslices.Count(s.listed, Situation.Likely), choices))), true
	case len(s.Kept) > 0 && s.random.Chance(1, 2):
		return Situation{Family: Sequences, Name: "a run of the corpus", Round: take(&s.Kept, 0), rank: rare}, true
	case share < 25 && len(s.listed) > 0:
		return take(&s.listed, s.random.Pick(len(s.listed))), true
	}
	return s.nextTriples()
}

func take[T any](list *[]T, i int) T {
	x := (*list)[i]
	*list = slices.Delete(*list, i, i+1)
	return x
}
