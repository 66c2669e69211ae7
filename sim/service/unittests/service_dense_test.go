package unittests_test

import (
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

func textOf(list []service.Situation) string {
	return service.Schedule(xslices.Map(list, func(x service.Situation) service.Round { return x.Round })).String()
}

const densePrefix, oddInBatch = "together: ", "together: a backlog + odd records"

func isDense(x service.Situation) bool { return strings.HasPrefix(x.Name, densePrefix) }

// denseRounds returns all that are listed for the shop.
func denseRounds() []service.Situation {
	return xslices.Filter(shopSearch(service.WholeList, service.Shard{}).Selected(), isDense)
}

func TestFewDenseRoundsHaveAllPossiblePairs(t *testing.T) {
	s := shopSearch(service.WholeList, service.Shard{})
	handedOut(s)
	listed := xslices.Filter(s.Coverage, func(r service.Result) bool { return r.Values != nil })
	values := xslices.Distinct(slices.Concat(xslices.Map(listed, func(r service.Result) []service.Ingredient { return r.Values })...))
	const dimensions, likelyValues = 8, 16 // each dimension may also have no value
	if len(values) != dimensions+likelyValues || len(listed) > 25 {
		t.Fatalf("%d rounds for the values %q", len(listed), values)
	}
	excludes := func(a, b service.Ingredient) bool {
		return a.Value == "a long downtime" && b.Value != "" && b.Dimension != "history" && b.Dimension != "ending"
	}
	possible := 0
	for i, a := range values {
		for _, b := range xslices.Filter(values[:i], func(b service.Ingredient) bool { return a.Dimension != b.Dimension && a.Value+b.Value != "" }) {
			isOdd := a.Value == "odd records" || b.Value == "odd records"
			isListed := slices.ContainsFunc(listed, func(r service.Result) bool {
				return r.Advisory == isOdd && slices.Contains(r.Values, a) && slices.Contains(r.Values, b)
			})
			if isListed == (excludes(a, b) || excludes(b, a)) {
				t.Errorf("%q with %q: listed is %v", a, b, isListed)
			}
			if isListed {
				possible++
			}
		}
	}
	if got := *s.Coverage.Pairs(); got != (service.Tuples{Occurred: possible, Possible: possible}) {
		t.Errorf("%v pairs, want %d", got, possible)
	}
	s.Passed(s.Named(listed[0].Name, false)[0], "a fault was skipped", nil)
	if got := s.Coverage.Pairs(); got.Occurred == possible || got.Possible != possible {
		t.Errorf("%v pairs, although a round has not occurred", got)
	}
}

func TestTheDefaultHasEachDenseCondition(t *testing.T) {
	s := shopSearch(service.LikelyList, service.Shard{})
	short := xslices.Filter(s.Selected(), isDense)
	valuesOf := func(x service.Situation) []string { return strings.Split(x.Name[len(densePrefix):], " + ") }
	for _, x := range denseRounds() {
		for _, v := range valuesOf(x) {
			if !slices.ContainsFunc(short, func(y service.Situation) bool { return slices.Contains(valuesOf(y), v) }) {
				t.Errorf("the default lacks %q", v)
			}
		}
		if len(s.Named(x.Name, false)) != 1 {
			t.Errorf("%q cannot be selected", x.Name)
		}
	}
	if odd := xslices.Filter(short, service.Situation.IsOddAmongOthers); len(odd) != 1 || odd[0].Name != oddInBatch {
		t.Errorf("the default has %q", names(odd))
	}
}

func TestAFurtherSearchCoversAllTriplesWithRoundsThatTheirNamesFindAgain(t *testing.T) {
	s := shopSearch(service.WholeList, service.Shard{})
	handedOut(s)
	for n := 0; ; n++ {
		x, _ := s.Next()
		if strings.HasSuffix(x.Name, ", variant 1") {
			break
		}
		read, named := parse(t, x.Round.String()), s.Named(x.Name, false)
		if read.String() != x.Round.String() || textOf(named) != x.Round.String() || !s.Survivable(x.Round) || n > 500 {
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
		change     func(*service.Search)
		has, lacks string
	}{
		"only the network":   {func(s *service.Search) { s.Setting.Kinds = []string{service.Network} }, "slow", "stop"},
		"a load of requests": {func(s *service.Search) { s.Map.Services[0].Reads = nil }, "pause app-1, app-2", "hold fetch"},
		"one replica":        {func(s *service.Search) { s.Map.Services[0].Machines = []string{"app-1"} }, "stop app-1", "app-2"},
		"a spared database":  {func(s *service.Search) { s.Setting.Dependencies, s.Setting.Spared = nil, []string{"db"} }, "endpoint", "db"},
		"unless crashes": {func(s *service.Search) {
			s.Setting.Suspends = func(f faults.Fault) bool { return s.Setting.KindOf(f) == service.Crashes }
		}, "stop app", "kill app"},
		"only odd input": {func(s *service.Search) { s.Selection = service.Selection{string(service.OddInput)} }, "hold fetch", "kill"},
	} {
		s := shopSearch(string(service.Dense), service.Shard{})
		c.change(s)
		if text := textOf(s.List()); !strings.Contains(text, c.has) || strings.Contains(text, c.lacks) {
			t.Errorf("%s: the rounds must have %q and lack %q:\n%s", name, c.has, c.lacks, text)
		}
	}
}

func TestDenseRoundsHaveOnlyTheOddRecordsThatWereSurvived(t *testing.T) {
	mixed := func(fails func(service.Situation) bool) (list []service.Situation) {
		s := shopSearch(service.WholeList, service.Shard{})
		for stage := range s.Stages() {
			list = append(list, xslices.Filter(stage.Situations, service.Situation.IsOddAmongOthers)...)
			for _, x := range xslices.Filter(stage.Situations, fails) {
				s.Failed(x, "it crashes", "", "simrun try")
			}
		}
		return list
	}
	list := mixed(func(x service.Situation) bool { return x.Name == string(service.Tombstone) })
	if text := textOf(list); len(list) < 4 || strings.Contains(text, "tombstone") || strings.Count(text, "malformed") != len(list) {
		t.Fatal(text)
	}
	part, ok := list[1].RequiredPart(list[1].Round)
	if !ok || part.Advisory || slices.ContainsFunc(part.Round, func(f faults.Fault) bool { return new(service.Setting).FamilyOf(f) == service.OddInput }) {
		t.Errorf("%+v", part)
	}
	if list := mixed(func(x service.Situation) bool { return x.Name == oddInBatch }); len(list) != 1 {
		t.Errorf("%q would repeat one warning", names(list))
	}
}

func TestADenseRoundShrinksToAnyTwoFaults(t *testing.T) {
	const defaultRuns = 20
	round := slices.MaxFunc(denseRounds(), func(a, b service.Situation) int { return len(a.Round) - len(b.Round) }).Round
	for i, a := range round {
		for _, b := range round[:i] {
			got, _ := shrinkTo(service.Failure{Schedule: service.Schedule{round}}, defaultRuns, service.WithTime(a), service.WithTime(b))
			if got.Count() != 2 {
				t.Errorf("%v and %v: %v", a, b, got)
			}
		}
	}
}
