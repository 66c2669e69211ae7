package service

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Selection has names of lists and of families.
type Selection []string

// The lists of situations.
const (
	QuickList  = "quick"
	LikelyList = "likely"
	WholeList  = "all"
)

// Check returns an error for an unknown name.
func (s Selection) Check() error {
	known := append([]string{QuickList, LikelyList, WholeList}, xslices.Map(Families, func(f Family) string { return string(f) })...)
	for _, word := range s {
		if !slices.Contains(known, word) {
			return fmt.Errorf("unknown scenario list or family %q; use %s", word, phrase.List(known, "or"))
		}
	}
	return nil
}

func (s Selection) has(x Situation) bool {
	if x.IsOddAmongOthers() && !x.isOddInBatch() && !s.has(Situation{Family: Dense, rank: likely}) { // it belongs to both families
		return false
	}
	return slices.Contains(s, WholeList) || s.namesFamilyOf(x) || x.Likely() && slices.Contains(s, LikelyList) ||
		x.quick && slices.Contains(s, QuickList)
}

func (s Selection) namesFamilyOf(x Situation) bool {
	return slices.Contains(s, string(x.Family)) || slices.Contains(s, string(Shapes)) && x.hasShape()
}

// isFixed reports whether the runs of a search add no situation to it.
func (s Selection) isFixed() bool {
	return !slices.ContainsFunc(s.Lists(), func(word string) bool { return word != QuickList })
}

// Requires reports whether every failure of a situation fails the trial. That of an advisory one does so only if its family is named.
func (s Selection) Requires(x Situation) bool {
	return !x.Advisory || s.namesFamilyOf(x)
}

// ShortHistory is the number of random rounds in a short run.
const ShortHistory = 4

// HistoryRounds returns how many random rounds of a life with so many follow the situations. The likely ones need some only for
// a load from a long file, because each situation sends the same first lines.
func (s Selection) HistoryRounds(life int, hasLongFile bool) int {
	switch {
	case slices.Contains(s, WholeList):
		return life
	case slices.Contains(s, LikelyList) && hasLongFile:
		return min(life, ShortHistory)
	}
	return 0
}

// Search hands out situations, and keeps their results. Package search runs them.
type Search struct {
	Setting   *Setting
	Map       *Map // of a run without faults; the runs that pass add to it
	Seed      uint64
	Selection Selection
	Shard     Shard
	Coverage  Coverage
	further

	rounds   *denseRounds // see dense
	wide     *Round       // see Wide
	periodic []string     // the keys of reactions that also come in a long silence, and so need no fault
	handlers handlers
}

// Stage is a part of a search whose runs do not depend on each other.
type Stage struct {
	Situations []Situation
	// History says that the runs with random faults belong to this stage. Some mistakes need a history, or faults that no list has.
	History bool
	// Optional says that no situation of this stage is required.
	Optional bool
	// Later is about the number of situations in the later stages.
	Later int
}

// Stages yields the likeliest situations first, then those that their runs suggest and another try of those that were not reached,
// then those that aim at handlers, and last those that are not required.
// The caller runs each situation from a healthy state, and calls Passed or Failed.
func (s *Search) Stages() iter.Seq[Stage] {
	return func(yield func(Stage) bool) {
		var optional []Situation
		required := func(list []Situation) []Situation {
			optional = append(optional, slices.DeleteFunc(slices.Clone(list), s.Selection.Requires)...)
			return xslices.Filter(list, s.Selection.Requires)
		}
		listed := s.List()
		mixed := xslices.Filter(listed, Situation.IsOddAmongOthers)
		listed = required(slices.DeleteFunc(listed, Situation.IsOddAmongOthers))
		more := yield(Stage{Situations: listed, Later: len(optional) + len(mixed)})
		if !more || s.Selection.isFixed() {
			return
		}
		all := s.Setting.Situations(s.Map, s.Seed, true)
		added := required(s.admit(all))
		missed := xslices.Filter(all, func(x Situation) bool { return s.Coverage.Of(x).Result == NotReached })
		more = yield(Stage{Situations: append(added, missed...), History: s.Shard.IsLast(), Later: len(optional) + len(mixed)})
		if !more {
			return
		}
		more = s.aimAtHandlers(true, len(optional)+len(mixed), yield)
		if !more {
			return
		}
		more = yield(Stage{Situations: optional, Optional: true, Later: len(mixed)})
		more = more && s.aimAtHandlers(false, len(mixed), yield)
		if more {
			s.mixOddRecords(mixed, yield)
		}
	}
}

// mixOddRecords yields the dense rounds with odd records. The simplest one has its own stage, because the others need its result.
func (s *Search) mixOddRecords(list []Situation, yield func(Stage) bool) {
	later := len(list)
	for _, part := range [][]Situation{xslices.Filter(list, Situation.isOddInBatch), slices.DeleteFunc(list, Situation.isOddInBatch)} {
		part, later = s.withSurvivedRecords(part), later-len(part)
		if len(part) == 0 {
			continue
		}
		more := yield(Stage{Situations: part, Optional: !s.Selection.Requires(part[0]), Later: later})
		if !more {
			return
		}
	}
}

// all returns the rows of the table for the present map. The dense rounds follow the likely ones.
func (s *Search) all() []Situation {
	list := s.Setting.Situations(s.Map, s.Seed, false)
	return s.sized(slices.Insert(list, xslices.Count(list, Situation.Likely), s.denseFor(list).listed...), false)
}

// Planned returns how many situations will have had a run after a stage that begins now, and after the later ones.
func (s *Search) Planned(next Stage) int {
	return s.Coverage.Tried() + xslices.Count(next.Situations, func(x Situation) bool { return s.Coverage.Of(x).Result == NotTried }) + next.Later
}

// Selected returns the situations that the selection has for the present map, in all shards.
func (s *Search) Selected() []Situation {
	return xslices.Filter(s.all(), s.Selection.has)
}

// List adds the situations of the present map to the coverage. It returns the selected ones of the shard that have not run.
func (s *Search) List() []Situation {
	all := s.all()
	s.admit(all)
	return xslices.Filter(s.Shard.own(xslices.Filter(all, s.Selection.has)), func(x Situation) bool { return s.Coverage.Of(x).Result == NotTried })
}

// Admit adds a situation to the coverage that the search has not handed out.
func (s *Search) Admit(x Situation) { s.admit([]Situation{x}) }

// Accepted notes a run that has shown only accepted mistakes.
func (s *Search) Accepted(x Situation) {
	if !x.Further {
		s.Admit(x)
		s.Coverage.Of(x).Result = Accepted
	}
}

// admit adds the situations that the coverage does not have yet, and returns those of them that are selected.
func (s *Search) admit(all []Situation) (selected []Situation) {
	for _, x := range all {
		if s.Coverage.Of(x) != nil {
			continue
		}
		s.Coverage = append(s.Coverage, Result{Family: x.Family, Name: x.Name, Title: Title(x.Name), Faults: x.Faults().String(), Result: NotTried,
			Service: x.Service, Fault: x.Fault, Step: x.Step, Advisory: !s.Selection.Requires(x), Aimed: x.aimed, Values: s.listedIngredients(x)})
		if s.Selection.has(x) || x.aimed {
			selected = append(selected, x)
		}
	}
	return selected
}

// Passed notes a run that has kept its promises. missed says why its situation has not occurred, or is "". seen may be nil.
func (s *Search) Passed(x Situation, missed string, seen *Map) {
	if seen != nil {
		s.Map.Join(seen)
		s.learn(&observed{x, seen.Behaviour})
	}
	if x.Family == Dense && x.ingredients != nil && missed == "" {
		s.triples.passed = append(s.triples.passed, x.ingredients)
	}
	r := s.Coverage.Of(x)
	if r == nil {
		return
	}
	if seen != nil && seen.Outlasted {
		r.Outlasted = s.Setting.whyOutlasted(seen.Behaviour)
	}
	r.Faults, r.Result, r.Why = x.Faults().String(), Occurred, missed
	if missed != "" {
		r.Result = NotReached
	}
}

// Unchecked follows Passed if the run has checked no promise.
func (s *Search) Unchecked(x Situation, why string) {
	s.triples.passed = slices.DeleteFunc(s.triples.passed, func(ingredients []Ingredient) bool { return slices.Equal(ingredients, x.ingredients) })
	if r := s.Coverage.Of(x); r != nil && r.Result == Occurred {
		r.Result, r.Why = Unchecked, why
	}
}

// Failed notes a run that has failed. A situation that is not required gets no other report, so its result keeps the text of
// the failure and the replay line.
func (s *Search) Failed(x Situation, headline, story, replay string) {
	s.admit([]Situation{x})
	r := s.Coverage.Of(x)
	r.Faults, r.Result, r.Why, r.Advisory = x.Faults().String(), Failed, "", !s.Selection.Requires(x)
	if r.Advisory {
		r.Why, r.Story, r.Replay = headline, strings.TrimPrefix(story, "\n"), replay
	}
}
