package invariant

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
)

// gone makes partition a leaderless in leader epoch 1, and back gives it a leader in epoch 2.
func (w *world) gone() {
	w.commit(func(o int64) engine.Fact {
		return view.PartitionRegistered{TP: soloA, Offset: o, Leader: -1, LeaderEpoch: 1, PartitionEpoch: 1, Replicas: []int32{1}, ISR: []int32{1}}
	})
}

func (w *world) back() {
	w.commit(func(o int64) engine.Fact {
		return view.PartitionRegistered{TP: soloA, Offset: o, Leader: 1, LeaderEpoch: 2, PartitionEpoch: 2, Replicas: []int32{1}, ISR: []int32{1}}
	})
	r := w.Checker.part(&soloA).rep(w.node(1))
	w.fact(1, view.BecameLeader{TP: soloA, LeaderEpoch: 2, Start: r.end, HW: r.hw, ISR: []int32{1}, Epochs: []view.EpochStart{{}, {Epoch: 2, Start: r.end}}})
}

func leavesOut(epoch int16, leaderEpoch int32) view.TxnMarkerLeftOut {
	return view.TxnMarkerLeftOut{ID: "x", ProducerID: 5, ProducerEpoch: epoch, Topic: "a", LeaderEpoch: leaderEpoch}
}

// unmarkedA aborts a transaction with one record in a and one in b. Its coordinator omits the
// marker in a.
func unmarkedA(w *world) {
	w.version = 2
	w.alone()
	w.goes(empty, 0)
	w.goes(ongoing, 0, soloA, soloB)
	w.writes(soloA, 0, 0)
	w.writes(soloB, 0, 0)
	w.gone()
	w.goes(toAbort, 1, soloA, soloB)
	w.marks(soloB, 1, false, 0)
	w.fact(1, leavesOut(1, 1))
	w.goes(aborted, 1)
	w.back()
}

// next writes another transaction in a, with its marker.
func next(w *world) {
	w.goes(ongoing, 1, soloA)
	w.writes(soloA, 1, 0)
	w.goes(toCommit, 2, soloA)
	w.marks(soloA, 2, true, 0)
	w.goes(ended, 2)
}

func TestOmittedMarkers(t *testing.T) {
	awaited := single()
	awaited.AwaitedMarkers = true
	run(t, []testCase{
		{name: "the next transaction continues the open one", cfg: single(), events: func(w *world) { unmarkedA(w); next(w) }},
		{name: "the same in a topic that was created again", cfg: single(), events: func(w *world) {
			deleted := soloA
			deleted.ID[15]++
			w.Checker.part(&deleted)
			unmarkedA(w)
			next(w)
		}},
		{name: "the previous leader had appended the marker", cfg: single(), events: func(w *world) {
			w.version = 2
			w.alone()
			w.opensFirstTxn()
			w.gone()
			w.goes(toAbort, 1, soloA)
			w.fact(1, leavesOut(1, 1))
			w.goes(aborted, 1)
			w.marks(soloA, 1, false, 0) // appended in leader epoch 0
			w.back()
			next(w)
		}},
		{name: "T6 a marker is omitted in a partition with a leader", cfg: single(), want: []string{"T6"}, events: func(w *world) {
			w.alone()
			w.fact(1, leavesOut(0, 0))
		}},
		{name: "T6 a marker is omitted, but the coordinator must wait", cfg: awaited, want: []string{"T6"}, events: func(w *world) {
			w.alone()
			w.gone()
			w.fact(1, leavesOut(0, 1))
		}},
		{name: "T6 the next transaction lacks its marker, too", cfg: single(), want: []string{"T6"}, events: func(w *world) {
			unmarkedA(w)
			w.goes(ongoing, 1, soloA)
			w.writes(soloA, 1, 0)
			w.goes(toCommit, 2, soloA)
			w.goes(ended, 2)
		}},
		{name: "T6 an earlier coordinator omitted the marker", cfg: single(), want: []string{"T6"}, events: func(w *world) {
			w.alone()
			w.opensFirstTxn()
			w.gone()
			w.goes(toAbort, 0, soloA)
			f := leavesOut(0, 1)
			f.Epoch = -1
			w.fact(1, f)
			w.goes(aborted, 0)
		}},
		{name: "T6 the marker of the next transaction differs from the decision", cfg: single(), want: []string{"T6"}, events: func(w *world) {
			unmarkedA(w)
			w.goes(ongoing, 1, soloA)
			w.writes(soloA, 1, 0)
			w.goes(toAbort, 2, soloA)
			w.marks(soloA, 2, true, 0)
		}},
		{name: "T4 a record arrives after the next transaction", cfg: single(), want: []string{"T4"}, events: func(w *world) {
			unmarkedA(w)
			next(w)
			w.writes(soloA, 2, 0)
		}},
	})
}

func TestTransactionsThatShareAMarker(t *testing.T) {
	w := newWorld(single())
	find := func(bytes.NamedPartition) (checks.Part, bool) { return checks.Part{Partition: 9}, true }
	want := func(what string, list ...checks.Weakness) {
		t.Helper()
		if d := cmp.Diff(list, w.Checker.Unmarked(find), cmpopts.IgnoreFields(checks.Weakness{}, "At", "Until", "Name", "Txn")); d != "" {
			t.Errorf("%s: %s", what, d)
		}
	}
	key := w.Checker.part(&soloA).part()
	withheld := func(a, b bool) {
		t.Helper()
		if (w.Checker.Withheld()("a-0") != "") != a || (w.Checker.Withheld()("b-0") != "") != b {
			t.Errorf("withheld: a %v, b %v", w.Checker.Withheld()("a-0"), w.Checker.Withheld()("b-0"))
		}
	}
	unmarkedA(w)
	want("no marker", checks.Weakness{Kind: weakness.MissingMarker, Part: key, Ranges: []checks.Range{{From: 0, To: 1}}, Open: true})
	withheld(true, false)
	next(w)
	withheld(false, false)
	want("the next marker", checks.Weakness{Kind: weakness.MissingMarker, Part: key, Ranges: []checks.Range{{From: 0, To: 2}}})
	w.goes(ongoing, 2, soloA)
	w.writes(soloA, 2, 0)
	want("another transaction", checks.Weakness{Kind: weakness.MissingMarker, Part: key, Ranges: []checks.Range{{From: 0, To: 2}}})
	w.distrustMetadata("for a test")
	w.fact(1, leavesOut(3, 3))
	want("the checks are disabled", checks.Weakness{Kind: weakness.MissingMarker, Part: checks.Part{Partition: 9}, Open: true}, checks.Weakness{Kind: weakness.MissingMarker, Part: key, Ranges: []checks.Range{{From: 0, To: 2}}})
}

// After the end of an era of the transaction log, the checker does not see when a transaction is
// complete. So an omitted marker counts at once, until the producer's next marker.
func TestOmittedMarkersWithoutTheTransactionLog(t *testing.T) {
	w := newWorld(single())
	withheld := func(want bool) {
		t.Helper()
		if (w.Checker.Withheld()("a-0") != "") != want || w.Checker.Withheld()("b-0") != "" {
			t.Errorf("withheld: a %v, want %v; b %v, want false", w.Checker.Withheld()("a-0"), want, w.Checker.Withheld()("b-0"))
		}
	}
	unmarkedA(w)
	next(w)
	w.goes(ongoing, 2, soloA)
	w.writes(soloA, 2, 0)
	w.fact(1, leavesOut(3, 1))
	withheld(false) // the transaction is not complete
	w.shorten(w.Checker.part(&view.TP{Topic: checks.TxnTopic, ID: view.TopicID{9}}), 0, 1)
	withheld(true)
	w.marks(soloA, 4, true, 0)
	w.writes(soloA, 4, 0)
	withheld(false)
	w.fact(1, leavesOut(5, 1))
	withheld(true)
}
