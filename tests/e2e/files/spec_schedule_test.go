package files

import (
	"slices"
	"strings"
	"testing"
	"time"

	"trial/faults"
	"trial/sim/service"
	"trial/sim/service/spec"
)

func withDatabase(kinds string) *spec.Spec {
	s, err := givenFaults(kinds)
	if err != nil {
		panic(err)
	}
	return s
}

func TestGeneratedFaultsAreParsedAsTheyArePrinted(t *testing.T) {
	s := withDatabase("all")
	for seed := range uint64(50) {
		schedule := s.Setting(false).Draw(seed, 10)
		if parsed, err := s.ParseSchedule(schedule.String()); err != nil || parsed.String() != schedule.String() || parsed.Count() < 10 {
			t.Errorf("%v\nis parsed as\n%v: %v", schedule, parsed, err)
		}
		if short := s.Setting(false).Draw(seed, 3); !strings.HasPrefix(schedule.String(), short.String()) {
			t.Errorf("%v\ndoes not begin with\n%v", schedule, short)
		}
	}
}

func TestAKindHasOnlyItsFaults(t *testing.T) {
	for kind, allowed := range map[string][]faults.Action{
		service.Deployments: {faults.Stop},
		service.Crashes:     {faults.Kill, faults.Power, faults.Pause, faults.Stall},
		service.Network:     {faults.Cut, faults.Clog, faults.Slow, faults.Reset},
		service.Brokers:     {faults.Kill, faults.Stop, faults.Pause},
	} {
		for _, round := range withDatabase(kind).Setting(false).Draw(1, 40) {
			for _, f := range round {
				onService := f.Left[0].Node == "db" || strings.HasPrefix(f.Left[0].Node, "app")
				if !slices.Contains(allowed, f.Action) || kind != service.Network && onService == (kind == service.Brokers) || time.Duration(f.At) > 20*time.Second {
					t.Errorf("%s: %v", kind, f)
				}
			}
			if len(round) == 0 || kind == service.Brokers && len(round) > 1 {
				t.Errorf("%s: a round has %d faults", kind, len(round))
			}
		}
	}
}
