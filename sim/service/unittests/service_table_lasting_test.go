package unittests_test

import (
	"slices"
	"strings"
	"testing"

	"trial/sim/service"
)

func TestLastingFaultsAndShapesNeedTheirConditions(t *testing.T) {
	for _, c := range []struct {
		name    string
		without func(*service.Setting, *service.Service)
	}{
		{"the coordinator stays dead", func(s *service.Setting, _ *service.Service) { s.Brokers = 2 }},
		{"a replica stays dead", func(_ *service.Setting, v *service.Service) { v.SharesGroups = false }},
		{"a replica stays dead", func(_ *service.Setting, v *service.Service) { v.Volumes = []string{"data"} }},
		{"a single partition, and each replica restarts", func(s *service.Setting, _ *service.Service) { s.OpenPartitions = false }},
		{"one replica with many partitions, and connections break", func(s *service.Setting, _ *service.Service) { s.OpenReplicas = nil }},
	} {
		s, m := shop(service.AllFaults)
		s.OpenReplicas, m.Services[0].SharesGroups = []string{"app"}, true
		before := slices.Contains(names(s.Situations(m, 1, false)), "app: "+c.name)
		c.without(s, &m.Services[0])
		after := slices.Contains(names(s.Situations(m, 1, false)), "app: "+c.name)
		if !before || after {
			t.Errorf("%s is listed with its condition: %v, and without it: %v", c.name, before, after)
		}
	}
}

func TestOnlyAnIdleStopLosesItsPeerForGood(t *testing.T) {
	for text, want := range map[string]bool{
		"0s silence for 60s; 11s kill n1 for 45s; 13s stop app-1 for 1s": true,
		"0s silence for 60s; 11s kill n1 for 45s; 13s stop app-2 for 1s": false,
		"0s silence for 60s; 1s kill n1 for 45s; 13s stop app-1 for 1s":  false,
		"0s silence for 60s; 11s kill n1 for 1s; 13s stop app-1 for 1s":  false,
		"11s kill n1 for 45s; 13s stop app-1 for 1s":                     false,
	} {
		longer := parse(t, text)[0].WithoutReturn("app-1")
		if slices.ContainsFunc(longer, service.Stays) != want {
			t.Errorf("%s becomes %v", text, longer)
		}
	}
}

func TestWrongShapesAreRefused(t *testing.T) {
	for _, line := range []string{"0s start-with", "0s start-with 0 partitions", "0s start-with 1001 partitions", "0s start-with 3 replicas", "0s start-with 10 brokers",
		"0s start-with 8 brokers now", "0s start-alone", "x start-alone app"} {
		_, err := service.ParseEntry(line)
		if err == nil {
			t.Errorf("%q is accepted", line)
		}
	}
}

func TestLostResponsesMeetARefusalWhereThatIsPossible(t *testing.T) {
	const lost = "app: responses to produce are lost"
	for kind, want := range map[string]string{service.AllFaults: lost + ", and a retry is refused", service.Network: lost} {
		s, m := shop(kind)
		list := slices.DeleteFunc(s.Situations(m, 1, false), func(x service.Situation) bool { return !x.Likely() || !strings.HasPrefix(x.Name, lost) })
		if got := names(list); !slices.Equal(got, []string{want}) {
			t.Errorf("faults %s: got %q, want only %q", kind, got, want)
		}
	}
}
