package unittests_test

import (
	"slices"
	"strings"
	"testing"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

func searchIn(executor catalog.Place, selection ...string) *service.Search {
	s, m := shop(service.AllFaults)
	s.Executor, s.Deployed, s.Topics[0].Loaded = executor, nil, true
	v := &m.Services[0]
	v.Requests, v.SharesGroups, v.Peers = slices.Concat(workClasses, startClasses), true, nil
	return &service.Search{Setting: s, Map: m, Seed: 1, Selection: selection}
}

func TestANameMeansTheSameForProgramsAndInLive(t *testing.T) {
	programs, live := searchIn(catalog.VirtualTime, service.WholeList), searchIn(catalog.Live, service.WholeList)
	all, own, lacks := programs.Selected(), live.Selected(), live.Lacks()
	for _, x := range own {
		same := xslices.Filter(all, func(y service.Situation) bool { return y.Name == x.Name })
		if isDense(x) { // fewer values give other combinations
			same = programs.Named(x.Name, false)
		}
		if len(same) != 1 || same[0].Round.String() != x.Round.String() || same[0].Advisory != x.Advisory || same[0].Family != x.Family {
			t.Errorf("Live has %+v, and programs have %+v", x, same)
		}
	}
	for _, x := range all {
		isNamed := slices.ContainsFunc(x.Round, func(f faults.Fault) bool { return live.Lack(f) != "" && strings.Contains(lacks, live.Lack(f)) })
		if !isDense(x) && isNamed == slices.Contains(names(own), x.Name) {
			t.Errorf("%q must be either in the list of Live or in %q", x.Name, lacks)
		}
	}
}

func TestLacksNamesOnlyWhatIsSelected(t *testing.T) {
	unloaded, ownFaults := searchIn(catalog.Live, string(service.Load)), searchIn(catalog.Live, string(service.Lasting))
	unloaded.Map.Events = nil
	ownFaults.Setting.Possible = func(f faults.Fault) bool { return !service.Stays(f) }
	for s, want := range map[*service.Search]string{
		searchIn(catalog.VirtualTime, service.WholeList):  "",
		searchIn(catalog.Live, string(service.PeerFails)): "",
		searchIn(catalog.Live, service.LikelyList):        "clock changes, faults at lines of code, other loads, other numbers of replicas or partitions, retention and thread stalls",
		unloaded:  "input variations (they need SendEvery), other loads and retention",
		ownFaults: "frozen replicas and sustained outages",
	} {
		if got := s.Lacks(); got != want {
			t.Errorf("%v lacks %q, want %q", s.Selection, got, want)
		}
	}
}
