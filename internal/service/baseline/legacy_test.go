package baseline

import (
	"testing"

	"trial/internal/service/promise"
)

func TestAStoredEntryAcceptsItsLossAfterThatHasGotACause(t *testing.T) {
	old := Entry{Accepted: "known", Kind: promise.Lost, Harm: "standstill", Situations: []string{"app: partitions are added"}}
	seen := Entry{Kind: promise.Lost, Harm: "silent-loss", Step: "delivery", Cause: "starts-at-end", Situations: old.Situations}
	if old.Covers(seen) {
		t.Error("it accepts a loss that its release would have told apart")
	}
	seen.NewlyExplained = true
	if !old.Covers(seen) {
		t.Error("it does not accept its own loss")
	}
	seen.Situations = []string{"app: kill after commit"}
	if old.Covers(seen) {
		t.Error("it accepts another situation")
	}
}

func TestAStoredEntryAcceptsItsBugOnlyInLaterScenarios(t *testing.T) {
	undiagnosed := dropped("no-cause guessed pair") // of version 1 or 2
	for _, c := range []struct {
		entry Entry
		run   string
		since int
		want  bool
	}{
		{undiagnosed, "no-cause cause guessed pair unlisted", 2, true},
		{undiagnosed, "no-cause cause guessed pair unlisted", 1, false},
		{undiagnosed, "no-cause cause guessed refusal unlisted", 2, false},
		{early(""), "no-cause refusal unlisted", 3, true},
		{early(""), "no-cause unlisted", 3, true},
		{early(""), "no-cause cause unlisted refusal", 3, true},
		{early(""), "no-cause cause unlisted", 2, false}, // its under: list shows that version 2 wrote it
		{early(""), "unlisted", 3, false},                // in a handler
		{early(""), "no-cause harm unlisted", 3, false},
	} {
		seen := dropped(c.run)
		seen.Since = c.since
		if c.entry.Covers(seen) != c.want {
			t.Errorf("%q since version %d: want %t", c.run, c.since, c.want)
		}
	}
}
