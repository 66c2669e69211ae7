package cluster_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// anchoredPlan returns a plan of the scenario calm with the given faults.
func anchoredPlan(t *testing.T, mode cluster.Mode, schedule string) cluster.Plan {
	t.Helper()
	p, err := cluster.Draw(3, cluster.Options{Scenario: "calm", Mode: mode, For: 10 * clock.Second})
	if err != nil {
		t.Fatal(err)
	}
	if p.Faults, err = faults.Parse(schedule); err != nil {
		t.Fatal(err)
	}
	p, err = cluster.ParsePlan(p.String())
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// The fault is injected after the simulation event with the third acknowledgement, and before any
// other event.
func TestAnchoredFaultsStrikeBetweenTwoEvents(t *testing.T) {
	p := anchoredPlan(t, cluster.Unbounded, `
		after 3 acks of t-0: kill leader of t-0 for 2s
		when the ISR of t-0 is {1,2,3}, after 2 confirmed sends of c1, 4s later: pause controller for 1s`)
	var trace bytes.Buffer
	acks, third := 0, clock.Instant(0)
	leader := engine.NodeID(0)
	r := cluster.Run(p, cluster.RunOptions{Trace: &trace, OnFact: func(at clock.Instant, node engine.NodeID, _ engine.Incarnation, f engine.Fact) {
		if f, ok := f.(view.ProduceAcked); ok && f.Topic == "t" && f.Partition == 0 {
			if acks++; acks == 3 {
				third, leader = at, node
			}
		}
	}})
	if r.Failed() || r.Faults != 2 || r.Skipped != 0 {
		t.Errorf("%s; %d faults struck and %d were skipped, want 2 and 0", r.Sentence(), r.Faults, r.Skipped)
	}
	var text []string
	for _, l := range strings.Split(trace.String(), "\n") {
		if l != "" {
			text = append(text, l)
		}
	}
	at := slices.IndexFunc(text, func(l string) bool { return strings.Contains(l, " fault: after 3 acks of t-0: ") })
	if at < 0 || !strings.HasPrefix(text[at], third.String()+" ") {
		t.Fatalf("the trace does not say at %v that the fault struck", third)
	}
	if kill := text[at+1]; !strings.Contains(kill, " "+plan.NodeName(int32(leader))+" fault kill #") {
		t.Errorf("behind the fault: %q, want the kill of the leader n%d", kill, leader)
	}
	for i := at - 1; ; i-- {
		if strings.Contains(text[i], " fact ack ") && strings.Contains(text[i], "Partition:0}") {
			break
		}
		if !strings.Contains(text[i], " fact ") && !strings.Contains(text[i], " anchor: ") {
			t.Fatalf("between the acknowledgement and the fault: %q", text[i])
		}
	}
	if n := strings.Count(trace.String(), " anchor: "); n != 4 {
		t.Errorf("the trace shows %d steps of anchors, want 4", n)
	}
}

// A run with triggers is reproducible: a second run has the same hash, also with a trace and with
// other checkers.
func TestAnchoredRunsAreDeterministic(t *testing.T) {
	p := anchoredPlan(t, cluster.Unbounded, `
		after 40 leader appends of t-0, before its high watermark moves: kill leader of t-0 for 2s
		when t-0 has no leader: power n1 for 1s
		after 1 unfencing of n1: cut n1 | rest for 1s
		after 1 ISR shrink of t-0, 20ms later: hold fetch from follower of t-0 for 1s
		after 2 controller elections: pause controller for 2s`)
	want := cluster.Verify(p, cluster.RunOptions{})
	if want.Failed() {
		t.Fatal(want.Sentence())
	}
	if want.Faults < 3 {
		t.Errorf("only %d faults struck", want.Faults)
	}
	for name, o := range map[string]cluster.RunOptions{"traced": {Trace: &bytes.Buffer{}}, "black box": {BlackBox: true}} {
		if r := cluster.Run(p, o); r.Hash != want.Hash || r.Faults != want.Faults || r.Skipped != want.Skipped {
			t.Errorf("%s: hash %#x, %d faults, %d skipped; want %#x, %d, %d", name, r.Hash, r.Faults, r.Skipped, want.Hash, want.Faults, want.Skipped)
		}
	}
	if run.Recorded(p).Hash != want.Hash {
		t.Error("recording what happens changes the run")
	}
}

// The budget is applied when the trigger occurs. If it never occurs, the fault is skipped.
func TestAnchoredFaultsKeepTheBudget(t *testing.T) {
	schedule := `
		after 20 acks of t-0: power n1 for 1s
		after 1 end of n1: power n2 for 1s
		after 99999999 acks of t-0: power n3 for 1s`
	var trace bytes.Buffer
	r := cluster.Run(anchoredPlan(t, cluster.Budget, schedule), cluster.RunOptions{Trace: &trace})
	if r.Failed() || r.Faults != 1 || r.Skipped != 2 {
		t.Errorf("%s; %d faults struck and %d were skipped, want 1 and 2", r.Sentence(), r.Faults, r.Skipped)
	}
	if len(r.Missed) != 2 {
		t.Errorf("the result names %q, want the two skipped faults", r.Missed)
	}
	for _, want := range []string{"not allowed in budget mode: n1 has lost data and is not back in sync", "its trigger did not occur"} {
		if !strings.Contains(trace.String(), want) {
			t.Errorf("the trace does not say %q", want)
		}
	}
	if r := cluster.Run(anchoredPlan(t, cluster.Unbounded, schedule), cluster.RunOptions{}); r.Failed() || r.Faults != 2 {
		t.Errorf("unbounded: %s; %d faults struck, want 2", r.Sentence(), r.Faults)
	}
}

// Every kind of trigger event occurs in some run.
func TestEveryHappeningHappens(t *testing.T) {
	t.Parallel()
	seen := map[faults.Happening]bool{faults.TimerFiring: true, faults.Message: true} // reported only for triggers that wait for them
	all := append(faults.Counted(), faults.Leads, faults.IsController, faults.ISRIs, faults.HWReaches, faults.NoLeader)
	missing := func() (out []faults.Happening) {
		for _, w := range all {
			if !seen[w] {
				out = append(out, w)
			}
		}
		return out
	}
	for seed := uint64(1); seed < 12 && len(missing()) > 0; seed++ {
		p, err := cluster.Draw(seed, cluster.Options{Scenario: "elections", Mode: cluster.Unbounded, Set: []cluster.Setting{{Key: "min.insync.replicas", Value: "1"}}})
		if err != nil {
			t.Fatal(err)
		}
		for _, h := range run.Recorded(p).Events {
			if strings.HasPrefix(h.Event.Of, "side-") { // a topic of the workload admin; plans do not name it
				continue
			}
			if err := faults.CheckAnchors(faults.Schedule{{Steps: []faults.Step{{Event: h.Event, Count: 1}}}}, p.BrokerNames(), append(p.ClientNames(), plan.SetupName, plan.DumpName), p.PartitionNames()); err != nil {
				t.Fatal(err)
			}
			seen[h.What] = true
		}
	}
	if m := missing(); len(m) > 0 {
		t.Errorf("never told: %v", m)
	}
}

// If a trigger waits for a state that already exists, the fault is injected at once.
func TestStatesHoldAtTheBound(t *testing.T) {
	p := anchoredPlan(t, cluster.Unbounded, "after 6s, when the ISR of t-0 is {n1, n2, n3}: pause n1 for 1s\nafter 6s, when the high watermark of t-0 reaches 5: pause n2 for 1s\n")
	var trace bytes.Buffer
	r := cluster.Run(p, cluster.RunOptions{Trace: &trace})
	if r.Failed() || r.Faults != 2 {
		t.Fatalf("%s; %d faults struck, want 2", r.Sentence(), r.Faults)
	}
	for _, n := range []string{"n1", "n2"} {
		if !strings.Contains(trace.String(), "\n6s "+n+" fault pause") {
			t.Errorf("%s is not paused at 6s", n)
		}
	}
}

func TestPlansRefuseAnchorsOnNobody(t *testing.T) {
	p := anchoredPlan(t, cluster.Budget, "after 1 ack of t-0: kill n1 for 1s")
	for _, c := range []struct{ old, new, want string }{
		{"ack of t-0", "ack of t-99", "there is no partition t-99"},
		{"1 ack", "1 sneeze", "unknown event"},
		{"1 ack of t-0", "1 fencing of n9", "there is no broker n9"},
	} {
		if _, err := cluster.ParsePlan(strings.Replace(p.String(), c.old, c.new, 1)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: error %v, want one that says %q", c.new, err, c.want)
		}
	}
}
