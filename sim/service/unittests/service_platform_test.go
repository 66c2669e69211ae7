package unittests_test

import (
	"slices"
	"strings"
	"testing"

	"trial/sim/service"
)

func TestReceiversComeFirst(t *testing.T) {
	m := service.Map{Services: []service.Service{
		{Name: "shop", Writes: []string{"orders"}, Peers: []service.Peer{{Name: "prices-1"}}},
		{Name: "billing", Reads: []string{"orders", "retries"}, Writes: []string{"invoices", "retries"}},
		{Name: "prices", Machines: []string{"prices-1"}},
		{Name: "mail", Reads: []string{"invoices"}},
	}}
	if got := m.ReceiversFirst(); !slices.Equal(got, []string{"mail", "billing", "prices", "shop"}) {
		t.Error(got)
	}
}

func TestOnlyARunThatRollsForwardFirstStaysOnThePreviousRelease(t *testing.T) {
	for text, want := range map[string]bool{ // unordered: separate cases
		"1s kill app-1 for 1s; 2s roll-forward app, api": true, "1s roll-halfway app": true, "calm / 1s roll-forward": false, "9s roll-forward; 1s roll-back": false,
	} {
		if s := parse(t, text); s.StaysOnPrevious() != want || s.String() != text {
			t.Errorf("%s is read as %v, and stays: %v", text, s, !want)
		}
	}
	for _, line := range []string{"1s roll-forward for 3s", "1s roll-halfway", "1s watch-liveness app", "soon roll-back"} {
		if _, err := service.ParseEntry(line); err == nil || !strings.Contains(err.Error(), "write it as in: 2s ") {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestOnlyRollingForwardIsRequired(t *testing.T) {
	s, m := shop(service.AllFaults)
	for _, x := range s.Situations(m, 1, false) {
		text := x.Round.String()
		if advisory := x.Family == service.Probes || strings.Contains(text, string(service.RollBack)); (x.Family == service.Probes || x.Family == service.Releases) && x.Advisory != advisory {
			t.Errorf("%s is advisory: %v", text, x.Advisory)
		}
	}
	s.Deployed = nil
	if slices.ContainsFunc(s.Situations(m, 1, false), func(x service.Situation) bool { return slices.ContainsFunc(x.Round, service.OfPlatform) }) {
		t.Error("a service without a description of its platform has situations for it")
	}
}
