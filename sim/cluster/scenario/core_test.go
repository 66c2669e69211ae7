package scenario

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"trial/client"
	"trial/clock"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

// corePlans has the default run's plan for each seed below 1000. Tests must not change them.
var corePlans = sync.OnceValue(func() []plan.Plan {
	plans := make([]plan.Plan, 1000)
	for seed := range plans {
		p, err := Draw(uint64(seed), Options{Scenario: plan.Core})
		if err != nil {
			panic(fmt.Sprintf("seed %d: %v", seed, err))
		}
		plans[seed] = p
	}
	return plans
})

func TestPlansOfCoreWithGroupsHaveTransactionsAndStallAMember(t *testing.T) {
	for _, e := range []*plan.Engine{nil, newest, middle, oldest} {
		for seed := range uint64(10) {
			p, err := Draw(seed, Options{Scenario: plan.Core, Engine: e})
			if err != nil {
				t.Fatal(err)
			}
			if e == nil && !slices.Contains([]*choice{&everything, &onGroups, &onTransactions}, subjects[seed]) {
				continue
			}
			stalls := func(f faults.Fault) bool {
				return holdsHeartbeats(f) && slices.ContainsFunc(p.Clients, func(c plan.Client) bool {
					return c.Name == f.Left[0].Node && (c.Protocol == client.ConsumerProtocol) == (f.Class == plan.ConsumerHeartbeatClass)
				})
			}
			if !p.Transacts() || !slices.ContainsFunc(p.Faults, stalls) {
				t.Errorf("seed %d on %+v has the faults %v", seed, e, p.Faults)
			}
		}
	}
}

func TestEachSubjectFitsTheOptions(t *testing.T) {
	for _, o := range []Options{
		{Brokers: 1}, {Brokers: 2}, {Brokers: 7}, {For: clock.Second}, {For: 5 * clock.Minute}, {Mode: plan.Unbounded, Acks: "0"},
		{NoClients: true}, {Set: []plan.Setting{{Key: plan.TxnFeature, Value: "1"}}},
	} {
		o.Scenario = plan.Core
		for seed := range uint64(sweep.Runs(t, 1) * len(subjects)) {
			if _, err := Draw(seed, o); err != nil {
				t.Errorf("seed %d with %+v: %v", seed, o, err)
			}
		}
	}
}

func TestCoreKeepsTheTombstonesOfTransactionalIDsAndMembers(t *testing.T) {
	for seed := range uint64(250) {
		p, err := Draw(seed, Options{Scenario: plan.Core})
		hasMembers := slices.ContainsFunc(p.Clients, func(c plan.Client) bool { return c.Protocol == client.ConsumerProtocol })
		if err != nil || (hasMembers || p.Setting("transactional.id.expiration.ms") != "") && p.Setting("log.cleaner.delete.retention.ms") != "" {
			t.Errorf("seed %d: %v, with the configs %v", seed, err, p.Settings)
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
