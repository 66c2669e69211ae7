package scenario

import (
	"slices"
	"testing"

	"trial/sim/cluster/plan"
)

func TestPatternsAreRefreshedSoonWhenPermissionsAreRevoked(t *testing.T) {
	revoking := 0
	for seed := uint64(1); seed <= 200; seed++ {
		p, err := Draw(seed, Options{Scenario: "all"})
		if err != nil {
			t.Fatal(err)
		}
		if !slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Revoke != 0 }) {
			continue
		}
		revoking++
		if ms := p.SettingOr("group.consumer.regex.refresh.interval.ms", 600_000); ms > 10_000 {
			t.Errorf("seed %d: patterns are refreshed every %d ms", seed, ms)
		}
	}
	if revoking == 0 {
		t.Fatal("no plan revokes a permission")
	}
}
