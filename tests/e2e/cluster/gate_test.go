package cluster_test

import (
	"testing"

	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

func TestTheGateIsWhatCoreDraws(t *testing.T) {
	g := scenario.NewGate()
	for seed := uint64(900_000); seed < 900_100; seed++ {
		p, err := scenario.Draw(seed, scenario.Options{Scenario: plan.Core})
		if outside := g.Outside(&p); err != nil || len(outside) > 0 || !p.Inspect {
			t.Errorf("seed %d: %v, outside: %v, inspect: %v", seed, err, outside, p.Inspect)
		}
	}
	for want, change := range map[string]func(*plan.Plan){
		"mode unbounded":                      func(p *plan.Plan) { p.Mode = plan.Unbounded },
		"another engine":                      func(p *plan.Plan) { p.Engine = &plan.Engine{Name: "other"} },
		"transaction.version=1":               func(p *plan.Plan) { p.Txn = 1 },
		"the fault replace":                   func(p *plan.Plan) { p.Faults[0].Action = faults.Replace },
		"unclean.leader.election.enable=true": func(p *plan.Plan) { p.Set(plan.UncleanElection, "true") },
		"replica.lag.time.max.ms=600":         func(p *plan.Plan) { p.Set("replica.lag.time.max.ms", "600") },
		"min.insync.replicas=3":               func(p *plan.Plan) { p.Topics[0].Configs = plan.SetConfig(nil, plan.MinISR, "3") },
		"log.roll.ms=5":                       func(p *plan.Plan) { p.Set("log.roll.ms", "5") },
	} {
		p, _ := scenario.Draw(1, scenario.Options{Scenario: plan.Core})
		change(&p)
		outside := g.Outside(&p)
		if len(outside) != 1 || outside[0].Name != want {
			t.Fatalf("outside: %v, want %s", outside, want)
		}
		if remove := outside[0].Remove; remove != nil {
			remove(&p)
			if left := g.Outside(&p); len(left) > 0 {
				t.Errorf("without %s: %v", want, left)
			}
		}
	}
}
