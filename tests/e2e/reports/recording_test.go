package reports

import (
	"testing"

	"trial/client/workload"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/report/recording"
)

// A recording does not change the run, and contains the events of brokers, clients and faults.
func TestARecordingHasTheWholeRun(t *testing.T) {
	p, err := scenario.Draw(7, scenario.Options{For: 4 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	r := recording.Run(p)
	if want := run.Run(p, run.RunOptions{}).Hash; r.Result.Hash != want {
		t.Errorf("the recorded run has the hash %x, the run without a recording %x", r.Result.Hash, want)
	}
	leaders, acked := 0, int64(0)
	for _, f := range r.Facts {
		if _, ok := f.Fact.(view.BecameLeader); ok && r.Name(f.Node) != "" {
			leaders++
		}
	}
	for _, e := range r.History {
		if c := r.Client(e.Client); c != nil && c.Role == workload.Producer && e.Offset > 0 {
			acked++
		}
	}
	if leaders == 0 || acked == 0 || int64(len(r.Faults)) < r.Result.Faults || len(r.Changes) == 0 {
		t.Errorf("%d leaders, %d acknowledged records, %d faults, %d changes", leaders, acked, len(r.Faults), len(r.Changes))
	}
}

// Clients that actions have started have their names, and so have their groups.
func TestARecordingKnowsTheClientsOfActions(t *testing.T) {
	p, err := scenario.Draw(7, scenario.Options{Scenario: "calm", For: 4 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	p.Set("group.initial.rebalance.delay.ms", "0")
	for _, text := range []string{
		"config brokers num.replica.fetchers=2", "consumer billing-1 group.id=billing topics=" + p.Topics[0].Name,
		"producer shop acks=1 rate=50 topic=" + p.Topics[0].Name,
	} {
		a, err := plan.ParseAction(text)
		if err != nil {
			t.Fatal(err)
		}
		a.At = clock.Instant(clock.Second)
		p.Actions = append(p.Actions, a)
	}
	r, groups, acked := recording.Run(p), map[string]bool{}, 0
	for _, e := range r.History {
		switch r.Name(e.Client) {
		case "billing-1":
			if e.Group != 0 {
				groups[r.GroupName(e.Group)] = true
			}
		case "shop":
			if e.Offset > 0 && r.Client(e.Client).Acks == 1 {
				acked++
			}
		}
	}
	if !groups["billing"] || len(groups) != 1 || acked == 0 {
		t.Errorf("groups %v, %d records of shop", groups, acked)
	}
}
