package strimzi

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/strimzi"
)

func TestInternalTopicsShowInTheVerdict(t *testing.T) {
	for _, x := range []struct {
		config, key string
		want        strimzi.Word
		reason      string
	}{
		{"min.insync.replicas: 2, group.max.session.timeout.ms: 9000, transaction.max.timeout.ms: 30000", "pod-restart-leader", strimzi.Survives, ""},
		{"offsets.topic.replication.factor: 1", "pod-restart-leader", strimzi.Blocks, "consumer groups could not commit"},
		{"offsets.topic.replication.factor: 2, min.insync.replicas: 2", "pod-restart-leader", strimzi.Blocks, "has 2 replicas and min.insync.replicas=2"},
		{"transaction.state.log.min.isr: 3", "pod-restart-leader", strimzi.Blocks, "has 3 replicas and transaction.state.log.min.isr=3"},
		{"min.insync.replicas: 1", "pod-restart-leader-lagging", strimzi.Blocks, "had no leader: with min.insync.replicas=1"},
	} {
		c := filesOf(t, "    config: {"+x.config+"}\n", threeNodes, topicOf("t", "replicas: 3, config: {min.insync.replicas: 2}"))
		if a := ask(t, c, x.key, 1); a.Word != x.want || !strings.Contains(a.Reason, x.reason) {
			t.Errorf("%s: %s (%s), want %s (%s)", x.config, a.Word, a.Reason, x.want, x.reason)
		}
	}
}

func TestAPodWithoutAGracePeriodCostsASessionTimeout(t *testing.T) {
	for grace, killed := range map[string]bool{"0": true, "600": false} { // unordered: separate cases
		c := filesOf(t, "    config: {min.insync.replicas: 2}\n    template: {pod: {terminationGracePeriodSeconds: "+grace+"}}\n", threeNodes, topicOf("t", "replicas: 3"))
		if a := ask(t, c, "pod-restart-leader", 1); a.Word != strimzi.Survives || (a.Write.Length() > 5*clock.Second) != killed {
			t.Errorf("%s s: %s (%s), no writes for %v", grace, a.Word, a.Reason, a.Write.Length())
		}
	}
}

// An unclean election loses records only if the new leader lacks some.
func TestUncleanElectionsInInternalTopics(t *testing.T) {
	c := filesOf(t, "    config: {unclean.leader.election.enable: true}\n", threeNodes, topicOf("t", "replicas: 3, config: {min.insync.replicas: 2, unclean.leader.election.enable: false}"))
	if a := ask(t, c, "pod-restart-leader-lagging", 1); a.Word != strimzi.Loses || !strings.Contains(a.Reason, "without the records (lost: the committed offsets in __consumer_offsets)") {
		t.Errorf("%s (%s)", a.Word, a.Reason)
	}
	c.Set("offsets.topic.replication.factor", "2")
	if a := ask(t, c, "all-pods-restart", 1); a.Word != strimzi.Blocks {
		t.Errorf("%s (%s)", a.Word, a.Reason)
	}
}

func TestLostCommitsAreALoss(t *testing.T) {
	r := run.Result{Verdict: run.Pass, Commits: []run.Outage{{Topic: "__consumer_offsets"}}, LossesIn: []run.PartitionLoss{{Topic: "__consumer_offsets", Case: "E"}}}
	if a := new(strimzi.Cluster).Judge(strimzi.Question{}, []run.Result{r}); a.Word != strimzi.Loses {
		t.Errorf("%s (%s)", a.Word, a.Reason)
	}
}

// The loss cases of the checkers say what is allowed. The reason must name what has happened.
func TestReasonsOfLossesComeFromTheRun(t *testing.T) {
	p := plan.Plan{Topics: []plan.Topic{{Name: "one", Replicas: 1}, {Name: "three", Replicas: 3}}}
	for _, x := range []struct {
		loss      run.PartitionLoss
		want, not string
	}{
		{run.PartitionLoss{Topic: "one", Case: "C3", Copies: 1}, "the topic has one replica", "min.insync.replicas"},
		{run.PartitionLoss{Topic: "one", Case: "D"}, "the topic has one replica", "unclean"},
		{run.PartitionLoss{Topic: "three", Case: "C2", Copies: 1}, "min.insync.replicas=1", "has one replica"},
		{run.PartitionLoss{Topic: "three", Case: "C3", Copies: 3}, "(lost: three)", "min.insync.replicas"},
		{run.PartitionLoss{Topic: "__consumer_offsets", Case: "C2", Copies: 1}, "(lost: the committed offsets in", "has one replica"},
		{run.PartitionLoss{Topic: "three", Case: "W", Copies: 3}, "ephemeral volumes of n2", "one replica"},
	} {
		r := run.Result{Plan: p, Verdict: run.Pass, Lost: 5, Emptied: []string{"n2"}, Losses: []run.LossLine{{Case: x.loss.Case, Lost: 5}}, LossesIn: []run.PartitionLoss{x.loss}}
		if a := new(strimzi.Cluster).Judge(strimzi.Question{}, []run.Result{r}); !strings.Contains(a.Reason, x.want) || strings.Contains(a.Reason, x.not) {
			t.Errorf("%+v: %s", x.loss, a.Reason)
		}
	}
}

func TestMissingRacksAreBlamedOnlyIfRacksWouldHelp(t *testing.T) {
	zoneLoss := questionOf(filesOf(t, "", threeNodes), "zone-loss-a")
	state := &run.Availability{Replicas: []int32{1, 2, 3}, Running: []int32{2}, Voters: 1, VotersRunning: 1}
	for zones, blamed := range map[string]bool{"aba": false, "abac": true} { // unordered: separate cases
		r := run.Result{Verdict: run.Pass, Outages: []run.Outage{{Topic: "t", State: state, Write: run.Span{To: clock.Instant(clock.Hour)}}}}
		r.Plan = plan.Plan{Brokers: int32(len(zones)), Settings: []plan.Setting{{Key: "min.insync.replicas", Value: "2"}}}
		for i, z := range zones {
			r.Plan.Nodes = append(r.Plan.Nodes, plan.Node{ID: int32(i + 1), Zone: string(z)})
		}
		if why := new(strimzi.Cluster).Judge(zoneLoss, []run.Result{r}).Reason; strings.Contains(why, "rack") != blamed {
			t.Errorf("zones %s: %s", zones, why)
		}
	}
}
