package allowedloss

import (
	"testing"

	"trial/checks"
)

var t0 = checks.Part{Topic: id}

func TestLastEpochLedAndNonISRLeader(t *testing.T) {
	w := newSimulation(checks.Topic{MinISR: 2}) // n1 leads in epoch 0
	w.leads(2, 2, 3)                            // 1: n2 was in sync
	w.leads(1, 1, 2, 3)                         // 2: n1 had left the ISR, so it is elected from outside
	w.leads(3, 2, 3)                            // 3
	w.leads(-1, 3)                              // 4
	w.leads(3, 3)                               // 5: the last in-sync replica
	m := w.settle().Metadata
	for epoch, want := range []int32{2, 1, 2, 5, 4, 5} {
		if got := m.LastEpochLed(t0, int32(epoch)); got != want {
			t.Errorf("the leader of epoch %d led up to epoch %d, want %d", epoch, got, want)
		}
	}
	for _, c := range []struct {
		behind, upTo int32
		want         bool
	}{{0, 1, false}, {0, 2, true}, {1, 2, true}, {2, 5, false}} {
		if got := m.NonISRLeader(t0, c.behind, c.upTo); got != c.want {
			t.Errorf("epochs (%d, %d]: %v", c.behind, c.upTo, got)
		}
	}
}

// Deleted records may be restored by a leader that crashed after the deletion.
func TestOnlyACrashMayRestoreDeletedRecords(t *testing.T) {
	for _, stored := range []bool{false, true} {
		w := newSimulation(checks.Topic{MinISR: 2}) // n1 leads in epoch 0
		w.leads(2, 2, 3)
		l := New(checks.Config{StoredDeletions: stored})
		m := w.settle().Metadata
		l.OnFault(&checks.FaultEvent{Kind: checks.Kill, Node: 2, Seq: 10}, nil)
		for _, c := range []struct {
			after, upTo  int32
			since, until int64
			want         bool
		}{{0, 1, 5, 20, true}, {0, 1, 11, 20, false}, {0, 1, 5, 9, false}, {1, 1, 5, 20, false}, {-1, 0, 5, 20, false}} {
			if got := l.Restored(m, t0, c.after, c.upTo, c.since, c.until); got != (c.want && !stored) {
				t.Errorf("stored %v, %+v: %v", stored, c, got)
			}
		}
	}
}

// A leader may acknowledge a deletion with the log start offset of a follower that has crashed before.
func TestAFollowerThatCrashedBeforeADeletionMayRestoreRecords(t *testing.T) {
	for _, c := range []struct {
		last, killed int32
		want         bool
	}{{2, 2, true}, {2, 3, false}, {1, 1, false}} {
		w := newSimulation(checks.Topic{MinISR: 2}) // n1 leads in epoch 0
		w.leads(-1, c.last)
		w.leads(c.last, c.last)
		l := New(checks.Config{})
		l.OnFault(&checks.FaultEvent{Kind: checks.Kill, Node: c.killed, Seq: 10}, nil)
		if got := l.Restored(w.settle().Metadata, t0, 0, 2, 11, 20); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
