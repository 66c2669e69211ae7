package cluster_test

import (
	"slices"
	"testing"

	"trial/sim/cluster/plan"
)

func TestAShortPlanGetsDefaults(t *testing.T) {
	p, err := plan.ParsePlan("plan 1\ntopic a\ntopic b partitions=2 replicas=1\ndo 1s create c\nset num.partitions=6\nset default.replication.factor=5")
	if err != nil {
		t.Fatal(err)
	}
	created, _ := p.Actions[0].Topic()
	var got [][2]int32
	for _, topic := range append(p.Topics, created) {
		got = append(got, [2]int32{topic.Partitions, topic.Replicas})
	}
	if want := [][2]int32{{6, 3}, {2, 1}, {6, 3}}; !slices.Equal(got, want) {
		t.Errorf("the topics have the partitions and replicas %v, want %v", got, want)
	}
	if p.For != plan.DefaultFor || p.Brokers != plan.DefaultBrokers || p.Net.Latency == 0 || p.Disk.Sync == 0 {
		t.Errorf("the plan is\n%v", p)
	}
	if notes := plan.SettingNotes(&p); len(notes) != 1 {
		t.Errorf("got the notes %q, want one for the replication factor", notes)
	}
}

func TestALineThatOmitsADelayMeansNone(t *testing.T) {
	p, err := plan.ParsePlan("plan 1\nnet bytes.per.ms=5\ndisk latency=1ms\ntopic a")
	if err != nil || p.Net.Latency != 0 || p.Net.BytesPerMs != 5 || p.Disk.Sync != 0 || p.Topics[0].Replicas != 1 {
		t.Errorf("error %v, and the plan\n%v", err, p)
	}
}

func TestOverriddenLines(t *testing.T) {
	text := "plan 1\nbrokers 3\nset a=1\nset b=1\nfor 9s\nfor 9s\ntopic t\ntopic u\nbrokers 5\nset a=2\n"
	if notes := plan.OverriddenLines(text); len(notes) != 2 {
		t.Errorf("got %q, want notes for brokers and for a", notes)
	}
}

func TestOnlyTheRackAwareSelectorIsSimulated(t *testing.T) {
	for class, want := range map[string]int{"com.example.Nearest": 1, "org.apache.kafka.common.replica.RackAwareReplicaSelector": 0} {
		p, err := plan.ParsePlan("plan 1\ntopic a\nset replica.selector.class=" + class)
		if notes := plan.SettingNotes(&p); err != nil || len(notes) != want {
			t.Errorf("%s: error %v, and the notes %q", class, err, notes)
		}
	}
}
