package partlog_test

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

// Positions in the history of mayServeDeleted.
const beforeDeletion, afterDeletion, afterQuery = 2, 5, 7

// mayServeDeleted reports whether the leader of one epoch may have a record that the leader of another one has deleted.
func mayServeDeleted(t *testing.T, in *checks.Allowances, deletedIn, servedIn int32) bool {
	t.Helper()
	h := New()
	h.Sent(a, All, 0)
	h.Delete(1, 1, deletedIn)
	h.Told(h.Query(-2, false), 0, servedIn)
	return !slices.Contains(broken(t, &h.History, in), "L11")
}

func TestADeletionMayBelongToTheLastEpochOfItsLeader(t *testing.T) {
	in := with(ledBy(1, 2, 1, 3, -1, 3))
	for epoch, last := range []int32{2, 1, 2, 5, 4, 5} {
		if !mayServeDeleted(t, in, int32(epoch), last-1) || mayServeDeleted(t, in, int32(epoch), last) {
			t.Errorf("a deletion in epoch %d must count exactly from epoch %d on", epoch, last)
		}
	}
}

func TestALeaderFromOutsideTheISRMayMissADeletion(t *testing.T) {
	k := ledBy(1, 2, 3, 4, -1, 4)
	k.Epochs[2].NonISR = true
	for _, c := range []struct {
		deletedIn, servedIn int32
		want                bool
	}{{0, 1, false}, {0, 2, true}, {1, 2, true}, {2, 5, false}} {
		if got := mayServeDeleted(t, with(k), c.deletedIn, c.servedIn); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

// Deleted records may be restored by a leader that crashed after the deletion.
func TestOnlyACrashMayRestoreDeletedRecords(t *testing.T) {
	for _, stored := range []bool{false, true} {
		for _, c := range []struct {
			deletedIn, servedIn int32
			killed              int64
			want                bool
		}{{1, 2, afterDeletion, true}, {1, 2, beforeDeletion, false}, {1, 2, afterQuery, false}, {2, 2, afterDeletion, false}, {0, 1, afterDeletion, false}} {
			in := with(ledBy(3, 1, 2))
			in.StoredDeletions, in.Faults = stored, []checks.FaultEvent{{Kind: checks.Kill, Node: 2, Seq: c.killed}}
			if got := mayServeDeleted(t, in, c.deletedIn, c.servedIn); got != (c.want && !stored) {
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
		in := with(ledBy(1, -1, c.last))
		in.Faults = []checks.FaultEvent{{Kind: checks.Kill, Node: c.killed, Seq: beforeDeletion}}
		if got := mayServeDeleted(t, in, 0, 2); got != c.want {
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
