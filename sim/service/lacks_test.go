package service

import (
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
)

func searchIn(executor catalog.Place, selection ...string) *Search {
	s, m := shop(AllFaults)
	s.Executor, s.Deployed, s.Topics[0].Loaded = executor, nil, true
	v := &m.Services[0]
	v.Requests, v.SharesGroups, v.Peers = slices.Concat(decisive, frequent, starting), true, nil
	return &Search{Setting: s, Map: m, Seed: 1, Selection: selection}
}

func TestANameMeansTheSameForProgramsAndInLive(t *testing.T) {
	programs, live := searchIn(catalog.VirtualTime, WholeList), searchIn(catalog.Live, WholeList)
	all, own, lacks := programs.Selected(), live.Selected(), live.Lacks()
	for _, x := range own {
		same := xslices.Filter(all, func(y Situation) bool { return y.Name == x.Name })
		if x.ingredients != nil { // fewer values give other combinations
			same = programs.dense().named(x.Name, 1, programs.dense().odd)
		}
		if len(same) != 1 || same[0].Round.String() != x.Round.String() || same[0].Advisory != x.Advisory || same[0].Family != x.Family {
			t.Errorf("Live has %+v, and programs have %+v", x, same)
		}
	}
	for _, x := range all {
		isNamed := slices.ContainsFunc(x.Round, func(f faults.Fault) bool { return live.lack(f) != "" && strings.Contains(lacks, live.lack(f)) })
		if x.ingredients == nil && isNamed == slices.Contains(names(own), x.Name) {
			t.Errorf("%q must be either in the list of Live or in %q", x.Name, lacks)
		}
	}
}

func TestLacksNamesOnlyWhatIsSelected(t *testing.T) {
	unloaded, ownFaults := searchIn(catalog.Live, string(Load)), searchIn(catalog.Live, string(Lasting))
	unloaded.Map.Events = nil
	ownFaults.Setting.Possible = func(f faults.Fault) bool { return !Stays(f) }
	for s, want := range map[*Search]string{
		searchIn(catalog.VirtualTime, WholeList):  "",
		searchIn(catalog.Live, string(PeerFails)): "",
		searchIn(catalog.Live, LikelyList):        "clock changes, faults at lines of code, other loads, other numbers of replicas or partitions, retention and thread stalls",
		unloaded:                                  "input variations (they need SendEvery), other loads and retention",
		ownFaults:                                 "frozen replicas and sustained outages",
	} {
		if got := s.Lacks(); got != want {
			t.Errorf("%v lacks %q, want %q", s.Selection, got, want)
		}
	}
}
