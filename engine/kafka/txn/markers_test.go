package txn

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/view"
)

func TestEndTxnWritesMarkersToAllPartitions(t *testing.T) {
	for _, commit := range []bool{true, false} {
		w := newWorld(t)
		x := w.beginTransaction(t, 3, a0, a1, b0)
		w.end(t, 5, "x", x, commit)
		w.sim.Run(clock.Second)
		for _, p := range []partition{a0, a1, b0} {
			want(t, p.topic, w.parts[p].ended, []endedTransaction{{[]string{"r"}, commit}})
		}
		want(t, "one request for each broker", w.requests, 2)
		want(t, "one marker for each of them", len(w.sent), 2)
		for _, m := range w.sent {
			want(t, "marker", []any{m.ProducerID, m.ProducerEpoch, m.Committed, m.CoordinatorEpoch, m.TransactionVersion}, []any{x.id, x.epoch + 1, commit, w.epoch, int8(2)})
		}
	}
}

func TestMarkersOfSeveralTransactionsShareARequest(t *testing.T) {
	w := newWorld(t)
	who := map[string]producer{}
	for _, name := range []string{"u", "v", "x", "y"} {
		who[name] = w.init(t, name, noProducer).producer
		w.add(t, 3, name, who[name], false, a0)
	}
	for name := range who {
		w.c.EndTxn(endRequest(4, name, who[name], true), func(*kmsg.EndTxnResponse) {})
	}
	w.sim.Run(clock.Second)
	want(t, "markers", len(w.sent), 4)
	want(t, "requests", w.requests, 2) // markers that are added while the first request is in flight are in the second
	for _, name := range []string{"u", "v", "x", "y"} {
		want(t, name, w.state(name), "CompleteCommit")
	}
}

func TestMarkersAreRetriedUntilTheyAreWritten(t *testing.T) {
	for name, c := range map[string]struct{ fail, heal func(w *world) }{
		"too few replicas":       {func(w *world) { w.parts[a0].unavailable = true }, func(w *world) { w.parts[a0].unavailable = false }},
		"no leader":              {func(w *world) { w.settings.AwaitsLeaders, w.parts[a0].leader = true, -1 }, func(w *world) { w.parts[a0].leader = 2 }},
		"another leader":         {func(w *world) { w.parts[a0].unavailable = true }, func(w *world) { w.parts[a0].unavailable, w.parts[a0].leader = false, 9 }},
		"responses are lost":     {func(w *world) { w.loseResponse = func(int32, *kmsg.WriteTxnMarkersRequest) bool { return true } }, func(w *world) { w.loseResponse = nil }},
		"writes to the log fail": {func(w *world) { w.loseResponse = failWritesAfterMarker(w) }, func(w *world) { w.log.writeError = 0 }},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			x := w.beginTransaction(t, 3, a0, b0)
			c.fail(w)
			want(t, "EndTxn", w.end(t, 5, "x", x, true).errorName(), "OK")
			w.sim.Run(10 * clock.Second)
			want(t, "state", w.state("x"), "PrepareCommit")
			if w.requests > 2*100+2 {
				t.Errorf("%d requests in ten seconds", w.requests)
			}
			c.heal(w)
			w.sim.Run(clock.Second)
			want(t, "state", w.state("x"), "CompleteCommit")
			want(t, "ended transactions", w.parts[a0].ended, []endedTransaction{{[]string{"r"}, true}})
		})
	}
}

// failWritesAfterMarker returns a function that lets all writes to the log fail after the first marker.
func failWritesAfterMarker(w *world) func(int32, *kmsg.WriteTxnMarkersRequest) bool {
	return func(int32, *kmsg.WriteTxnMarkersRequest) bool {
		w.log.writeError = kerr.CoordinatorNotAvailable.Code
		w.loseResponse = nil
		return false
	}
}

func TestDeletedPartitionNeedsNoMarker(t *testing.T) {
	w := newWorld(t)
	x := w.beginTransaction(t, 3, a0, b0)
	w.parts[a0].unavailable = true
	w.end(t, 5, "x", x, true)
	w.sim.Run(clock.Second)
	want(t, "left", w.c.Describe("x").Topics[0].Topic, "a")
	delete(w.parts, a0)
	w.sim.Run(clock.Second)
	want(t, "state", w.state("x"), "CompleteCommit")
}

// Kafka treats a partition without a leader like a deleted one: when the marker is first sent, when it
// is sent again, and when a coordinator has loaded its log.
func TestPartitionWithoutLeaderGetsNoMarker(t *testing.T) {
	for name, leave := range map[string]func(w *world, end func()){
		"first sending": func(w *world, end func()) {
			w.parts[a0].leader = -1
			end()
		},
		"retry": func(w *world, end func()) {
			w.parts[a0].unavailable = true
			end()
			w.sim.Run(clock.Second)
			want(t, "state", w.state("x"), "PrepareCommit")
			w.parts[a0].leader = -1
		},
		"load": func(w *world, end func()) {
			w.parts[a0].unavailable = true
			end()
			w.parts[a0].leader = -1
			w.failover(0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			x := w.beginTransaction(t, 3, a0, b0)
			leave(w, func() { want(t, "EndTxn", w.end(t, 5, "x", x, true).errorName(), "OK") })
			w.sim.Run(clock.Second)
			want(t, "state", w.state("x"), "CompleteCommit")
			w.parts[a0].leader, w.parts[a0].unavailable = 2, false
			w.sim.Run(10 * clock.Second)
			want(t, "ended transactions", [][]endedTransaction{w.parts[a0].ended, w.parts[b0].ended}, [][]endedTransaction{nil, {{[]string{"r"}, true}}})
			var facts []view.TxnMarkerLeftOut
			for _, f := range w.facts {
				if f, is := f.(view.TxnMarkerLeftOut); is {
					facts = append(facts, f)
				}
			}
			want(t, "reported", facts, []view.TxnMarkerLeftOut{{
				Epoch: w.epoch, ID: "x", ProducerID: x.id, ProducerEpoch: x.epoch + 1, Topic: "a", LeaderEpoch: 7,
			}})
		})
	}
}

func TestNewCoordinatorWritesTheMissingMarkers(t *testing.T) {
	for _, version := range []int16{4, 5} {
		w := newWorld(t)
		x := w.beginTransaction(t, 3, a0, b0)
		w.parts[a0].unavailable = true
		w.end(t, version, "x", x, true)
		w.sim.Run(clock.Second)
		w.failover(0)
		w.parts[a0].unavailable = false
		w.sim.Run(clock.Second)
		want(t, "state", w.state("x"), "CompleteCommit")
		want(t, "partition that was unavailable", w.parts[a0].ended, []endedTransaction{{[]string{"r"}, true}})
		want(t, "other partition", w.parts[b0].ended, []endedTransaction{{[]string{"r"}, true}})
	}
}

// The partition has a marker from a newer coordinator. So this coordinator is outdated and stops.
func TestFencedCoordinatorStopsWritingMarkers(t *testing.T) {
	w := newWorld(t)
	x := w.beginTransaction(t, 3, a0, b0)
	w.parts[a0].of(x.id).coordinatorEpoch = 99
	w.end(t, 5, "x", x, true)
	w.sim.Run(10 * clock.Second)
	want(t, "state", w.state("x"), "PrepareCommit")
	want(t, "requests", w.requests, 1)
}
