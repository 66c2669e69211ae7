package scenario

import (
	"slices"
	"testing"

	"trial/client"
	"trial/clock"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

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
