package replica

import (
	"testing"

	"trial/clock"
)

func fromRack(rack string, offset int64) FetchArgs {
	return FetchArgs{
		Offset: offset, MaxBytes: 1 << 20, MinOne: true, CurrentEpoch: -1, LastFetchedEpoch: -1, Follower: -1, FollowerEpoch: -1,
		AnyReplica: true, Rack: rack,
	}
}

// The rules of findPreferredReadReplica and RackAwareReplicaSelector.
func TestLeaderReturnsThePreferredReplica(t *testing.T) {
	c := newCluster(t, 1, 4)
	c.racks = map[int32]string{1: "a", 2: "b", 3: "b", 4: "c"}
	c.solo = 1
	c.elect(1)
	c.w.Run(clock.Millisecond)
	n := c.leader()
	n.produce(c.batch("a", 4), 1)
	c.w.Run(clock.Millisecond)
	c.fetchAs(2, 1)
	c.fetchAs(3, 3)
	for _, row := range []struct {
		rack   string
		offset int64
		want   int32
	}{
		{"", 0, -1}, {"a", 0, -1}, {"elsewhere", 0, -1}, {"c", 0, -1}, // this replica has not fetched yet
		{"b", 0, 3}, {"b", 3, 3}, {"b", 4, -1},
	} {
		if r := n.p.Fetch(fromRack(row.rack, row.offset)); r.Code != 0 || r.Preferred != row.want || r.Preferred >= 0 && r.Bytes != 0 {
			t.Errorf("rack %q at %d: %+v, want replica %d", row.rack, row.offset, r, row.want)
		}
	}
	c.fetchAs(2, 4)
	if r := n.p.Fetch(fromRack("b", 0)); r.Preferred != 2 {
		t.Errorf("preferred is %d", r.Preferred)
	}
	a := fromRack("b", 0)
	if a.CurrentEpoch = 99; n.p.Fetch(a).Code != codeUnknownEpoch {
		t.Error("a fetch of another leader epoch was sent on")
	}
}

func TestFollowerServesRecordsBelowItsHighWatermark(t *testing.T) {
	c := trio(t)
	c.ack(t, c.leader(), "first")
	c.w.Run(clock.Second)
	c.cut = map[[2]int32]bool{{1, 3}: true, {3, 1}: true} // the high watermark does not change
	c.leader().produce(c.batch("second", 1), 1)
	c.w.Run(100 * clock.Millisecond)
	f := c.node(2)
	if f.p.Log().End() != 2 || f.p.HW() != 1 {
		t.Fatalf("follower: end %d, high watermark %d", f.p.Log().End(), f.p.HW())
	}
	if r := f.p.Fetch(fromRack("", 0)); r.Code != 0 || r.Slice.Next != 1 || r.HW != 1 || r.Preferred != -1 {
		t.Errorf("from the start: %+v", r)
	}
	if r := f.p.Fetch(fromRack("", 2)); r.Code != 0 || r.Bytes != 0 {
		t.Errorf("above the high watermark: %+v", r)
	}
	if r := f.p.Fetch(fromRack("", 3)); r.Code != codeOutOfRange {
		t.Errorf("beyond its end: %+v", r)
	}
	old := fromRack("", 0)
	old.AnyReplica = false
	if r := f.p.Fetch(old); r.Code != codeNotLeader {
		t.Errorf("a consumer from before KIP-392: %+v", r)
	}
	late := fromRack("", 0)
	if late.CurrentEpoch = f.p.LeaderEpoch() - 1; f.p.Fetch(late).Code != codeFencedEpoch {
		t.Error("an old leader epoch is not fenced")
	}
}
