package run

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/sim/cluster/plan"
)

// withMinority returns a small plan in which a line replaces the rest.
func withMinority(line string, replacements ...string) (plan.Plan, error) {
	return plan.ParsePlan(strings.NewReplacer(append(replacements, "rest true", "minority "+line)...).Replace(resting))
}

func TestClientsAndTheirSuccessorsGoOnWithoutAMinority(t *testing.T) {
	for _, action := range plan.MinorityActions {
		line := string(action) + " leader of t-0, rest"
		p, err := withMinority(line)
		ok(t, err)
		r := Run(p, RunOptions{})
		checked := slices.ContainsFunc(r.Evaluations, func(e checks.Evaluation) bool { return e.Rule == "V17" && e.Evaluated == 2 })
		if r.Verdict != Pass || !checked || r.Elections == 0 || !strings.Contains(p.String(), line) {
			t.Errorf("%s: %s; V17 was checked twice: %v; %d elections; missed %v", line, r.Sentence(), checked, r.Elections, r.Missed)
		}
	}
}

// Otherwise a request on such a connection waits for its timeout, although the cluster has settled.
func TestDeadConnectionsCloseWhenACutMinorityReturns(t *testing.T) {
	heals := func(line string) int {
		p, err := withMinority(line)
		ok(t, err)
		var trace strings.Builder
		Run(p, RunOptions{Trace: &trace})
		return strings.Count(trace.String(), "fault heal-all")
	}
	if cut, killed := heals("cut leader of t-0"), heals("kill leader of t-0"); cut != killed+1 {
		t.Errorf("the network was healed %d times with a cut, and %d times with a kill", cut, killed)
	}
}

func TestANodeThatTheClusterNeedsStaysUp(t *testing.T) {
	for _, c := range [][]string{
		{"too few replicas of t-0", "replicas=3", "replicas=1"},
		{"too few replicas of t-0", "replicas=3", "replicas=3 min.insync.replicas=3"},
		{"no majority", "replicas=3", "replicas=2", "brokers 3", "brokers 2"},
	} {
		p, err := withMinority("kill leader of t-0", c[1:]...)
		ok(t, err)
		r := Run(p, RunOptions{})
		if r.Verdict != Pass || r.Faults != 0 || !strings.Contains(fmt.Sprint(r.Missed), c[0]) {
			t.Errorf("%v: %s; %d faults; missed %v", c, r.Sentence(), r.Faults, r.Missed)
		}
	}
}

func TestAWrongMinorityIsRefused(t *testing.T) {
	for line, want := range map[string]string{"kill": "as in", "slow n1": "as in", "kill n1 for 3s": "without a duration", "kill c1": "has n1, n2, n3", "cut n9": "has n1, n2, n3",
		"cut n1 | n9": "has n1, n2, n3", "cut c2 | n1": "has n1, n2, n3", "hold quorum-fetch from n1": "replication or heartbeat", "hold heartbeat from n1 for 3s": "without a duration",
	} {
		_, err := withMinority(line)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", line, err)
		}
	}
}
