package strimzi

import (
	"strings"
	"testing"

	"trial/faults"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/strimzi"
)

// The reason for an outage must be the state during the run, not a guess from the file.
func TestAMissingMajorityOfControllersIsNamed(t *testing.T) {
	text := strings.Replace(kafkaYAML+"    config: {min.insync.replicas: 1}\n"+poolYAML, "replicas: 3", "replicas: 2", 1) + topicYAML + "  replicas: 2\n"
	c, err := strimzi.Load(strimzi.File{Name: "k.yaml", Data: []byte(text)})
	if err != nil {
		t.Fatal(err)
	}
	if a := ask(t, c, "node-loss-leader", 1); a.Word != strimzi.Blocks || !strings.HasPrefix(a.Reason, "1 of the 2 controllers") {
		t.Errorf("%s: %s", a.Word, a.Reason)
	}
}

// An ephemeral volume survives when its container is killed, but not when its pod is
// replaced.
func TestAKilledProcessKeepsItsEphemeralVolumes(t *testing.T) {
	shop := load(t, "shop-ephemeral.yaml")
	p, err := shop.Plan(questionOf(shop, "all-pods-restart"), 1, 3)
	if err != nil {
		t.Fatal(err)
	}
	p.Faults[0].Action = faults.Kill
	if r := run.Run(p, run.RunOptions{}); r.Failed() || r.Lost > 0 || r.Emptied != nil {
		t.Errorf("%s; lost %d, emptied %v", r.Sentence(), r.Lost, r.Emptied)
	}
}

func TestTopicsWithManyPartitionsAreShortened(t *testing.T) {
	c := load(t, "shop-persistent.yaml")
	c.Topics = []plan.Topic{{Name: "big", Partitions: 500, Replicas: 3}, {Name: "small", Partitions: 2, Replicas: 3}}
	if got, want := c.Shortened(), "big (30 of 500)"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
