package mistakes

import (
	"testing"

	"trial/sim/service/promise"
)

func TestAReleasedEntryAcceptsItsLossAfterThatHasGotACause(t *testing.T) {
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
