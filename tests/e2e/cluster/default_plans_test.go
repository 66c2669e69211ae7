package cluster_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"trial/client"
	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

// corePlans has the default run's plan for each seed below 1000. Tests must not change them.
var corePlans = sync.OnceValue(func() []plan.Plan {
	plans := make([]plan.Plan, 1000)
	for seed := range plans {
		p, err := cluster.Draw(uint64(seed), cluster.Options{Scenario: plan.Core})
		if err != nil {
			panic(fmt.Sprintf("seed %d: %v", seed, err))
		}
		plans[seed] = p
	}
	return plans
})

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

func TestCoreKeepsTheTombstonesOfTransactionalIDsAndMembers(t *testing.T) {
	for seed, p := range corePlans() {
		hasMembers := slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Protocol == client.ConsumerProtocol })
		if (hasMembers || p.Setting("transactional.id.expiration.ms") != "") && p.Setting("log.cleaner.delete.retention.ms") != "" {
			t.Errorf("seed %d has the configs %v", seed, p.Settings)
		}
	}
}

func TestCoreKeepsTheFaultBudgetWithOneInSyncReplica(t *testing.T) {
	keepsOne := func(c plan.Client) bool { return c.MinISR < 2 && (c.Throttle != 0 || c.Anew != 0) }
	for seed, p := range corePlans() {
		if p.ELR && p.MinISR(p.Topics[0].Name) < 2 || slices.ContainsFunc(p.Clients, keepsOne) {
			t.Errorf("seed %d:\n%s", seed, p)
		}
	}
}

func TestProducersThatShareATransactionalIDKeepTheirRelease(t *testing.T) {
	for seed, p := range corePlans() {
		for _, c := range p.Clients {
			shared := slices.ContainsFunc(p.Clients, func(o plan.Client) bool { return c.TxnID != 0 && o.TxnID == c.TxnID && o.Name != c.Name })
			if v := c.Versions(); shared && v[0].Release != v[len(v)-1].Release {
				t.Errorf("seed %d: %s changes its release", seed, c.Name)
			}
		}
	}
}
