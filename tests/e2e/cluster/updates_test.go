package cluster_test

import (
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/faults"
	"trial/sim/cluster"
)

// changing returns a plan without faults. It has five nodes, and the last two are only brokers.
func changing(t *testing.T, lines ...string) (cluster.Plan, error) {
	t.Helper()
	p, err := cluster.Draw(1, cluster.Options{Scenario: "calm", Brokers: 5, For: 30 * clock.Second, Acks: "all"})
	if err != nil {
		t.Fatal(err)
	}
	head, tail, _ := strings.Cut(p.String(), "topic ")
	return cluster.ParsePlan(head + strings.Join(lines, "\n") + "\ntopic " + tail)
}

// A new broker gets no replicas by itself. A leaving broker stops when it has no replicas any more.
func TestBrokersJoinAndLeave(t *testing.T) {
	t.Parallel()
	p, err := changing(t, "node n4 roles=broker from=8s", "node n5 roles=broker until=10s",
		"update 9s replica.lag.time.max.ms=7000", "update 9s message.max.bytes=2000000")
	if err != nil {
		t.Fatal(err)
	}
	if again, err := cluster.ParsePlan(p.String()); err != nil || again.String() != p.String() {
		t.Errorf("it does not read back: %v", err)
	}
	var began, hosted clock.Instant
	r := cluster.Run(p, cluster.RunOptions{OnFact: func(at clock.Instant, node engine.NodeID, _ engine.Incarnation, f engine.Fact) {
		if node == 4 && began == 0 {
			began = at
		}
		if reg, ok := f.(view.PartitionRegistered); ok && slices.Contains(reg.Replicas, 5) {
			hosted = max(hosted, at)
		}
	}})
	if r.Failed() || r.Lost > 0 || len(r.Stayed) > 0 {
		t.Errorf("%s; %d lost, %v stayed", r.Sentence(), r.Lost, r.Stayed)
	}
	if began < clock.Instant(8*clock.Second) || hosted == 0 {
		t.Errorf("n4 began at %v, n5 had replicas until %v", began, hosted)
	}
}

func TestBrokersWithReplicasStay(t *testing.T) {
	t.Parallel()
	p, err := changing(t, "node n4 roles=broker until=10s", "node n5 roles=broker until=10s")
	if err != nil {
		t.Fatal(err)
	}
	f, err := faults.ParseFault("9s stop n2, n3 for 25s") // no broker remains that could get the replicas
	if err != nil {
		t.Fatal(err)
	}
	p.Faults = faults.Schedule{f}
	if r := cluster.Run(p, cluster.RunOptions{}); r.Failed() || len(r.Stayed) == 0 {
		t.Errorf("%s; %v stayed", r.Sentence(), r.Stayed)
	}
}

func TestWrongUpdates(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{ // unordered: each line is a case of its own
		"update num.partitions=2":              "write the time and the config",
		"update 9s min.insync.replicas=x":      "min.insync.replicas",
		"update 9s log.cleanup.policy=compact": "cannot change during a run",
		"node n4 from=9s":                      "are for nodes with roles=broker",
		"node n4 roles=broker from=soon":       "soon",
	} {
		if _, err := changing(t, line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
	}
}
