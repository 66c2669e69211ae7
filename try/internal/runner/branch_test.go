package runner

import (
	"strings"
	"testing"

	"trial/sim/program"
	"trial/sim/program/supervisor"
	"trial/sim/service"
	"trial/sim/service/search"
	"trial/try/internal/spec"
)

// tickingTrial has a service that starts processes, and one round with a kill.
func tickingTrial(t *testing.T, o Options) (*trial, attempt) {
	if why := program.VirtualTime(); why != nil {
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

func TestTheBrokersAreCheckedUnlessAScenarioHitsOnlyTheServices(t *testing.T) {
	tr, given := tickingTrial(t, Options{})
	scenario := given
	scenario.Situation = &service.Situation{Round: given.Schedule[0]}
	checked, trusted := tr.execute(t.Context(), given), tr.execute(t.Context(), scenario)
	if len(checked.Checks) == 0 || len(trusted.Checks) > 0 || trusted.Hash != checked.Hash || trusted.Err != nil {
		t.Errorf("%d and %d rules, hashes %x and %x, %v", len(checked.Checks), len(trusted.Checks), checked.Hash, trusted.Hash, trusted.Err)
	}
	shown := scenario
	shown.Purpose = search.Showing
	if len(tr.execute(t.Context(), shown).Checks) == 0 {
		t.Error("the run for a report has no checks")
	}
	for _, text := range []string{"1s kill n1 for 1s", "1s power leader of orders-0 for 1s", "1s cut n1 | rest for 1s"} {
		var err error
		scenario.Schedule, err = tr.spec.ParseSchedule(text)
		if err != nil || tr.trustsBrokers(scenario) {
			t.Errorf("%s must have the checks: %v", text, err)
		}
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
