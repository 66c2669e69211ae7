package invariant

import (
	"testing"

	"trial/engine"
	"trial/engine/kafka/view"
)

// What a node has in memory, and what it tells others, is in the committed log.
func TestStateInMemory(t *testing.T) {
	alone := func(f func(w *world)) func(w *world) { return func(w *world) { w.alone(); f(w) } }
	told := func(w *world, generation int32, member string, partitions ...int32) {
		f := view.GroupMemberConfirmed{Group: "g", End: w.Checker.part(&groupAt).rep(w.node(1)).end, Generation: generation, Member: view.GroupMember{ID: member}}
		for _, p := range partitions {
			f.Member.Assigned = append(f.Member.Assigned, view.TP{Topic: "a", Partition: p})
		}
		w.fact(1, f)
	}
	changed := func(w *world, startMs int64) {
		w.goes(empty, 0)
		w.fact(1, view.TxnChanged{Txn: view.Txn{ID: "x", ProducerID: 5, NextID: -1, State: "Empty", TimeoutMs: 100, StartMs: startMs, UpdatedMs: 1000}})
	}
	followed := func(w *world, to int64) {
		w.replicated(1, 0, 2, 3)
		w.append(0, 1, 2)
		w.fact(2, view.HWMoved{TP: tp, To: to, End: 2})
	}
	decided := func(w *world, epoch int32, hash uint64) {
		w.fact(1, view.ControllerImage{Epoch: epoch, Offset: w.meta + 1, Hash: hash})
		w.commit(func(o int64) engine.Fact {
			return view.BrokerRegistered{Offset: o, ID: 3, Epoch: 3, Incarnation: [16]byte{3, 3}}
		})
	}
	run(t, []testCase{
		{name: "a member gets what is in the log", cfg: single(), events: alone(func(w *world) { w.assigns(1, []int32{0}, []int32{1, 2}); told(w, 1, "m1", 2, 1) })},
		{name: "G9 a member that is not in the log", cfg: single(), want: []string{"G9"}, events: alone(func(w *world) { w.assigns(1, []int32{0}); told(w, 1, "m1") })},
		{name: "G9 a generation that is not in the log", cfg: single(), want: []string{"G9"}, events: alone(func(w *world) { w.assigns(1, []int32{0}); told(w, 2, "m0", 0) })},
		{name: "G9 other partitions than in the log", cfg: single(), want: []string{"G9"}, events: alone(func(w *world) { w.assigns(1, []int32{0}); told(w, 1, "m0", 1) })},
		{name: "a changed transactional id", cfg: single(), events: alone(func(w *world) { changed(w, 900) })},
		{name: "T9 a transactional id changes in memory only", cfg: single(), want: []string{"T9"}, events: alone(func(w *world) { changed(w, 901) })},
		{name: "T9 a new producer before it is in the log", cfg: single(), want: []string{"T9"}, events: alone(func(w *world) { w.fact(1, view.TxnEndConfirmed{ID: "x", ProducerID: 5}) })},

		{name: "a follower with the high watermark of its leader", events: func(w *world) { followed(w, 1) }},
		{name: "W22 a follower with an uncommitted record below its high watermark", want: []string{"W22"}, events: func(w *world) { followed(w, 2) }},
		{name: "W22 a replica restarts with a high watermark above the committed log", want: []string{"W22"}, events: func(w *world) {
			w.append(0, 1, 2)
			w.OnRestart(w.at, 2)
			w.inc[2]++
			r := w.part().rep(w.node(2))
			w.fact(2, view.LogOpened{TP: tp, End: r.end, HW: r.end, Batches: r.log, Epochs: epochsOf(r.log)})
		}},
		{name: "a broker applies the first election after a later leader has committed records", events: func(w *world) {
			w.isr(2, 1, 2, 3)
			w.lead(2, 1)
			w.replicated(2, 1, 3)
			w.lead(1, 0)
			w.fact(3, view.HWMoved{TP: tp, LeaderEpoch: 1, To: w.end(3), End: w.end(3)})
		}},
		{name: "the controller decides by the committed image", events: func(w *world) { decided(w, 1, uint64(w.meta)) }},
		{name: "W15 the controller decides by another image", want: []string{"W15"}, events: func(w *world) { decided(w, 1, 99) }},
		{name: "the records of a controller are overwritten", events: func(w *world) { decided(w, 0, 99) }},
	})
}
