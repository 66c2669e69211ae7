package unittests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// quoted loses the record rec-7 while app-1 prints some lines, and returns those that the story has.
func quoted(t *testing.T, before []string, during ...string) (told []string) {
	s := newScene(t, "rec-1", "rec-7")
	s.fetch("app-1", 0)
	s.write("app-1", 0)
	lines := xslices.Map(before, func(text string) promise.Printed { return promise.Printed{At: s.now, Text: text} })
	s.fetch("app-1", 1)
	lines = append(lines, xslices.Map(during, func(text string) promise.Printed { return promise.Printed{At: s.now + time.Second/2, Text: text} })...)
	s.commit("app-1", 2, 0)
	s.check.Printed = func(string) []promise.Printed { return lines }
	return outputIn(s.broken(promise.AtLeastOnce))
}

func outputIn(f *promise.Failure) []string {
	quotes := xslices.Filter(f.Events, func(e promise.Event) bool { return e.Kind == ledger.Output })
	return xslices.Map(quotes, func(e promise.Event) string { return fmt.Sprint(e.Line, " x", e.Count) })
}

func TestTheLinesThatTellMostAreChosen(t *testing.T) {
	usual := []string{"got rec-1", "tick 1"}
	got := quoted(t, usual, "tick 2", "got rec-70", "got rec-7", "got rec-8", "reconnecting", "Error 1", "\tat Error.java", "Error 22", "Error 333")
	if slices.Sort(got); !slices.Equal(got, []string{"Error 1 x3", "got rec-7 x1"}) {
		t.Errorf("%q", got)
	}
	if got := quoted(t, usual, "tick 2"); len(got) > 0 {
		t.Errorf("a usual line is chosen: %q", got)
	}
}

func TestAFatalErrorIsToldAmongTimeouts(t *testing.T) {
	got := quoted(t, nil, "the session timed out", "a heartbeat timed out", "Fatal error: fenced")
	if !slices.Contains(got, "Fatal error: fenced x1") {
		t.Errorf("%q lacks the fatal error", got)
	}
}

func TestARequestWithoutAKnownServerShowsTheErrorWithItsID(t *testing.T) {
	lines := []promise.Printed{{At: 1, Text: "got rec-7"}, {At: 2, Text: "ERROR dropping rec-70"}, {At: 3, Text: "ERROR dropping rec-7"}}
	s := newScene(t)
	b := &promise.Check{Kind: promise.AtLeastOnce, Records: promise.Records{promise.Request{Body: "rec-7", Answered: 4}.Record()}, Sent: s.w.Sent,
		Machines: []string{"app-1"}, Printed: func(string) []promise.Printed { return lines }}
	b.Broken()
	if got := outputIn(s.explain(b)); !slices.Equal(got, []string{"ERROR dropping rec-7 x1"}) {
		t.Errorf("%q", got)
	}
}

func TestAFaultOfSeveralMachinesIsShownOnce(t *testing.T) {
	s := started(t)
	s.check.Dependencies = func(string) []string { return []string{"db", "cache"} }
	s.fetch("app-1", 1)
	s.fault("pause db, cache for 1s", time.Second)
	s.commit("app-1", 2, 0)
	if text := outline(s.broken(promise.AtLeastOnce)); strings.Count(text, "fault pause") != 1 {
		t.Error(text)
	}
}
