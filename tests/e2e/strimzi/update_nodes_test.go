package strimzi

import (
	"fmt"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/strimzi"
)

func updateOf(t *testing.T, from, to *strimzi.Cluster) (*strimzi.Change, plan.Plan) {
	t.Helper()
	ch, err := from.Update(to, 3)
	if err != nil {
		t.Fatal(err)
	}
	p, err := from.Plan(ch.Question(), 1, 3)
	if err != nil {
		t.Fatal(err)
	}
	return ch, p
}

func TestUpdatesOfPoolsAndPods(t *testing.T) {
	const rebalances = "  cruiseControl: {autoRebalance: [{mode: remove-brokers}, {mode: add-brokers}]}\n"
	ctl, topic := poolOf("a", "controller", 1, ""), topicOf("t", "replicas: 2")
	data := func(n int, spec string) string { return poolOf("b", "broker", n, spec) }
	for _, x := range []struct {
		name, kafka, from, to string
		line, plan            string
		rolls                 bool
	}{
		{"reverted", "", data(4, ""), data(3, ""), "n5, k-b-4, stays: Strimzi reverts", "", false},
		{"moved", rebalances, data(4, ""), annotate(data(3, ""), `strimzi.io/remove-node-ids: "[9, 2]"`), "n3, k-b-2, is removed after Cruise Control", "zone=b until=", false},
		{"a deleted pool", rebalances, data(3, "") + poolOf("c", "broker", 1, ""), data(3, ""), "n5, k-c-4, is deleted with its replicas", "replace n5", false},
		{"added", rebalances, data(3, ""), annotate(data(4, ""), `strimzi.io/next-node-ids: "[1, 100-110]"`), "k-b-100; Cruise Control then moves", "from=", false},
		{"a new zone", "", data(3, pinned("x")), data(3, pinned("x")) + poolOf("c", "broker", 1, pinned("w")), "n5 is added", "n5 roles=broker zone=b", false},
		{"more memory", "", data(3, ""), data(3, "resources: {limits: {memory: 8Gi}}"), "spec.resources changes: the pods of b are restarted", "roll n2, n3, n4 for", true},
		{"a new field", "", data(3, ""), data(3, "warp: 9"), "spec.warp changes: the pods of b are restarted", "roll n2", true},
		{"another order", "", data(3, "jvmOptions: {-Xms: 1g, -Xmx: 2g}"), data(3, "jvmOptions: {-Xmx: 2g, -Xms: 1g}"), "", "", false},
		{"the same as in spec.kafka", "    jvmOptions: {-Xmx: 2g}\n", data(3, ""), data(3, "jvmOptions: {-Xmx: 2g}"), "", "", false},
		{"larger volumes", "", data(3, ""), strings.Replace(data(3, ""), "10G", "20G", 1), "spec.storage.size changes: no restart", "", false},
		{"an unmanaged topic", "", data(3, "") + annotate(topicOf("u", ""), `strimzi.io/managed: "false"`), data(3, ""), "topic u stays", "", false},
	} {
		ch, p := updateOf(t, filesOf(t, x.kafka, ctl, topic, x.from), filesOf(t, x.kafka, ctl, topic, x.to))
		lines := strings.Join(ch.Lines(), "\n")
		if !strings.Contains(lines, x.line) || ch.Nothing() != (x.line == "") || ch.Rolls != x.rolls || !strings.Contains(strings.Join(strings.Fields(p.String()), " "), x.plan) {
			t.Errorf("%s: %q, restarts %v; want %q, %v, and %q in\n%s", x.name, lines, ch.Rolls, x.line, x.rolls, x.plan, p)
		}
	}
}

func TestAnUpgradeLeavesEligibleLeaderReplicasOff(t *testing.T) {
	old, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(kafkaYAML + "    version: 4.0.0\n" + threeNodes)})
	if err != nil {
		t.Fatal(err)
	}
	if ch, p := updateOf(t, old, filesOf(t, "", threeNodes)); p.ELR || !ch.Rolls {
		t.Errorf("ELR %v, restarts %v", p.ELR, ch.Rolls)
	}
}

func TestAScaleDownThatLeavesReplicasDoesNotSurvive(t *testing.T) {
	for _, x := range []struct {
		skips          bool
		replicas, more string
		want           strimzi.Word
		reason         string
	}{
		{false, "3", "", strimzi.Blocks, "Strimzi reverts the scale-down"},
		{true, "3", "", strimzi.Blocks, "on k-b-4 stay offline"},
		{true, "1", ", deleteClaim: true", strimzi.Loses, "the topic has one replica"},
	} {
		files := func(n int) *strimzi.Cluster {
			kafka := strings.Replace(kafkaYAML, "  name: k\n", fmt.Sprintf("  name: k\n  annotations: {strimzi.io/skip-broker-scaledown-check: '%t'}\n", x.skips), 1)
			brokers := strings.Replace(poolOf("b", "broker", n, ""), "10G", "10G"+x.more, 1)
			return loadOne(t, kafka+"    version: 4.3.0\n"+poolOf("a", "controller", 1, "")+brokers+topicOf("t", "partitions: 4, replicas: "+x.replicas))
		}
		from, to := files(4), files(3)
		ch, p := updateOf(t, from, to)
		if a := from.Judge(ch.Question(), []run.Result{run.Run(p, ch.Question().RunOptions(&p))}); a.Word != x.want || !strings.Contains(a.Reason, x.reason) {
			t.Errorf("%s (%s), want %s (%s)", a.Word, a.Reason, x.want, x.reason)
		}
	}
}
