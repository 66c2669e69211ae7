package unittests_test

import (
	"testing"

	"trial/sim/service"
	"trial/sim/service/search"
	"trial/sim/verdict"
)

func TestAKeptFailureThatNeedsShortTCPTimeoutsStillFails(t *testing.T) {
	for text, fails := range map[string]bool{"1s cut app-1 | n1 for 70s": true, "1s pause n1 for 70s": false} {
		e := scriptedLoss
		e.Situation, e.Faults = "an old one", text
		x := &script{habit: only(loses, e.Situation), needs: service.ShortTCPTimeouts}
		s := x.search(t.Context(), search.Plan{Kept: []search.Kept{{Entry: e}}})
		if got := verdictOf(s); fails != (got == verdict.Fail) {
			t.Errorf("%s: %v", text, got)
		}
	}
}
