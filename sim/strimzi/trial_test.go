package strimzi

import (
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// ask simulates one question with a few seeds.
func ask(t *testing.T, c *Cluster, key string, seeds ...uint64) Answer {
	t.Helper()
	for _, q := range c.Questions(3) {
		if q.Key != key {
			continue
		}
		var runs []run.Result
		for _, seed := range seeds {
			p, err := c.Plan(q, seed, 3)
			if err != nil {
				t.Fatal(err)
			}
			again, err := plan.ParsePlan(p.String())
			if err != nil || again.String() != p.String() {
				t.Fatalf("the plan does not read back: %v\n%s", err, p)
			}
			runs = append(runs, run.Run(again, q.RunOptions(&again)))
		}
		return c.Judge(q, runs)
	}
	t.Fatalf("no question %s", key)
	return Answer{}
}

// The reason for an outage must be the state during the run, not a guess from the file.
func TestAMissingMajorityOfControllersIsNamed(t *testing.T) {
	text := strings.Replace(kafkaYAML+"    config: {min.insync.replicas: 1}\n"+poolYAML, "replicas: 3", "replicas: 2", 1) + topicYAML + "  replicas: 2\n"
	c, err := Load(File{"k.yaml", []byte(text)})
	if err != nil {
		t.Fatal(err)
	}
	if a := ask(t, c, "node-loss-leader", 1); a.Word != Blocks || !strings.HasPrefix(a.Reason, "1 of the 2 controllers") {
		t.Errorf("%s: %s", a.Word, a.Reason)
	}
}

// An ephemeral volume survives when its container is killed, but not when its pod is
// replaced.
func TestAKilledProcessKeepsItsEphemeralVolumes(t *testing.T) {
	shop := load(t, "shop-ephemeral.yaml")
	q := Question{Key: "kill", happens: func(*draw) string { return "kill n1, n2, n3, n4, n5, n6" }, All: true}
	p, err := shop.Plan(q, 1, 3)
	if err != nil {
		t.Fatal(err)
	}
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
