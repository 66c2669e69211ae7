package invariant

import (
	"testing"

	"trial/engine/kafka/view"
)

func TestAFollowerYieldsToRestoredRecords(t *testing.T) {
	truncates := func(to int64) func(*world) {
		return func(w *world) {
			w.replicated(1, 0, 2, 3)
			w.replicated(1, 0, 2, 3)
			w.isr(2, 1, 2)
			leader := w.part().rep(w.node(2))
			leader.differsFrom, leader.differed = 1, 2
			w.lead(2, 1)
			w.follow(3, 2, 1)
			w.truncate(3, view.Truncated{To: to, End: 2, LeaderEpoch: 1})
		}
	}
	run(t, []testCase{
		{name: "where the leader differs", events: truncates(1)},
		{name: "W13 below that", want: []string{"W13"}, events: truncates(0)},
	})
}
