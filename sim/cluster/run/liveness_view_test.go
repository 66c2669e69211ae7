package run

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/client/workload"
	"trial/clock"
	"trial/sim/cluster/plan"
)

func TestOnlyReadCommittedConsumersWaitForAnOpenTransaction(t *testing.T) {
	for _, c := range []struct {
		committed  int
		hang, want bool
	}{{0, false, true}, {0, true, true}, {1, false, true}, {1, true, false}} {
		var k plan.Client
		k.Role, k.Committed = workload.Consumer, c.committed
		if got := mustDeliver([]plan.Client{k}, c.hang); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestASendToADeletedTopicBlocksItsClientForAtMostMaxBlock(t *testing.T) {
	var w watch
	deleted, existing := history.TopicID{1}, history.TopicID{2}
	w.open.begin(&history.Event{Op: 1, Client: 101, Topic: deleted}, "send", false)
	w.open.begin(&history.Event{Op: 2, Client: 102, Topic: existing}, "send", false)
	w.open.begin(&history.Event{Op: 3, Client: 103, Topic: deleted}, "list offsets", false)
	for _, d := range []clock.Duration{10 * clock.Second, 2 * clock.Minute} {
		w.noteBlocked(clock.Instant(d), func(id history.TopicID) bool { return id == existing })
		if len(w.blocked) != 1 || w.blocked[101] != clock.Instant(min(d, clock.Minute)) {
			t.Errorf("after %v: %v", d, w.blocked)
		}
	}
}

func TestALateAcknowledgementCountsForItsClientAndPartition(t *testing.T) {
	w := watch{index: map[checks.Part]int{}, healed: true}
	for partition := range int32(2) {
		w.part(history.TopicID{}, partition).sent(101, 1)
		w.part(history.TopicID{}, partition).sent(102, 1)
	}
	w.ackedLate(5, 101, history.AckedLate{Partition: 1})
	for _, p := range w.parts {
		for _, c := range p.producers {
			if (c.LastProduce == 5) != (p.partition == 1 && c.Client == 101) || c.Open != 1 {
				t.Errorf("partition %d: %+v", p.partition, c)
			}
		}
	}
}
