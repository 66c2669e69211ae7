package causes

import (
	"testing"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

func TestTheLinesThatTellMostAreChosen(t *testing.T) {
	lines := []ledger.Printed{{At: 1, Text: "got rec-1"}, {At: 1, Text: "tick 1"}}
	for _, text := range []string{"tick 2", "got rec-70", "got rec-7", "got rec-8", "reconnecting", "Error 1", "\tat Error.java", "Error 22", "Error 333"} {
		lines = append(lines, ledger.Printed{At: 5, Text: text})
	}
	got := telling(lines, 2, 9, "rec-7")
	if len(got) != 2 || got[0].Text != "Error 1" || got[0].times != 3 || got[1].Text != "got rec-7" || got[1].times != 1 {
		t.Errorf("%+v", xslices.Map(got, func(a *alike) alike { return *a }))
	}
	if got := telling(lines[:3], 2, 9, "rec-7"); len(got) > 0 {
		t.Errorf("a usual line is chosen: %+v", got[0])
	}
}

func TestAFatalErrorIsToldAmongTimeouts(t *testing.T) {
	lines := []ledger.Printed{{At: 1, Text: "the session timed out"}, {At: 2, Text: "a heartbeat timed out"}, {At: 3, Text: "Fatal error: fenced"}}
	if got := telling(lines, 0, 9, "")[0].Printed; got != lines[2] {
		t.Errorf("the first line is %q, want the fatal error", got.Text)
	}
}

func TestARequestWithoutAKnownServerShowsTheErrorWithItsID(t *testing.T) {
	lines := []ledger.Printed{{At: 1, Text: "got rec-7"}, {At: 2, Text: "ERROR dropping rec-70"}, {At: 3, Text: "ERROR dropping rec-7"}}
	s := newTimeline(&ledger.Ledger{Machines: []string{"app-1"}, Printed: func(string) []ledger.Printed { return lines }})
	if s.printedByAny("rec-7"); len(s.Entries) != 1 || s.Entries[0].Line != "ERROR dropping rec-7" {
		t.Errorf("%v", s.Entries)
	}
}

func TestAFaultOfSeveralMachinesIsShownOnce(t *testing.T) {
	s := newTimeline(&ledger.Ledger{History: &ledger.History{}, Faults: ledger.Faults{{At: 1, Spec: faults.Fault{Action: faults.Pause}, Nodes: []string{"app-1", "db"}}}})
	s.hit("app-1", 0, 9)
	if s.hit("db", 0, 9); len(s.Entries) != 1 {
		t.Errorf("got %v, want one entry", s.Entries)
	}
}
