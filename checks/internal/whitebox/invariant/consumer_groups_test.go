package invariant

import (
	"encoding/binary"
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
	encode "trial/internal/kafka/record"
)

// topicA is the id of topic a, whose partitions the group in these tests reads.
var topicA = [16]byte{7}

// modern commits one record of consumer group "g" (KIP-848); nil is a tombstone.
func (w *world) modern(kind int16, member string, value []byte) {
	key := binary.BigEndian.AppendUint16(nil, uint16(kind))
	for _, s := range []string{"g", member} {
		if s != "" {
			key = append(binary.BigEndian.AppendUint16(key, uint16(len(s))), s...)
		}
	}
	var b encode.Builder
	b.Reset(nil)
	b.Add(1000, key, value)
	w.solo(groupAt, &b)
}

func (w *world) epoch(n uint32) {
	w.modern(bytes.GroupEpochRecord, "", append(binary.BigEndian.AppendUint32([]byte{0, 0}, n), 0))
}

// holds commits the current assignment of a member: the partitions of a that it has or must revoke,
// each with the epoch in which it was assigned.
func (w *world) holds(member string, epoch uint32, has, revoking map[int32]uint32) {
	v := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32([]byte{0, 0}, epoch), epoch-1)
	v = append(v, 0)
	for _, held := range []map[int32]uint32{has, revoking} {
		v = append(v, byte(1+len(held)))
		for p := range int32(10) {
			if since, ok := held[p]; ok { // one entry for each topic and partition
				v = append(append(v, topicA[:]...), 2)
				v = binary.BigEndian.AppendUint32(v, uint32(p))
				v = binary.BigEndian.AppendUint32(append(v, 1, 0, 5, 2), since)
			}
		}
	}
	w.modern(bytes.GroupCurrentRecord, member, append(v, 0))
}

func TestConsumerGroupCoordinators(t *testing.T) {
	tell := func(f func(w *world)) func(w *world) {
		return func(w *world) {
			w.alone()
			w.fact(1, view.GroupFormed{Group: "g", Generation: 1, Loaded: true, Assigns: true, Members: []view.GroupMember{{ID: "a"}, {ID: "b"}}})
			f(w)
		}
	}
	type held = map[int32]uint32
	reader := func(topic byte) []byte { // without an instance id, with the KIP-848 protocol
		return []byte{0, 0, 0, 0, 1, 1, 2, 2, topic, 1, 0, 0, 0, 0, 0, 1, 0, 1, 0}
	}
	member := reader('a')
	loaded := func(w *world, epoch int32, members ...string) {
		g := view.GroupState{ID: "g", Generation: epoch, Members: members, Epochs: []int32{}}
		for range members {
			g.Epochs = append(g.Epochs, epoch)
		}
		w.loads([]view.GroupState{g})
	}
	run(t, []testCase{
		{name: "the coordinator loads its log", cfg: single(), events: tell(func(w *world) {
			w.epoch(3)
			w.modern(bytes.GroupMemberRecord, "a", member)
			w.holds("a", 3, held{0: 3}, nil)
			loaded(w, 3, "a")
			w.modern(bytes.GroupCurrentRecord, "a", nil)
			w.modern(bytes.GroupMemberRecord, "a", nil)
			loaded(w, 3)
			w.modern(bytes.GroupEpochRecord, "", nil)
			w.loads(nil)
		})},
		{name: "G2 a member keeps a partition of another topic", cfg: single(), want: []string{"G2"}, events: tell(func(w *world) {
			w.fact(1, view.LogOpening{TP: view.TP{Topic: "a", ID: topicA}})
			w.epoch(3)
			w.modern(bytes.GroupMemberRecord, "a", member)
			w.holds("a", 3, held{0: 3}, nil)
			w.modern(bytes.GroupMemberRecord, "a", reader('b'))
		})},
		{name: "G9 an older epoch is loaded", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.epoch(3); w.epoch(4); loaded(w, 3) })},
		{name: "G9 a member is missing", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.epoch(3); w.holds("a", 3, nil, nil); loaded(w, 3) })},
		{name: "G9 the group is missing", cfg: single(), want: []string{"G9"}, events: tell(func(w *world) { w.epoch(3); w.loads(nil) })},
		{name: "a partition moves after it was revoked", cfg: single(), events: tell(func(w *world) {
			w.epoch(1)
			w.holds("a", 1, held{0: 1, 1: 1}, nil)
			w.epoch(2)
			w.holds("a", 1, held{0: 1}, held{1: 1})
			w.holds("b", 2, nil, nil)
			w.holds("a", 2, held{0: 1}, nil)
			w.holds("b", 2, held{1: 2}, nil)
			w.modern(bytes.GroupCurrentRecord, "a", nil)
			w.holds("b", 3, held{0: 3, 1: 2}, nil)
		})},
		{name: "G2 assigned before it was revoked", cfg: single(), want: []string{"G2"}, events: tell(func(w *world) {
			w.epoch(1)
			w.holds("a", 1, nil, held{1: 1})
			w.holds("b", 2, held{1: 2}, nil)
		})},
		{name: "a replica has missed the tombstone of the old owner", cfg: single(), events: tell(func(w *world) {
			w.epoch(1)
			w.holds("a", 1, held{1: 1}, nil)
			for _, p := range w.parts {
				if p.cleaned != nil {
					p.cleaned.replicas = checks.Untrusted
				}
			}
			w.holds("b", 2, held{1: 2}, nil)
		})},
		{name: "G1 the group epoch decreases", cfg: single(), want: []string{"G1"}, events: tell(func(w *world) { w.epoch(2); w.epoch(1) })},
		{name: "G1 a member epoch decreases", cfg: single(), want: []string{"G1"}, events: tell(func(w *world) { w.epoch(2); w.holds("a", 2, nil, nil); w.holds("a", 1, nil, nil) })},
		{name: "a deleted group starts again", cfg: single(), events: tell(func(w *world) {
			w.epoch(2)
			w.modern(bytes.GroupEpochRecord, "", nil)
			w.epoch(1)
		})},
	})
}

func TestShareAndStreamsGroups(t *testing.T) {
	const shareCurrent, sharePartitions, streamsCurrent = 14, 15, 22
	const active, standby, revoking = 0, 1, 3 // lists in the record
	inEpoch2 := func() []byte { return []byte{0, 0, 0, 0, 0, 2, 0, 0, 0, 1, 1} }
	task := func(subtopology byte, list int) []byte {
		v := inEpoch2()
		for i := range 6 {
			if i == list {
				v = append(v, 2, 2, subtopology, 2, 0, 0, 0, 3, 0)
			} else {
				v = append(v, 1)
			}
		}
		return append(v, 0)
	}
	shared := slices.Concat(inEpoch2(), []byte{2}, topicA[:], []byte{2, 0, 0, 0, 3, 0, 0})
	both := func(kind int16, a, b []byte) func(w *world) {
		return func(w *world) {
			w.alone()
			w.modern(kind, "a", a)
			w.modern(kind, "b", b)
			w.loads([]view.GroupState{{ID: "g", Generation: 1, Members: []string{"a", "b"}, Epochs: []int32{2, 2}}})
		}
	}
	run(t, []testCase{
		{name: "members share a partition", cfg: single(), events: both(shareCurrent, shared, shared)},
		{name: "an active and a standby task", cfg: single(), events: both(streamsCurrent, task('0', active), task('0', standby))},
		{name: "tasks of two subtopologies", cfg: single(), events: both(streamsCurrent, task('0', active), task('1', active))},
		{name: "G2 a task is not revoked yet", cfg: single(), want: []string{"G2"}, events: both(streamsCurrent, task('0', revoking), task('0', active))},
		{name: "G9 a share group is not loaded", cfg: single(), want: []string{"G9"}, events: func(w *world) {
			w.alone()
			w.modern(sharePartitions, "", []byte{0, 0, 1, 1, 1, 0})
			w.loads([]view.GroupState{})
		}},
	})
}

func TestOnlyOrphansOutliveTheirGroup(t *testing.T) {
	g := newGroupsOf()
	g.missed = true
	for _, r := range []bytes.ConsumerGroupRecord{
		{Kind: bytes.GroupCurrentRecord, Member: "old", Epoch: 7}, {Kind: bytes.GroupEpochRecord, Removed: true}, {Kind: bytes.GroupCurrentRecord, Member: "new", Epoch: 1},
	} {
		g.applyConsumerGroup(&r)
	}
	for i, got := range []view.GroupState{ // the first two are right
		{Generation: 1, Members: []string{"new"}, Epochs: []int32{1}},
		{Generation: 1, Members: []string{"new", "old"}, Epochs: []int32{1, 7}},
		{Generation: 2, Members: []string{"new", "old"}, Epochs: []int32{1, 7}},
		{Generation: 1, Members: []string{"new", "old"}, Epochs: []int32{2, 7}},
		{Generation: 1, Members: []string{"old"}, Epochs: []int32{7}},
	} {
		if why := epochsDiffer(g.consumerGroups[""], g.orphans[""], &got); (why == nil) != (i < 2) {
			t.Errorf("%+v: %q", got, why)
		}
	}
}

func TestATombstoneOfAClassicGroupDeletesOnlyTheMembersBeforeIt(t *testing.T) {
	member := func(id string, at int64) []bytes.ConsumerGroupRecord {
		return []bytes.ConsumerGroupRecord{{Kind: bytes.GroupCurrentRecord, Member: id, Epoch: 1, RecordAt: at}}
	}
	g := newGroupsOf()
	g.missed = true
	g.apply(&knownBatch{content: &content{assign: member("old", 0)}})
	g.apply(&knownBatch{content: &content{groups: []bytes.GroupRecord{{Removed: true, RecordAt: 5}}, assign: member("new", 6)}})
	for _, row := range []struct {
		members []string
		right   bool
	}{
		{[]string{"new"}, true},
		{[]string{"new", "old"}, true}, // the cleaner has removed the tombstone
		{[]string{"old"}, false},
		{[]string{"new", "unknown"}, false},
	} {
		got := view.GroupState{Generation: 1, Members: row.members, Epochs: []int32{1, 1}}
		if why := epochsDiffer(g.consumerGroups[""], g.orphans[""], &got); (why == nil) != row.right {
			t.Errorf("%v: %q", row.members, why)
		}
	}
}
