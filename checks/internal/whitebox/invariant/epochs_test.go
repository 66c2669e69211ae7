package invariant

import (
	"testing"

	"trial/engine/kafka/view"
)

func TestLeaderEpochCache(t *testing.T) {
	cut := func(w *world, epochs ...view.EpochStart) { // n2 removes everything from offset 2 on
		w.append(0, 2)
		w.append(0, 2)
		w.append(3, 2)
		w.fact(2, view.Truncated{TP: tp, To: 2, End: 3, Epochs: epochs})
	}
	run(t, []testCase{
		{name: "after a truncation", events: func(w *world) { cut(w, view.EpochStart{}) }},
		{name: "W19 an epoch stays without a batch in the log", want: []string{"W19"}, events: func(w *world) {
			cut(w, view.EpochStart{}, view.EpochStart{Epoch: 3, Start: 2})
		}},
		{name: "W19 too many epochs were removed", want: []string{"W19"}, events: func(w *world) { cut(w) }},
		{name: "W19 a leader lacks its own epoch", want: []string{"W19"}, events: func(w *world) {
			w.append(0, 2)
			w.append(0, 2)
			w.append(3, 2)
			w.fact(2, view.BecameLeader{TP: tp, LeaderEpoch: 4, Start: 3, Epochs: []view.EpochStart{{}, {Epoch: 3, Start: 1}, {Epoch: 4, Start: 3}}})
		}},
		{name: "a leader's own epoch has no record yet", events: func(w *world) {
			w.append(0, 2)
			w.lead(2, 4)
		}},
		{name: "W19 a leader's own epoch has a wrong start offset", want: []string{"W19"}, events: func(w *world) {
			w.append(0, 2)
			w.fact(2, view.BecameLeader{TP: tp, LeaderEpoch: 4, Start: 1, Epochs: []view.EpochStart{{}}})
		}},
		{name: "W19 another epoch has no record", want: []string{"W19"}, events: func(w *world) {
			w.append(0, 2)
			w.fact(2, view.BecameLeader{TP: tp, LeaderEpoch: 4, Start: 1, Epochs: []view.EpochStart{{}, {Epoch: 3, Start: 1}}})
		}},
		{name: "the log start offset is within a batch", events: func(w *world) {
			w.fact(2, view.Appended{TP: tp, Batch: view.Batch{Last: 3}})
			w.fact(2, view.Truncated{TP: tp, To: 4, End: 4, LogStart: 2, Epochs: []view.EpochStart{{Start: 2}}})
		}},
	})
}
