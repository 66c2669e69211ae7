package unittests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/sim/service"
)

func shopSearch(list string, shard service.Shard) *service.Search {
	setting, m := shop(service.AllFaults)
	return &service.Search{Setting: setting, Map: m, Seed: 1, Selection: service.Selection{list}, Shard: shard}
}

// handedOut returns the sorted names of all runs of a search that passes.
func handedOut(s *service.Search) (names []string) {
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
	whole := handedOut(shopSearch(service.LikelyList, service.Shard{}))
	for first := range 2 {
		var all []string
		for n := range 4 {
			shard, _ := service.ParseShard(fmt.Sprint(first+n, "/4"))
			all = append(all, handedOut(shopSearch(service.LikelyList, shard))...)
		}
		slices.Sort(all)
		if !slices.Equal(all, whole) {
			t.Errorf("shards from %d have %d runs, and one search has %d", first, len(all), len(whole))
		}
	}
}

func TestItsRunsAddNothingToTheQuickList(t *testing.T) {
	if names := handedOut(shopSearch(service.QuickList, service.Shard{})); len(names) != len(shopSearch(service.QuickList, service.Shard{}).List()) {
		t.Errorf("%q", names)
	}
}

func TestTheDefaultBeginsWithTheQuickList(t *testing.T) {
	quick, short := names(shopSearch(service.QuickList, service.Shard{}).List()), names(shopSearch(service.LikelyList, service.Shard{}).List())
	if !slices.Equal(quick, short[:len(quick)]) {
		t.Errorf("%q, want %q", short[:len(quick)], quick)
	}
}

// tools/scoreboard has shown that these find the most bugs for their cost.
func TestTheHeadOfTheListHasItsOrder(t *testing.T) {
	s := shopSearch(service.LikelyList, service.Shard{})
	s.Map.Services[0].WritesFiles = true
	want := []string{
		"app: kill after commit", "app: kill before send", "a rollout", "app: kill before commit", "app: db is away, and then the replica is killed",
		"app: endpoint refuses, and then the replica is killed", "app: its records do not arrive, and then the replica is killed", "app: db is killed",
		"app: its volume is full", "app: it may not write for a minute", "app: endpoint responds with 429", "app: a backlog after downtime",
		"app: partitions move away and come back", "app: endpoint is away, and then the replica is killed",
		"app: a pause beyond the session before send, and the load ends during it", "app: pause beyond the session before commit",
		"app: retriable errors for its work", "app: responses of db are lost", "app: partitions are added", "app: responses to offset-commit are lost",
		"app: kill after call to db", "app: short pause before call 2 to db",
	}
	if got := names(s.List())[:len(want)]; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestANameFindsItsSituationAfterAnEdit(t *testing.T) {
	s := shopSearch(service.LikelyList, service.Shard{})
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
	s := shopSearch(service.LikelyList, service.Shard{})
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
