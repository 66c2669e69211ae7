package partlog

import (
	"slices"
	"testing"

	"trial/checks"
	. "trial/checks/internal/histest"
)

// ledBy returns a partition with these leaders in the epochs 0, 1, and so on.
func ledBy(leaders ...int32) (k checks.KnownPartition) {
	for epoch, n := range leaders {
		k.Epochs = append(k.Epochs, checks.LeaderEpoch{Epoch: int32(epoch), Leader: n})
	}
	return k
}

// with returns allowances that describe the partition of the test histories.
func with(k checks.KnownPartition) *checks.Allowances {
	return &checks.Allowances{Partitions: map[checks.Part]checks.KnownPartition{{Topic: Topic}: k}}
}

func TestLastEpochLedAndNonISRLeader(t *testing.T) {
	p := &part{KnownPartition: ledBy(1, 2, 1, 3, -1, 3)}
	p.Epochs[2].NonISR = true
	for epoch, want := range []int32{2, 1, 2, 5, 4, 5} {
		if got := p.lastEpochLed(int32(epoch)); got != want {
			t.Errorf("the leader of epoch %d led up to epoch %d, want %d", epoch, got, want)
		}
	}
	for _, c := range []struct {
		after, upTo int32
		want        bool
	}{{0, 1, false}, {0, 2, true}, {1, 2, true}, {2, 5, false}} {
		if got := p.nonISRLeader(c.after, c.upTo); got != c.want {
			t.Errorf("epochs (%d, %d]: %v", c.after, c.upTo, got)
		}
	}
}

// Deleted records may be restored by a leader that crashed after the deletion.
func TestOnlyACrashMayRestoreDeletedRecords(t *testing.T) {
	for _, stored := range []bool{false, true} {
		k := &checker{a: &checks.Allowances{StoredDeletions: stored, Faults: []checks.FaultEvent{{Kind: checks.Kill, Node: 2, Seq: 10}}}}
		for _, c := range []struct {
			after, upTo  int32
			since, until int64
			want         bool
		}{{0, 1, 5, 20, true}, {0, 1, 11, 20, false}, {0, 1, 5, 9, false}, {1, 1, 5, 20, false}, {-1, 0, 5, 20, false}} {
			if got := k.mayRestore(&part{KnownPartition: ledBy(1, 2)}, c.after, c.upTo, c.since, c.until); got != (c.want && !stored) {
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
		k := &checker{a: &checks.Allowances{Faults: []checks.FaultEvent{{Kind: checks.Kill, Node: c.killed, Seq: 10}}}}
		if got := k.mayRestore(&part{KnownPartition: ledBy(1, -1, c.last)}, 0, 2, 11, 20); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

// A former leader lacks the batches of later leader epochs, so it rejects their retries as out of order.
func TestARetryThatAFormerLeaderRejectedMayBeDuplicated(t *testing.T) {
	for _, c := range []struct {
		name       string
		disputedIn int32
		want       []string
	}{
		{"another broker, in an earlier epoch", 1, nil},
		{"the same broker, in an earlier epoch", 0, []string{"L2"}},
		{"the same epoch", 2, []string{"L2"}},
		{"a later epoch", 3, []string{"L2"}},
	} {
		h, o := New(), All
		o.Attempts, o.Disputed, o.DisputedIn = 2, true, c.disputedIn
		h.Sent(a, o, 1)
		h.Dump(At(a, 2), At(a, 2))
		if got := broken(t, &h.History, with(ledBy(1, 2, 1, 3))); !slices.Equal(got, c.want) {
			t.Errorf("%s: broken rules %v, want %v", c.name, got, c.want)
		}
	}
}
