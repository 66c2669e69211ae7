package simtest_test

import (
	"fmt"
	"slices"
	"testing"

	"trial/checks/history"
	"trial/client/workload"
	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/simtest/gen"
	"trial/sim/testkit/sweep"
)

func TestPlansHaveGroupsTransactionsAndFaultsOfClients(t *testing.T) {
	seen := map[string]int{}
	for seed := range 200 {
		p := gen.Plan(gen.Options{}).Example(seed)
		for _, c := range p.Clients {
			for _, f := range p.Faults {
				if f.Left[0].Node == c.Name {
					seen[fmt.Sprintf("%s %v %v", f.Action, c.Role, c.Protocol)]++
				}
			}
		}
	}
	for _, want := range []string{"kill consumer classic", "kill transactor classic", "kill worker classic", "kill worker consumer", "hold worker classic", "hold worker consumer"} {
		if seen[want] < 3 {
			t.Errorf("200 plans have %q %d times", want, seen[want])
		}
	}
}

func TestStalledHeartbeatsEndSessions(t *testing.T) {
	lost := map[string]bool{} // by protocol
	for seed := 0; len(lost) < 2; seed++ {
		if seed == 100 {
			t.Fatalf("members have lost their partitions only with %v", lost)
		}
		p := gen.Plan(gen.Options{}).Example(seed)
		i := slices.IndexFunc(p.Clients, func(c plan.Client) bool { return c.Role == workload.Worker && !lost[c.Protocol.String()] })
		p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool {
			return i < 0 || f.Action != faults.Hold || f.Left[0].Node != p.Clients[i].Name
		})
		if len(p.Faults) > 0 {
			run.Run(p, run.RunOptions{OnHistory: func(e history.Event) {
				if e.Kind == history.Lost {
					lost[p.Clients[i].Protocol.String()] = true
				}
			}})
		}
	}
}

func TestGeneratedPlansPass(t *testing.T) {
	for seed := range sweep.Runs(t, 2) {
		lossless, o := seed%2 == 0, gen.Options{}
		if lossless {
			o = gen.Options{Mode: plan.Budget, Acked: true}
		}
		p := gen.Plan(o).Example(seed)
		if r := run.Run(p, run.RunOptions{}); r.Failed() || lossless && r.Lost > 0 {
			t.Errorf("example %d: %s, %d records lost\n%s", seed, r.Sentence(), r.Lost, p)
		}
	}
}
