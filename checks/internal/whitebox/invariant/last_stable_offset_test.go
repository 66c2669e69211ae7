package invariant

import (
	"testing"

	"trial/engine/kafka/view"
)

func TestReadCommittedConsumers(t *testing.T) {
	// The transaction that begins at offset 0 is aborted at 1. Another one is open from 2 on.
	tell := func(f func(w *world)) func(w *world) {
		return func(w *world) {
			w.alone()
			w.opensFirstTxn()
			w.goes(toAbort, 0, soloA)
			w.marks(soloA, 0, false, 3)
			w.goes(aborted, 0)
			w.goes(ongoing, 0, soloA)
			w.writes(soloA, 0, 1)
			f(w)
		}
	}
	moved := func(w *world, to, hw int64) {
		w.fact(1, view.LastStableOffsetMoved{TP: soloA, To: to, HW: hw, Leader: true})
	}
	served := func(w *world, end int64, aborted ...view.AbortedTxn) {
		w.fact(1, view.FetchServed{TP: soloA, End: end, Bound: 3, HW: 3, LEO: 3, Follower: -1, Committed: true, Aborted: aborted})
	}
	remembered := func(w *world, first int64, coordinator int32) {
		p := known(5, 0, 0, 0)
		p.TxnFirst, p.CoordinatorEpoch = first, coordinator
		p.Batches = append(p.Batches, view.ProducerSpan{FirstSeq: 1, LastSeq: 1, Base: 2, Last: 2, TimestampMs: 1000})
		w.fact(1, view.ProducerStates{TP: soloA, End: 3, Producers: []view.Producer{p}})
	}
	run(t, []testCase{
		{name: "correct last stable offsets", cfg: single(), events: tell(func(w *world) {
			moved(w, 0, 1) // the marker is not committed yet
			moved(w, 2, 3)
			served(w, 2, view.AbortedTxn{Producer: 5})
			remembered(w, 2, 3)
		})},
		{name: "W6 the last stable offset ignores an open transaction", cfg: single(), want: []string{"W6"}, events: tell(func(w *world) { moved(w, 3, 3) })},
		{name: "W6 the last stable offset ignores an uncommitted marker", cfg: single(), want: []string{"W6"}, events: tell(func(w *world) {
			w.Checker.part(&soloA).rep(w.node(1)).match = 1
			moved(w, 1, 1)
		})},
		{name: "a marker is committed, but the replica restarted with a lower high watermark", cfg: single(), events: tell(func(w *world) { moved(w, 1, 1) })},
		{name: "W6 the last stable offset is above the high watermark", cfg: single(), want: []string{"W6"}, events: tell(func(w *world) { moved(w, 2, 1) })},
		{name: "T4 it waits for a completed transaction", cfg: single(), want: []string{"T4"}, events: tell(func(w *world) { moved(w, 0, 3) })},
		{name: "W6 a read_committed consumer gets an open transaction", cfg: single(), want: []string{"W6"}, events: tell(func(w *world) { served(w, 3, view.AbortedTxn{Producer: 5}) })},
		{name: "T6 a response does not list an aborted transaction", cfg: single(), want: []string{"T6"}, events: tell(func(w *world) { served(w, 1) })},
		{name: "W16 an open transaction is missing in the producer state", cfg: single(), want: []string{"W16"}, events: tell(func(w *world) { remembered(w, -1, 3) })},
		{name: "W16 the coordinator epoch of the last marker is missing", cfg: single(), want: []string{"W16"}, events: tell(func(w *world) { remembered(w, 2, 2) })},
	})
}

// The log has the late first attempt of a failed batch, and the leader took the next batch of the transaction for a
// retry of it. The records of that batch are lost, so the transaction must be aborted.
func TestATransactionThatLacksRecordsMustBeAborted(t *testing.T) {
	lost := func(end int8, commit bool) func(w *world) {
		return func(w *world) {
			w.alone()
			w.opensFirstTxn()
			b := w.Checker.part(&soloA).rep(w.node(1)).log[0]
			b.CRC++
			w.fact(1, view.ProduceAcked{TP: soloA, Batch: b, Acks: -1, HW: 1, MaximalISR: []int32{1}, MinISR: 1, Duplicate: true})
			w.goes(end, 0, soloA)
			w.marks(soloA, 0, commit, 3)
		}
	}
	run(t, []testCase{
		{name: "W12 allowed: it is aborted", cfg: single(), events: lost(toAbort, false)},
		{name: "W12 it is committed", cfg: single(), want: []string{"W12"}, events: lost(toCommit, true)},
	})
}
