package invariant

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/bytes"
	"trial/engine/kafka/view"
	encode "trial/internal/kafka/record"
)

// commits writes a committed offset of group "g" for a-0, optionally in a transaction of producer 5.
func (w *world) commits(offset int64, transactional bool) {
	k, v := kmsg.OffsetCommitKey{Version: 1, Group: "g", Topic: "a"}, kmsg.NewOffsetCommitValue()
	v.Version, v.Offset, v.LeaderEpoch = 3, offset, 2
	var b encode.Builder
	b.Reset(nil)
	if transactional {
		b.SetProducer(5, 0, -1)
		b.SetTransactional()
	}
	b.Add(1000, k.AppendTo(nil), v.AppendTo(nil))
	w.solo(groupAt, &b)
}

// assigns commits a generation of group "g" in which each member has some partitions of a. A nil entry
// means that there is no such member.
func (w *world) assigns(generation int32, partitions ...[]int32) {
	w.assignsTo(nil, generation, partitions...)
}

func (w *world) assignsTo(instance *string, generation int32, partitions ...[]int32) {
	k, v := kmsg.GroupMetadataKey{Version: 2, Group: "g"}, kmsg.NewGroupMetadataValue()
	leader := "m0"
	v.Version, v.ProtocolType, v.Generation, v.Leader = 3, "consumer", generation, &leader
	for i, list := range partitions {
		if list == nil {
			continue // no such member
		}
		a := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: "a", Partitions: list}}}
		v.Members = append(v.Members, kmsg.GroupMetadataValueMember{InstanceID: instance, MemberID: "m" + string(rune('0'+i)), Assignment: a.AppendTo(nil)})
	}
	var b encode.Builder
	b.Reset(nil)
	b.Add(1000, k.AppendTo(nil), v.AppendTo(nil))
	w.solo(groupAt, &b)
}

func (w *world) loads(groups []view.GroupState, offsets ...int64) {
	f := view.GroupCoordinatorState{End: w.Checker.part(&groupAt).rep(w.node(1)).end, Loaded: true, Groups: groups}
	for _, o := range offsets {
		f.Offsets = append(f.Offsets, view.CommittedOffset{Group: "g", Topic: "a", Offset: o, LeaderEpoch: 2, ExpireMs: -1})
	}
	w.fact(1, f)
}

// tells responds to a client that fetches the stable offset of a-0.
func (w *world) tells(offset int64, unstable bool) {
	w.fact(1, view.GroupOffsetsFetched{
		Group: "g", End: w.Checker.part(&groupAt).rep(w.node(1)).end, Stable: true, Offsets: []view.FetchedOffset{{Topic: "a", Offset: offset, LeaderEpoch: 2, Unstable: unstable}},
	})
}

func TestGroupCoordinators(t *testing.T) {
	tell := func(f func(w *world)) func(w *world) { return func(w *world) { w.alone(); f(w) } }
	of := func(generation int32, members ...string) []view.GroupState {
		return []view.GroupState{{ID: "g", Generation: generation, Leader: "m0", Members: members}}
	}
	// Members m0 and m=, in the order of a java.util.HashMap that once had 13 or more. A new one has m= first.
	shrunk := make([][]int32, '='-'0'+1)
	shrunk[0], shrunk['='-'0'] = []int32{0}, []int32{1}
	begin := func(w *world) {
		w.goes(empty, 0)
		w.goes(ongoing, 0, groupAt)
		w.commits(3, true)
	}
	run(t, []testCase{
		{name: "the coordinator has the state of its log", cfg: single(), events: tell(func(w *world) {
			w.assigns(1, []int32{0}, []int32{1})
			w.assigns(2, []int32{0, 1})
			w.commits(3, false)
			w.commits(2, false)
			w.loads(of(2, "m0"), 2)
		})},
		{name: "a transactional offset counts after its marker", cfg: single(), events: tell(func(w *world) {
			begin(w)
			w.loads(nil)
			w.goes(toCommit, 0, groupAt)
			w.marks(groupAt, 0, true, 0)
			w.loads(nil, 3)
		})},
		{name: "a transactional offset does not replace a later one", cfg: single(), events: tell(func(w *world) {
			begin(w)
			w.commits(4, false)
			w.goes(toCommit, 0, groupAt)
			w.marks(groupAt, 0, true, 0)
			w.loads(nil, 4)
		})},
		{name: "an offset stays unstable if compaction has emptied its marker", cfg: single(), events: tell(func(w *world) {
			begin(w)
			w.goes(toAbort, 0, groupAt)
			p := w.Checker.part(&groupAt)
			p.cleaned.missedMarkers = []missedMarker{{p.rep(w.node(1)).end, w.node(1)}}
			w.marks(groupAt, 0, false, 0)
			w.tells(-1, true)
		})},
		{name: "G9 an aborted offset counts", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) {
			begin(w)
			w.goes(toAbort, 0, groupAt)
			w.marks(groupAt, 0, false, 0)
			w.loads(nil, 3)
		})},
		{name: "G9 an offset is missing", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.commits(3, false); w.loads(nil) })},
		{name: "G9 an older offset is loaded", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.commits(3, false); w.commits(4, false); w.loads(nil, 3) })},
		{name: "G9 a member is missing", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.assigns(1, []int32{0}, []int32{1}); w.loads(of(1, "m0")) })},
		{name: "members of a group that had more members before", cfg: single(), events: tell(func(w *world) { w.assigns(1, shrunk...); w.loads(of(1, "m=", "m0")) })},
		{name: "G9 members in the order of the log", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.assigns(1, shrunk...); w.loads(of(1, "m0", "m=")) })},
		{name: "G9 a group is missing", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.assigns(1, []int32{0}); w.loads(nil) })},
		{name: "OffsetFetch returns the offsets in the log", cfg: single(), events: tell(func(w *world) {
			w.tells(-1, false)
			w.commits(2, false)
			w.tells(2, false)
			begin(w)
			w.tells(-1, true)
			w.goes(toCommit, 0, groupAt)
			w.tells(-1, true)
			w.marks(groupAt, 0, true, 0)
			w.tells(3, false)
			w.fact(1, view.GroupWriteConfirmed{Group: "g", What: "offsets", End: w.Checker.part(&groupAt).rep(w.node(1)).end})
		})},
		{name: "G9 OffsetFetch returns an unstable offset", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) {
			w.commits(2, false)
			begin(w)
			w.goes(toCommit, 0, groupAt)
			w.tells(2, false)
		})},
		{name: "G9 OffsetFetch returns UNSTABLE_OFFSET_COMMIT without an open transaction", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.commits(2, false); w.tells(-1, true) })},
		{name: "G9 OffsetFetch returns an old offset", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.commits(2, false); w.commits(3, false); w.tells(2, false) })},
		{name: "G9 OffsetFetch returns no offset", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.commits(2, false); w.tells(-1, false) })},
		{name: "G9 confirmed before the commit", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) {
			w.commits(2, false)
			w.fact(1, view.GroupWriteConfirmed{Group: "g", What: "offsets", End: w.Checker.part(&groupAt).rep(w.node(1)).hw + 1})
		})},
		{name: "a deposed coordinator confirms what it had committed", cfg: single(), events: tell(func(w *world) { w.confirmsDeposed(0) })},
		{name: "G9 a deposed coordinator confirms more", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.confirmsDeposed(1) })},
		{name: "G1 a partition with two owners", cfg: single(), want: []string{"G1"}, events: tell(func(w *world) { w.assigns(1, []int32{0, 1}, []int32{1}) })},
		{name: "G1 two members with one group.instance.id", cfg: single(), want: []string{"G1"}, events: tell(func(w *world) { i := "i"; w.assignsTo(&i, 1, []int32{0}, []int32{1}) })},
		{name: "G1 a generation decreases", cfg: single(), want: []string{"G1"}, events: tell(func(w *world) { w.assigns(2, []int32{0}); w.assigns(1, []int32{0}) })},
	})
}

// If the marker of a later offset may be lost with the end of an era, compaction may have removed
// the earlier offset.
func TestCompactionMayRemoveAnOffsetForOneWhoseMarkerWasLost(t *testing.T) {
	k := offsetKey{"g", bytes.NamedPartition{Topic: "a"}}
	for _, lossy := range []bool{false, true} {
		g := newGroupsOf()
		g.lossy = lossy
		g.offsets[k] = &bytes.GroupRecord{Group: "g", IsOffset: true, Offset: 2, RecordAt: 3}
		g.pending[5] = map[offsetKey]*bytes.GroupRecord{k: {Group: "g", IsOffset: true, Offset: 4, RecordAt: 7}}
		if _, _, why := offsetsDiffer(&g, nil); (why == nil) != lossy {
			t.Errorf("an era has ended: %v; a coordinator without the offset %q", lossy, why)
		}
	}
}

// A batch of several records can stay after compaction has removed one of them, and later its
// tombstone.
func TestRecordsThatCompactionRemovedFromABatchDoNotCount(t *testing.T) {
	whole, held := view.Batch{Last: 1, CRC: 1}, view.Batch{Last: 1, CRC: 2}
	o := knownBatch{Batch: whole, content: &content{assign: []bytes.ConsumerGroupRecord{{Kind: bytes.GroupMemberRecord, Group: "g", Member: "m"}}}}
	for left, members := range []int{1, 0} { // which of the two records is left
		var b encode.Builder
		b.Reset(nil)
		b.SetBase(int64(left), 0)
		b.Add(1000, []byte("k"), []byte("v"))
		data, err := bytes.Decode(b.Batch())
		if err != nil {
			t.Fatal(err)
		}
		r := noReplica()
		r.noteCleaned(whole, held, &data)
		g := newGroupsOf()
		g.lacks = r.lacks
		g.apply(&o)
		if n := len(g.consumerGroups); n != members {
			t.Errorf("only record %d is left: the log has %d groups, want %d", left, n, members)
		}
	}
}

// A follower that deletes its whole log may have other records at the same offsets later. What compaction had
// removed from the earlier ones does not matter then.
func TestFullTruncationForgetsCleanedBatches(t *testing.T) {
	w := newWorld(single())
	r := w.part().rep(w.node(2))
	r.log, r.end, r.cleanedBatches = []view.Batch{batch(0, 0)}, 1, []cleanedBatch{{base: 0}}
	w.truncate(2, view.Truncated{To: 0, End: 1, Full: true})
	if r := w.part().rep(w.node(2)); r.cleanedAt(0) != nil {
		t.Errorf("after the truncation n2 still has %+v", r.cleanedBatches)
	}
}

// A group has no offsets after its tombstone.
func TestDeletedGroups(t *testing.T) {
	group := (&kmsg.GroupMetadataKey{Version: 2, Group: "g"}).AppendTo(nil)
	offset := (&kmsg.OffsetCommitKey{Version: 1, Group: "g", Topic: "a"}).AppendTo(nil)
	deletes := func(transactional bool, keys ...[]byte) func(w *world) {
		return func(w *world) {
			w.alone()
			if transactional {
				w.goes(empty, 0)
				w.goes(ongoing, 0, groupAt)
			}
			w.commits(7, transactional)
			var b encode.Builder
			b.Reset(nil)
			for _, key := range keys {
				b.Add(1000, key, nil)
			}
			w.solo(groupAt, &b)
		}
	}
	run(t, []testCase{
		{name: "with its offset", cfg: single(), events: deletes(false, offset, group)},
		{name: "with its offset in a transaction", cfg: single(), events: deletes(true, offset, group)},
		{name: "G10 without its offset", cfg: single(), want: []string{"G10"}, events: deletes(false, group)},
		{name: "G10 without its offset in a transaction", cfg: single(), want: []string{"G10"}, events: deletes(true, group)},
	})
}

func TestAllValuesOfALoadedGroupAreCompared(t *testing.T) {
	load := func(change func(d *view.GroupDetails)) func(w *world) {
		return func(w *world) {
			w.alone()
			w.assigns(1, []int32{0, 1})
			d := &view.GroupDetails{ProtocolType: "consumer", StateMs: -1, Members: []view.MemberDetails{{Assigned: 2}}}
			change(d)
			w.loads([]view.GroupState{{ID: "g", Generation: 1, Leader: "m0", Members: []string{"m0"}, Details: d}})
		}
	}
	run(t, []testCase{
		{name: "all are equal", cfg: single(), events: load(func(*view.GroupDetails) {})},
		{name: "G9 another state timestamp", want: []string{"G9"}, cfg: single(), events: load(func(d *view.GroupDetails) { d.StateMs = 5 })},
		{name: "G9 another session timeout", want: []string{"G9"}, cfg: single(), events: load(func(d *view.GroupDetails) { d.Members[0].SessionMs = 5 })},
		{name: "G9 another assignment", want: []string{"G9"}, cfg: single(), events: load(func(d *view.GroupDetails) { d.Members[0].Assigned = 1 })},
	})
}

// confirmsDeposed lets the coordinator become a follower, and then confirm a write that ends some records above its high watermark.
func (w *world) confirmsDeposed(above int64) {
	w.commits(2, false)
	hw := w.Checker.part(&groupAt).rep(w.node(1)).hw
	w.fact(1, view.BecameFollower{TP: groupAt, LeaderEpoch: 1, Leader: -1, End: hw, HW: hw})
	w.fact(1, view.GroupWriteConfirmed{Group: "g", What: "offsets", End: hw + above})
}
