package service

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func shopSearch(list string, shard Shard) *Search {
	setting, m := shop(AllFaults)
	return &Search{Setting: setting, Map: m, Seed: 1, Selection: Selection{list}, Shard: shard}
}

// handedOut returns the sorted names of all runs of a search that passes.
func handedOut(s *Search) (names []string) {
	for stage := range s.Stages() {
		for _, x := range stage.Situations {
			names = append(names, x.Name)
			s.Passed(x, "", nil)
		}
		if stage.History {
			names = append(names, "history")
		}
	}
	return slices.Sorted(slices.Values(names))
}

func TestShardsDivideTheListWithoutOverlap(t *testing.T) {
	for first := range 2 {
		var all []string
		for n := range 4 {
			shard, _ := ParseShard(fmt.Sprint(first+n, "/4"))
			all = append(all, handedOut(shopSearch(LikelyList, shard))...)
		}
		slices.Sort(all)
		if whole := handedOut(shopSearch(LikelyList, Shard{})); !slices.Equal(all, whole) {
			t.Errorf("shards from %d have %d runs, and one search has %d", first, len(all), len(whole))
		}
	}
}

func TestItsRunsAddNothingToTheQuickList(t *testing.T) {
	if names := handedOut(shopSearch(QuickList, Shard{})); len(names) != len(shopSearch(QuickList, Shard{}).List()) {
		t.Errorf("%q", names)
	}
}

func TestTheDefaultBeginsWithTheQuickList(t *testing.T) {
	quick, short := names(shopSearch(QuickList, Shard{}).List()), names(shopSearch(LikelyList, Shard{}).List())
	if !slices.Equal(quick, short[:len(quick)]) {
		t.Errorf("%q, want %q", short[:len(quick)], quick)
	}
}

func TestEachPlaceOfTheHeadHasASituation(t *testing.T) {
	s := shopSearch(WholeList, Shard{})
	s.Map.Services[0].WritesFiles = true
	all := s.List()
	for p := place(1); p < afterHead; p++ {
		if !slices.ContainsFunc(all, func(x Situation) bool { return x.rank.place == p }) {
			t.Errorf("no situation has place %d", p)
		}
	}
}

func TestANameFindsItsSituationAfterAnEdit(t *testing.T) {
	s := shopSearch(LikelyList, Shard{})
	v := &s.Map.Services[0]
	v.Lines, v.Coordinator, v.Groups, v.Steps = []string{"app.py:41"}, "n3", []string{"other"}, nil
	for name, want := range map[string]string{
		"app: kill at app.py:12":                    "app.py:41",
		"app: the coordinator is killed":            "kill n3",
		"app: kill after commit":                    "after commit",
		"app: n9 is cut off from the other brokers": "cut n",
	} {
		if list := s.Named(name, false); len(list) == 0 || !strings.Contains(list[0].Round.String(), want) {
			t.Errorf("%s: %v", name, list)
		}
	}
	if list := s.Named("app: kill at other.py:41", false); len(list) > 0 {
		t.Error(list)
	}
}

func TestThePlanCountsASecondTryOnce(t *testing.T) {
	s := shopSearch(LikelyList, Shard{})
	for stage := range s.Stages() {
		planned := s.Planned(stage)
		for _, x := range stage.Situations {
			s.Passed(x, "it was too late", nil)
		}
		if want := s.Coverage.Tried() + stage.Later; planned != want {
			t.Errorf("%d are planned, want %d", planned, want)
		}
	}
}
