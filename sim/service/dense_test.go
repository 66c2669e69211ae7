package service

import (
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
)

func textOf(list []Situation) string {
	return Schedule(xslices.Map(list, func(x Situation) Round { return x.Round })).String()
}

func TestFewDenseRoundsHaveAllPossiblePairs(t *testing.T) {
	s := shopSearch(WholeList, Shard{})
	p, listed := s.Setting.spaceOf(s.Map, likely).withOddRecords(), s.dense().listed
	if len(p) != len(dimensions) || len(listed) > 25 {
		t.Fatalf("%d rounds for %d dimensions", len(listed), len(p))
	}
	possible := 0
	for i, a := range p {
		for _, b := range p[:i] {
			for n := 1; n < len(a.options)*len(b.options); n++ {
				x, y := a.options[n%len(a.options)], b.options[n/len(a.options)]
				isExcluded := y.name != "" && slices.Contains(x.excludes, b.name) || x.name != "" && slices.Contains(y.excludes, a.name)
				isListed := slices.ContainsFunc(listed, func(s Situation) bool {
					return s.Advisory == (x.name == oddValue) && slices.Contains(s.ingredients, Ingredient{a.name, x.name}) && slices.Contains(s.ingredients, Ingredient{b.name, y.name})
				})
				if isListed == isExcluded {
					t.Errorf("%s %q with %s %q: listed is %v", a.name, x.name, b.name, y.name, isListed)
				}
				if isListed {
					possible++
				}
			}
		}
	}
	handedOut(s)
	if got := *s.Coverage.Pairs(); got != (Tuples{possible, possible}) {
		t.Errorf("%v pairs, want %d", got, possible)
	}
	s.Passed(listed[0], "a fault was skipped", nil)
	if got := s.Coverage.Pairs(); got.Occurred == possible || got.Possible != possible {
		t.Errorf("%v pairs, although a round has not occurred", got)
	}
}

func TestTheDefaultHasEachDenseCondition(t *testing.T) {
	s := shopSearch(LikelyList, Shard{})
	all, short := s.dense().listed, s.Selected()
	for _, x := range all {
		for _, v := range valuesOf(x.ingredients) {
			if !slices.ContainsFunc(short, func(y Situation) bool { return slices.Contains(valuesOf(y.ingredients), v) }) {
				t.Errorf("the default lacks %q", v)
			}
		}
		if len(s.Named(x.Name, false)) != 1 {
			t.Errorf("%q cannot be selected", x.Name)
		}
	}
	if odd := xslices.Filter(short, Situation.IsOddAmongOthers); len(odd) != 1 || !odd[0].isOddInBatch() {
		t.Errorf("the default has %q", names(odd))
	}
}

func TestAFurtherSearchCoversAllTriplesWithRoundsThatTheirNamesFindAgain(t *testing.T) {
	s := shopSearch(LikelyList, Shard{})
	handedOut(s)
	s.beginFurther()
	for n := 0; ; n++ {
		x, _ := s.nextTriples()
		if s.triples.repeats > 0 {
			break
		}
		read, named := parse(t, x.Round.String()), s.Named(x.Name, false)
		if read.String() != x.Round.String() || textOf(named) != x.Round.String() || !s.survivable(x.Round) || n > 500 {
			t.Fatalf("round %d, %s: %v\nits name means %s", n, x.Name, x.Round, textOf(named))
		}
		s.Passed(x, "", nil)
	}
	if got := s.Triples(); got.Occurred != got.Possible {
		t.Errorf("%v triples", got)
	}
	for _, name := range []string{"", "rain", "slow links + lost responses", "slow links + a long downtime"} {
		if list := s.Named(densePrefix+name, false); len(list) > 0 {
			t.Errorf("%q means %s", name, textOf(list))
		}
	}
}

func TestDenseRoundsFollowTheMap(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*Search)
		has, lacks string
	}{
		"only the network":   {func(s *Search) { s.Setting.Kinds = []string{Network} }, "slow", "stop"},
		"a load of requests": {func(s *Search) { s.Map.Services[0].Reads = nil }, "pause app-1, app-2", "hold fetch"},
		"one replica":        {func(s *Search) { s.Map.Services[0].Machines = []string{"app-1"} }, "stop app-1", "app-2"},
		"a spared database":  {func(s *Search) { s.Setting.Dependencies, s.Setting.Spared = nil, []string{"db"} }, "endpoint", "db"},
		"unless crashes": {func(s *Search) {
			s.Setting.Suspends = func(f faults.Fault) bool { return s.Setting.KindOf(f) == Crashes }
		}, "stop app", "kill app"},
		"only odd input": {func(s *Search) { s.Selection = Selection{string(OddInput)} }, "hold fetch", "kill"},
	} {
		s := shopSearch(string(Dense), Shard{})
		c.change(s)
		if text := textOf(s.List()); !strings.Contains(text, c.has) || strings.Contains(text, c.lacks) {
			t.Errorf("%s: the rounds must have %q and lack %q:\n%s", name, c.has, c.lacks, text)
		}
	}
}

func TestDenseRoundsHaveOnlyTheOddRecordsThatWereSurvived(t *testing.T) {
	mixed := func(fails func(Situation) bool) (list []Situation) {
		s := shopSearch(WholeList, Shard{})
		for stage := range s.Stages() {
			list = append(list, xslices.Filter(stage.Situations, Situation.IsOddAmongOthers)...)
			for _, x := range xslices.Filter(stage.Situations, fails) {
				s.Failed(x, "it crashes", "", "simrun try")
			}
		}
		return list
	}
	list := mixed(func(x Situation) bool { return x.Name == string(Tombstone) })
	if text := textOf(list); len(list) < 4 || strings.Contains(text, "tombstone") || strings.Count(text, "malformed") != len(list) {
		t.Fatal(text)
	}
	part, ok := list[1].RequiredPart(list[1].Round)
	if !ok || part.Advisory || slices.ContainsFunc(part.Round, isOddRecord) {
		t.Errorf("%+v", part)
	}
	if list := mixed(Situation.isOddInBatch); len(list) != 1 {
		t.Errorf("%q would repeat one warning", names(list))
	}
}

func TestADenseRoundShrinksToAnyTwoFaults(t *testing.T) {
	const defaultRuns = 20
	round := slices.MaxFunc(shopSearch(LikelyList, Shard{}).dense().listed, func(a, b Situation) int { return len(a.Round) - len(b.Round) }).Round
	for i, a := range round {
		for _, b := range round[:i] {
			got, _ := shrinkTo(Failure{Schedule: Schedule{round}}, defaultRuns, WithTime(a), WithTime(b))
			if got.Count() != 2 {
				t.Errorf("%v and %v: %v", a, b, got)
			}
		}
	}
}
