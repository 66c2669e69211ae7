package report

import (
	"slices"
	"testing"

	"trial/sim/service/blame"
	"trial/sim/service/promise"
	"trial/try/internal/ruling"
)

func TestALineThatSkipsARecordIsItsPlaceWithoutACommit(t *testing.T) {
	for kind, want := range map[promise.Symptom]bool{promise.Lost: true, promise.Crashing: false} {
		roles := locatingRoles(false, false, &ruling.Failure{Failure: promise.Failure{Kind: kind}})
		if slices.Contains(roles, blame.Unusual) != want {
			t.Errorf("%s has the roles %v", kind, roles)
		}
	}
}
