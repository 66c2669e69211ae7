package run

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
	"trial/sim/cluster/world"
)

func TestALossExcusesOnlyTheGroupsThatItCanBlock(t *testing.T) {
	worker := func(group, promise int) plan.Client {
		return plan.Client{Config: workload.Config{Role: workload.Worker, Group: group, Promise: promise, TxnID: group}}
	}
	p := &plan.Plan{Clients: []plan.Client{worker(1, workload.ExactlyOnce), worker(2, workload.ExactlyOnce), worker(3, workload.AtLeastOnce)}}
	for name, c := range map[string]struct {
		losses        lossEffects
		shortened     int // the partition; only the first group writes to 1, and nobody to 2 in a transaction
		stuck         []string
		blocked, open []int
	}{
		"no loss":                       {},
		"a partition with transactions": {shortened: 1, blocked: []int{1}, open: []int{1}},
		"another partition":             {shortened: 2},
		"the log of a coordinator":      {losses: lossEffects{txnsMayHang: true}, blocked: []int{1, 2}, open: []int{1}},
		"a stuck transaction":           {stuck: []string{"x2"}, blocked: []int{2}},
		"a marker of offsets":           {losses: lossEffects{offsetsWithheld: true}, blocked: []int{1, 2}},
	} {
		w := watch{w: &world.Cluster{Plan: p, Clients: p.Clients}, losses: c.losses, stuckTxns: c.stuck, parts: make([]partitionWatch, 4)}
		w.parts[1].transactors, w.parts[c.shortened].shortened = []int32{int32(world.FirstClientID)}, true
		for i := 1; i <= 3; i++ {
			blocked := w.mayHangInTransaction(int32(world.FirstClientID) + int32(i-1))
			if blocked != slices.Contains(c.blocked, i) || w.mayStayOpen(&w.parts[i]) != slices.Contains(c.open, i) {
				t.Errorf("%s: group %d is blocked: %v; partition %[2]d stays open: %[4]v", name, i, blocked, w.mayStayOpen(&w.parts[i]))
			}
		}
	}
}

// The members of all groups stand still after the faults. V7 must report that also if an election has lost records.
func TestGroupsAreCheckedAfterAnAllowedLoss(t *testing.T) {
	t.Parallel()
	unclean := []plan.Setting{{Key: "unclean.leader.election.enable", Value: "true"}, {Key: plan.MinISR, Value: "1"}}
	for seed := uint64(3); seed < 43; seed++ { // the first one suffices, unless the timing has changed
		p, err := scenario.Draw(seed, scenario.Options{Scenario: "groups", Mode: plan.Unbounded, For: 15 * clock.Second, Set: unclean})
		if err != nil {
			t.Fatal(err)
		}
		r := newRun(p, RunOptions{})
		emit := r.FaultLog.Emit
		r.FaultLog.Emit = func(e checks.FaultEvent) {
			for i, c := range p.Clients {
				if e.Kind == checks.HealAll && c.Role == workload.Worker {
					r.Pause(world.FirstClientID + engine.NodeID(i))
				}
			}
			emit(e)
		}
		r.execute()
		res := r.result()
		if res.LogStates[checks.DataLog] == checks.Shortened && slices.ContainsFunc(res.Violations, func(v checks.Violation) bool { return v.Rule == "V7" }) {
			return
		}
	}
	t.Error("V7 has reported no group after a loss")
}
