package report

import (
	"slices"
	"testing"

	"trial/sim/service/promise"
	"trial/try/internal/blame"
	"trial/try/internal/verdict"
)

func TestALineThatSkipsARecordIsItsPlaceWithoutACommit(t *testing.T) {
	for kind, want := range map[promise.Symptom]bool{promise.Lost: true, promise.Crashing: false} {
		roles := locatingRoles(false, false, &verdict.Failure{Failure: promise.Failure{Kind: kind}})
		if slices.Contains(roles, blame.Unusual) != want {
			t.Errorf("%s has the roles %v", kind, roles)
		}
	}
}
