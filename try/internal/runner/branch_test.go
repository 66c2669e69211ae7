package runner

import (
	"strings"
	"testing"

	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/search"
	"trial/sim/service/spec"
)

// tickingTrial has a service that starts processes, and one round with a kill.
func tickingTrial(t *testing.T, o Options) (*trial, attempt) {
	if why := linux.VirtualTime(); why != nil {
		t.Skip(why)
	}
	described := &spec.Spec{Dir: t.TempDir(), Faults: "1s kill app-1 for 1s", Topics: []spec.Topic{{Name: "orders", Partitions: 1}},
		Services: []*spec.Service{{Name: "app", Command: []string{"sh", "-c", "while sleep 30; do echo tick; done"}}}}
	err := described.Complete()
	if err != nil {
		t.Fatal(err)
	}
	tr := newTrial(t.Context(), described, o)
	t.Cleanup(tr.warm.release)
	return tr, attempt{Attempt: search.Attempt{Seed: 1, Schedule: described.Schedule, Branch: true}}
}

func TestABranchHasTheOutcomeOfItsColdRun(t *testing.T) {
	off, a := tickingTrial(t, Options{Cold: true})
	cold := off.execute(t.Context(), a)
	if cold.branched || off.branches() || cold.Rounds != 1 {
		t.Fatalf("with Cold: branched %v, %d rounds, %v, %+v", cold.branched, cold.Rounds, cold.Err, cold.Failure)
	}
	tr := newTrial(t.Context(), off.spec, Options{Verify: true})
	defer tr.warm.release()
	tr.execute(t.Context(), attempt{Attempt: search.Attempt{Purpose: search.Showing, Seed: 1, Branch: true}})
	o := tr.verified(t.Context(), a)
	if !o.branched || !tr.branches() || o.Err != nil || o.Hash != cold.Hash || len(o.Output) != len(cold.Output) {
		t.Errorf("branched %v, %x, cold %x, %v, %q", o.branched, o.Hash, cold.Hash, o.Err, tr.warm.coldNotes())
	}
}

func TestAVoidBranchIsRepeatedColdWithANote(t *testing.T) {
	tr, a := tickingTrial(t, Options{Verify: true})
	tr.execute(t.Context(), a)
	tr.spec.Topics[0].Partitions++ // the beginning differs now
	o := tr.verified(t.Context(), a)
	if o.branched || tr.branches() || o.Err != nil || o.Rounds != 1 || len(tr.warm.coldNotes()) != 1 || !strings.Contains(tr.warm.coldNotes()[0], "cannot snapshot") {
		t.Errorf("branched %v, %d rounds, %v, %q", o.branched, o.Rounds, o.Err, tr.warm.coldNotes())
	}
}

func TestTheWarmStatesInUseAreKept(t *testing.T) {
	var w warmStates
	defer w.release()
	of := func(seed uint64) *supervisor.Snapshot { return &w.of(beginning{seed: seed}).Snapshot }
	got := []*supervisor.Snapshot{of(1), of(2), of(1), of(3), of(1), of(2)}
	if got[0] != got[4] || got[1] == got[5] {
		t.Error("seed 3 must replace seed 2, and not seed 1")
	}
}
