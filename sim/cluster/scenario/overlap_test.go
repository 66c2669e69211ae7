package scenario

import (
	"slices"
	"testing"

	"trial/faults"
	"trial/sim/cluster/plan"
)

func TestTheDefaultRunActsInsideFaultsAndHasLongTimeouts(t *testing.T) {
	counts := map[string]int{}
	for seed, p := range corePlans()[:500] {
		anyClient := func(is func(plan.Client) bool) bool { return slices.ContainsFunc(p.Clients, is) }
		for name, has := range map[string]bool{
			"a triggered restart":      slices.ContainsFunc(p.Faults, faults.Fault.Anchored),
			"a config change":          len(p.Updates) > 0,
			"a late client":            anyClient(func(c plan.Client) bool { return c.StartMs > 4000 }),
			"a long rebalance timeout": anyClient(func(c plan.Client) bool { return c.MaxPollMs == 300_000 }),
		} {
			counts[name] += map[bool]int{true: 1}[has]
		}
		// Seeds 910030 and 0x660b310 failed with these combinations, which a careful producer doesn't support.
		if anyClient(func(c plan.Client) bool { return c.Careful != 0 }) && anyClient(func(c plan.Client) bool { return c.MaxMessage+c.Recreate != 0 }) {
			t.Errorf("seed %d has a careful producer, and an operator that changes its topic", seed)
		}
	}
	for name, n := range counts {
		if n < 10 {
			t.Errorf("only %d plans have %s", n, name)
		}
	}
}
