package unittests_test

import (
	"testing"

	"trial/clock"
	"trial/sim/service"
)

func TestWindowsBelongToTheEntryOfTheirMistake(t *testing.T) {
	const short, long = "app: kill in a window", "app: kill in a long window"
	for _, c := range []struct {
		entry, lists, run string
		length            clock.Duration
		want              bool
	}{
		{"cause unwatched pair", "a stop", "cause unwatched", clock.Minute, true}, // of a release
		{"no-cause unwatched pair", "a stop", "cause unwatched", 0, true},
		{"no-cause unwatched refusal", "a stop", "cause unwatched", 0, false},
		{"pair", "a stop", "cause", 0, false},
		{"cause pair", "a stop", "cause function", 0, false},
		{"cause unwatched pair", short, "cause unwatched", service.LongWindow, true},
		{"cause unwatched pair", short, "cause unwatched", clock.Minute, false},
		{"cause unwatched pair", long, "cause unwatched", clock.Minute, true},
		{"cause unwatched pair", long, "cause unwatched", 0, true},
	} {
		e, seen := loaded(dropped(c.entry)), dropped(c.run)
		seen.Window = &service.Window{WindowKind: service.WindowKind{Service: "app"}, Length: c.length}
		e.Situations, seen.Situations = []string{c.lists}, []string{seen.Window.Name(false)}
		if e.Covers(seen) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestTheMistakesOfARunStayAcceptedWithAKillInItsWindow(t *testing.T) {
	e, seen := dropped("no-cause unwatched refusal"), dropped("no-cause unwatched refusal unlisted")
	seen.Window = &service.Window{}
	alone := e.Covers(seen)
	seen.Source = &e
	if alone || !e.Covers(seen) {
		t.Errorf("accepted without its source: %t, and with it: %t", alone, e.Covers(seen))
	}
}
