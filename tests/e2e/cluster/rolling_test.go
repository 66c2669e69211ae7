package cluster_test

import (
	"fmt"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/testkit/sweep"
)

// rolled runs a rolling restart in a cluster without other faults. It returns the restarted nodes, the writes
// that were rejected because of too few replicas, and whether the rolling restart has completed.
func rolled(t *testing.T, seed uint64, minISR string) (r cluster.Result, restarted, tooFew int, done bool) {
	t.Helper()
	p, err := cluster.Draw(seed, cluster.Options{Scenario: "calm", Acks: "all", For: 30 * clock.Second, Set: []cluster.Setting{{Key: "min.insync.replicas", Value: minISR}}})
	if err != nil {
		t.Fatal(err)
	}
	f, err := faults.ParseFault(fmt.Sprintf("5s roll %s for 1s", strings.Join(p.RollOrder(), ", ")))
	if err != nil {
		t.Fatal(err)
	}
	p.Faults = faults.Schedule{f}
	lives := map[engine.NodeID]engine.Incarnation{}
	s := run.Open(p, cluster.RunOptions{
		OnFact: func(_ clock.Instant, node engine.NodeID, inc engine.Incarnation, _ engine.Fact) { lives[node] = inc },
		OnProbe: func(at clock.Instant, _ engine.NodeID, name string) {
			if at >= f.At && strings.HasPrefix(name, "replica.produce.too-few") { // a cluster may also reject writes while it starts
				tooFew++
			}
		},
	})
	s.OnFault(func(f run.Struck) {
		done = done || f.Ended
		if f.Skipped != "" {
			t.Errorf("seed %s: the roll was skipped: %s", plan.SeedString(seed), f.Skipped)
		}
	})
	_ = s.RunFor(p.For) // the result contains the error, too
	r = s.Finish()
	for id := engine.NodeID(1); int32(id) <= p.Brokers; id++ {
		if lives[id] == 2 {
			restarted++
		}
	}
	return r, restarted, tooFew, done
}

// A rolling restart waits while the next restart would make a partition unavailable for acks=all. With
// three replicas and min.insync.replicas=2, no write is rejected, and no record is lost.
func TestARollStallsNoWrite(t *testing.T) {
	t.Parallel()
	for _, seed := range sweep.Seeds(t, 1, 2) {
		r, restarted, tooFew, done := rolled(t, seed, "2")
		if r.Failed() || r.Lost > 0 || tooFew > 0 || restarted != 3 || !done {
			t.Errorf("seed %s: %s; %d lost, NOT_ENOUGH_REPLICAS %d times, %d nodes restarted, done %v", plan.SeedString(seed), r.Sentence(), r.Lost, tooFew, restarted, done)
		}
	}
}

// If all replicas must be in sync, waiting does not help. The rolling restart continues, and writes
// are rejected during a restart.
func TestARollThatCannotSpareAnybodyGoesOn(t *testing.T) {
	t.Parallel()
	r, restarted, tooFew, done := rolled(t, 1, "3")
	if r.Failed() || r.Lost > 0 || tooFew == 0 || restarted != 3 || !done {
		t.Errorf("%s; %d lost, NOT_ENOUGH_REPLICAS %d times, %d nodes restarted, done %v", r.Sentence(), r.Lost, tooFew, restarted, done)
	}
}

// One in eight plans of the scenario mixed has a rolling restart, and all of the scenario rolling. Their
// text reads back.
func TestPlansHaveRolls(t *testing.T) {
	t.Parallel()
	n := sweep.Runs(t, 60)
	for scenario, want := range map[string][2]int{plan.Mixed: {n / 15, n / 5}, plan.Rolling: {n, n}} { // unordered: the cases are alone
		with := 0
		for seed := uint64(1); seed <= uint64(n); seed++ {
			p, err := cluster.Draw(seed, cluster.Options{Scenario: scenario})
			if err != nil {
				t.Fatal(err)
			}
			text := p.String()
			if again, err := cluster.ParsePlan(text); err != nil || again.String() != text {
				t.Fatalf("seed %s does not read back: %v", plan.SeedString(seed), err)
			}
			if strings.Contains(text, " roll n") {
				with++
			}
		}
		if with < want[0] || with > want[1] {
			t.Errorf("%s: %d of %d plans have a roll, want %v", scenario, with, n, want)
		}
	}
}
