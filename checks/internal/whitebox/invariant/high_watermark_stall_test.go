package invariant

import (
	"testing"

	"trial/engine/kafka/view"
)

// A leader moves its high watermark as soon as it uses an ISR without the slow follower n3.
func TestHighWatermarkFollowsTheISR(t *testing.T) {
	shrinks := func(minISR int32, meanwhile func(w *world), moves bool) func(w *world) {
		return func(w *world) {
			w.replicated(1, 0, 2, 3)
			b := w.append(0, 1, 2)
			w.fetched(1, 0, 2)
			w.fact(1, view.ISRProposed{TP: tp, PartitionEpoch: w.pe, ISR: []view.ISRMember{{Broker: 1}, {Broker: 2}}})
			meanwhile(w)
			w.isr(1, 0, 1, 2)
			w.fact(1, view.ISRUsed{TP: tp, PartitionEpoch: w.pe, ISR: []int32{1, 2}, MinISR: minISR})
			if moves {
				w.OnFact(w.at, 1, w.inc[1], view.HWMoved{TP: tp, From: w.hw(1), To: b.Last + 1, End: w.end(1), Leader: true, MaximalISR: []int32{1, 2}, MinISR: minISR})
			}
			w.fact(2, view.FetchApplied{TP: tp})
		}
	}
	nothing := func(*world) {}
	run(t, []testCase{
		{name: "it moves", events: shrinks(2, nothing, true)},
		{name: "too few in-sync replicas", events: shrinks(3, nothing, false)},
		{name: "the follower fetches again and may join", events: shrinks(2, func(w *world) { w.fetched(1, 0, 3) }, false)},
		{name: "V11 it stays", want: []string{"V11"}, events: shrinks(2, nothing, false)},
	})
}
