package invariant

import (
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// A timeout is enforced in time, by the node that is responsible now.
func TestDeadlines(t *testing.T) {
	wait := func(w *world, d clock.Duration) {
		w.at = w.at.Add(d)
		w.fact(2, view.LogOpening{TP: soloA})
	}
	opened := func(f func(w *world)) func(w *world) { // a transaction with a timeout of 100 ms
		return func(w *world) {
			w.alone()
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.fact(1, view.TxnCoordinatorState{End: w.Checker.part(&txnLog).rep(w.node(1)).end, Txns: []view.Txn{
				{ID: "x", ProducerID: 5, NextID: -1, State: "Ongoing", TimeoutMs: 100, StartMs: 900, UpdatedMs: 1000, Partitions: []view.TxnPartition{{Topic: "a"}}},
			}})
			f(w)
		}
	}
	fault := func(w *world, kind checks.FaultKind, node int32) {
		w.OnFault(&checks.FaultEvent{At: w.at, Kind: kind, Node: node})
	}
	// n1 is the active controller. decide appends a record that does not concern brokers.
	contact := func(w *world, id int32, applied int64) {
		w.fact(1, view.BrokerContact{Epoch: 1, ID: id, BrokerEpoch: int64(id), RegisteredAt: 1, MetadataOffset: applied})
	}
	decide := func(w *world) {
		w.fact(1, view.ControllerImage{Epoch: 1, Offset: w.meta + 1, Hash: uint64(w.meta)})
		w.isr(1, 0, 1, 2, 3)
	}
	fenced := func(w *world, id int32) { w.isr(1, 0, 1, 2); w.broker(id, int64(id), true, true) }
	run(t, []testCase{
		{name: "V12 a transaction is open after its timeout", cfg: single(), want: []string{"V12"}, events: opened(func(w *world) { wait(w, 13*clock.Second) })},
		{name: "a transaction shortly before the check", cfg: single(), events: opened(func(w *world) { wait(w, 11*clock.Second) })},
		{name: "the coordinator has tried to abort it", cfg: single(), events: opened(func(w *world) {
			wait(w, 10*clock.Second)
			w.fact(1, view.TxnTimedOut{ID: "x", StartMs: 900, NowMs: 10_000, TimeoutMs: 100})
			wait(w, 10*clock.Second)
		})},
		{name: "the write of the abort waits for a slow disk", cfg: single(), events: opened(func(w *world) {
			wait(w, 10*clock.Second)
			w.fact(1, view.TxnTimedOut{ID: "x", StartMs: 900, NowMs: 10_000, TimeoutMs: 100})
			fault(w, checks.Slow, 1) // it begins with this write
			wait(w, 15*clock.Second)
			fault(w, checks.Recovered, 1)
			wait(w, 5*clock.Second)
		})},
		{name: "V12 no attempt to abort, with a slow disk", cfg: single(), want: []string{"V12"}, events: opened(func(w *world) { fault(w, checks.Slow, 1); wait(w, 13*clock.Second) })},
		{name: "V12 no second attempt long after a slow disk", cfg: single(), want: []string{"V12"}, events: opened(func(w *world) {
			fault(w, checks.Slow, 1)
			fault(w, checks.Recovered, 1)
			wait(w, 10*clock.Second)
			w.fact(1, view.TxnTimedOut{ID: "x", StartMs: 900, NowMs: 10_000, TimeoutMs: 100})
			wait(w, 15*clock.Second)
		})},
		{name: "the coordinator was paused", cfg: single(), events: opened(func(w *world) {
			fault(w, checks.Pause, 1)
			wait(w, 20*clock.Second)
			fault(w, checks.Resume, 1)
			wait(w, 10*clock.Second)
		})},
		{name: "after an allowed loss the coordinator has an earlier state", cfg: single(), events: func(w *world) {
			w.alone()
			w.goes(empty, 0)
			w.goes(ongoing, 0, soloA)
			w.coordinates(w.node(1), w.Checker.part(&txnLog), &view.TxnCoordinatorState{Txns: []view.Txn{{ID: "x", ProducerID: 5, NextID: -1, State: "Empty", TimeoutMs: 100, StartMs: -1}}})
			wait(w, 20*clock.Second)
		}},
		{name: "the coordinator has failed", cfg: single(), events: opened(func(w *world) { fault(w, checks.Kill, 1); wait(w, 20*clock.Second) })},

		{name: "V12 a silent broker is not fenced", want: []string{"V12"}, events: func(w *world) {
			contact(w, 3, 5)
			wait(w, 12*clock.Second)
			contact(w, 1, 5)
			contact(w, 2, 5)
			decide(w)
		}},
		{name: "a silent broker is fenced later, but not too late", events: func(w *world) {
			contact(w, 3, 5)
			wait(w, 11*clock.Second)
			contact(w, 1, 5)
			contact(w, 2, 5)
			decide(w)
		}},
		{name: "a new controller waits for a new session", events: func(w *world) { wait(w, 60*clock.Second); decide(w) }},
		{name: "the record that fences it is not committed yet", events: func(w *world) {
			contact(w, 3, 5)
			wait(w, 12*clock.Second)
			contact(w, 1, 5)
			contact(w, 2, 5)
			w.fact(1, view.ControllerImage{Epoch: 1, Offset: w.meta + 3, Hash: uint64(w.meta + 2)})
			fenced(w, 3)
			w.commit(func(o int64) engine.Fact { return view.LogOpening{} })
		}},
		{name: "V12 a broker that is ready stays fenced", want: []string{"V12"}, events: func(w *world) {
			fenced(w, 3)
			contact(w, 3, 5)
			wait(w, 2*clock.Second)
			contact(w, 3, 5)
			w.fact(1, view.ControllerImage{Epoch: 1, Offset: w.meta + 1, Hash: uint64(w.meta)})
			w.isr(1, 0, 1, 2)
		}},
		{name: "the new controller has received no heartbeat from a broker that was ready before", events: func(w *world) {
			fenced(w, 3)
			w.fact(2, view.BrokerContact{Epoch: 0, ID: 3, BrokerEpoch: 3, RegisteredAt: 1, MetadataOffset: 5})
			for range 2 {
				w.fact(1, view.ControllerImage{Epoch: 1, Offset: w.meta + 1, Hash: uint64(w.meta)})
				w.isr(1, 0, 1, 2)
				wait(w, 2*clock.Second)
			}
		}},
		{name: "a broker that has not applied its registration stays fenced", events: func(w *world) {
			fenced(w, 3)
			contact(w, 3, 0)
			wait(w, 2*clock.Second)
			contact(w, 3, 0)
			w.fact(1, view.ControllerImage{Epoch: 1, Offset: w.meta + 1, Hash: uint64(w.meta)})
			w.isr(1, 0, 1, 2)
		}},
	})
}
