package unittests_test

import (
	"regexp"
	"slices"
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
)

func openSearch(seed uint64) *service.Search {
	s, m := shop(service.AllFaults)
	s.MayAddBrokers, s.MayAddPartitions = true, true
	return &service.Search{Setting: s, Map: m, Seed: seed, Selection: service.Selection{service.LikelyList}}
}

func TestTheWideClusterKeepsWhatIsFixed(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*service.Setting, *service.Service)
		want   string
	}{
		"nothing":          {func(*service.Setting, *service.Service) {}, "8 brokers and 30 partitions"},
		"brokers":          {func(s *service.Setting, _ *service.Service) { s.MayAddBrokers = false }, "30 partitions"},
		"partitions":       {func(s *service.Setting, _ *service.Service) { s.MayAddPartitions = false }, "8 brokers"},
		"no group":         {func(_ *service.Setting, v *service.Service) { v.Groups = nil }, "8 brokers"},
		"its own topic":    {func(_ *service.Setting, v *service.Service) { v.Reads = []string{"orders", "g-table"} }, "8 brokers"},
		"a state store":    {func(_ *service.Setting, v *service.Service) { v.Writes = []string{"g-sums-changelog"} }, "8 brokers"},
		"a kind of faults": {func(s *service.Setting, _ *service.Service) { s.Kinds = []string{service.Crashes} }, ""},
	} {
		s := openSearch(1)
		c.change(s.Setting, &s.Map.Services[0])
		if got := s.Wide().Numbers(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTheDivisionDependsOnNeitherTheSeedNorOtherRows(t *testing.T) {
	s, other := openSearch(1), openSearch(2)
	other.Map.Services[0].Peers = nil
	list := s.Selected()
	wide := xslices.Filter(list, func(x service.Situation) bool { return x.Size != nil })
	if len(wide) < len(list)/8 || len(wide) > len(list)/2 {
		t.Errorf("%d of %d situations are wide", len(wide), len(list))
	}
	for _, x := range other.Selected() {
		if slices.Contains(names(list), x.Name) && slices.Contains(names(wide), x.Name) != (x.Size != nil) {
			t.Errorf("%s has changed its size", x.Name)
		}
	}
	namesBroker := regexp.MustCompile(`\bn[1-3]\b`)
	for _, x := range wide {
		if !parse(t, x.Faults().String()).Shape().IsWide() || x.Family != service.Dense && namesBroker.MatchString(x.Round.String()) {
			t.Errorf("%s has the faults %v", x.Name, x.Faults())
		}
	}
	endsSession := func(f faults.Fault) bool { return f.Action != faults.Stop && s.Setting.FamilyOf(f) == service.Ends }
	crashes := xslices.Filter(wide, func(x service.Situation) bool { return slices.ContainsFunc(x.Round, endsSession) })
	if len(crashes) == 0 || slices.ContainsFunc(crashes, func(x service.Situation) bool { return x.Family != service.Dense }) {
		t.Errorf("the wide cluster must have crashes, but only in dense rounds: %q", names(crashes))
	}
	if name := wide[0].Name; s.Named(name, false)[0].Size == nil || s.Named(name, true)[0].Size != nil {
		t.Errorf("%s must be wide only at its first try", name)
	}
}

func TestShrinkingTriesTheUsualSizeFirst(t *testing.T) {
	wide := parse(t, "0s start-with 8 brokers; 0s start-with 30 partitions; 1s kill app-1 for 1s")
	best, _ := shrinkTo(service.Failure{Schedule: wide}, 1, "kill")
	if best.Count() != 1 {
		t.Errorf("one run has left %v", best)
	}
}
