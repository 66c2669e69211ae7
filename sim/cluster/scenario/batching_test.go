package scenario

import (
	"testing"

	"trial/sim/cluster/plan"
)

func TestCoordinatorWritesOutlastAWaitingFollower(t *testing.T) {
	var p plan.Plan
	p.Offer("replica.fetch.min.bytes", "1198")
	p.Offer("offsets.commit.timeout.ms", "135")
	refit(&p)
	if ms := p.SettingOr("offsets.commit.timeout.ms", 0); ms <= 500 {
		t.Errorf("a write times out after %d ms, before the follower's fetch returns", ms)
	}
}
