package service

import (
	"slices"
	"testing"

	"trial/internal/data/xslices"
)

func openSearch(seed uint64) *Search {
	s, m := shop(AllFaults)
	s.MayAddBrokers, s.MayAddPartitions = true, true
	return &Search{Setting: s, Map: m, Seed: seed, Selection: Selection{LikelyList}}
}

func TestTheWideClusterKeepsWhatIsFixed(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Setting, *Service)
		want   string
	}{
		"nothing":          {func(*Setting, *Service) {}, "8 brokers and 30 partitions"},
		"brokers":          {func(s *Setting, _ *Service) { s.MayAddBrokers = false }, "30 partitions"},
		"partitions":       {func(s *Setting, _ *Service) { s.MayAddPartitions = false }, "8 brokers"},
		"no group":         {func(_ *Setting, v *Service) { v.Groups = nil }, "8 brokers"},
		"its own topic":    {func(_ *Setting, v *Service) { v.Reads = []string{"orders", "g-table"} }, "8 brokers"},
		"a state store":    {func(_ *Setting, v *Service) { v.Writes = []string{"g-sums-changelog"} }, "8 brokers"},
		"a kind of faults": {func(s *Setting, _ *Service) { s.Kinds = []string{Crashes} }, ""},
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
	wide := xslices.Filter(list, func(x Situation) bool { return x.Size != nil })
	if len(wide) < len(list)/8 || len(wide) > len(list)/2 {
		t.Errorf("%d of %d situations are wide", len(wide), len(list))
	}
	for _, x := range other.Selected() {
		if slices.Contains(names(list), x.Name) && slices.Contains(names(wide), x.Name) != (x.Size != nil) {
			t.Errorf("%s has changed its size", x.Name)
		}
	}
	for _, x := range wide {
		if !parse(t, x.Faults().String()).Shape().IsWide() || x.Family != Dense && slices.ContainsFunc(x.Round, s.Setting.namesBroker) {
			t.Errorf("%s has the faults %v", x.Name, x.Faults())
		}
	}
	crashes := xslices.Filter(wide, func(x Situation) bool { return slices.ContainsFunc(x.Round, s.Setting.endsSession) })
	if len(crashes) == 0 || slices.ContainsFunc(crashes, func(x Situation) bool { return x.Family != Dense }) {
		t.Errorf("the wide cluster must have crashes, but only in dense rounds: %q", names(crashes))
	}
	if name := wide[0].Name; s.Named(name, false)[0].Size == nil || s.Named(name, true)[0].Size != nil {
		t.Errorf("%s must be wide only at its first try", name)
	}
}

func TestShrinkingTriesTheUsualSizeFirst(t *testing.T) {
	wide := parse(t, "0s start-with 8 brokers; 0s start-with 30 partitions; 1s kill app-1 for 1s")
	best, _ := shrinkTo(Failure{Schedule: wide}, 1, "kill")
	if best.Count() != 1 {
		t.Errorf("one run has left %v", best)
	}
}
