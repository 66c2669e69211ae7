package invariant

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	encode "trial/internal/kafka/record"
)

// commitsFor writes the committed offset 4 of group "g" for a-0 of a topic id; nil is a tombstone.
func (w *world) commitsFor(id *[16]byte) {
	k, v := kmsg.OffsetCommitKey{Version: 1, Group: "g", Topic: "a"}, kmsg.NewOffsetCommitValue()
	var value []byte
	if id != nil {
		v.Version, v.Offset, v.LeaderEpoch, v.TopicID = 4, 4, 2, *id
		value = v.AppendTo(nil)
	}
	var b encode.Builder
	b.Reset(nil)
	b.Add(1000, k.AppendTo(nil), value)
	w.solo(groupAt, &b)
}

// A coordinator deletes the offsets of a topic when its broker applies the deletion of the topic. A topic with
// the same name does not inherit them.
func TestOffsetsOfDeletedTopics(t *testing.T) {
	remove := func(w *world) {
		w.commit(func(o int64) engine.Fact {
			return view.PartitionRegistered{TP: soloA, Offset: o, Removed: true, Leader: -1}
		})
	}
	later := func(w *world) { w.loads(nil, 4) }
	loaded := func(id [16]byte, f func(w *world)) func(w *world) {
		return func(w *world) {
			w.alone()
			w.loads(nil)
			w.commitsFor(&id)
			f(w)
		}
	}
	gives := func(offset int64, id view.TopicID) func(w *world) {
		return func(w *world) {
			w.fact(1, view.GroupOffsetsFetched{Group: "g", End: w.Checker.part(&groupAt).rep(w.node(1)).end, Offsets: []view.FetchedOffset{{Topic: "a", ID: id, Offset: offset, LeaderEpoch: 2}}})
		}
	}
	run(t, []testCase{
		{name: "deleted with the topic", cfg: single(), events: loaded(soloA.ID, func(w *world) { remove(w); w.at -= clock.Instant(clock.Millisecond); w.commitsFor(nil); w.loads(nil) })},
		{name: "G10 not deleted", cfg: single(), want: []string{"G10"}, events: loaded(soloA.ID, func(w *world) { remove(w); later(w) })},
		{name: "G10 not deleted, without a topic id", cfg: single(), want: []string{"G10"}, events: loaded([16]byte{}, func(w *world) { remove(w); later(w) })},
		{name: "committed for another topic with this name", cfg: single(), events: loaded([16]byte{99}, func(w *world) { remove(w); later(w) })},
		{name: "the log did not accept the tombstones", cfg: single(), events: loaded(soloA.ID, func(w *world) {
			remove(w)
			w.at -= clock.Instant(clock.Millisecond)
			w.fact(1, view.GroupRemovalRefused{})
			later(w)
		})},
		{name: "a new process loads the log in the same epoch", cfg: single(), events: loaded(soloA.ID, func(w *world) {
			remove(w)
			w.inc[1]++
			w.nodes[w.node(1)].incarnation = w.inc[1] // as if it had opened its logs, and led again
			later(w)
		})},
		{name: "the coordinator was not loaded", cfg: single(), events: func(w *world) { w.alone(); w.commitsFor((*[16]byte)(&soloA.ID)); remove(w); later(w) }},
		{name: "the response has the offset", cfg: single(), events: loaded(soloA.ID, gives(4, soloA.ID))},
		{name: "the response has no offset of a deleted topic", cfg: single(), events: loaded(soloA.ID, gives(-1, view.TopicID{99}))},
		{name: "G9 the response has the offset of a deleted topic", cfg: single(), want: []string{"G9"}, events: loaded(soloA.ID, gives(4, view.TopicID{99}))},
		{name: "G9 the response lacks the offset", cfg: single(), want: []string{"G9"}, events: loaded(soloA.ID, gives(-1, soloA.ID))},
	})
}
