package invariant

import (
	"testing"

	"trial/clock"
	"trial/engine/kafka/view"
)

func TestASettledClusterCompletesRequests(t *testing.T) {
	// n1 reports a request with a heartbeat every half second. The cluster is settled from the given heartbeat on.
	events := func(heartbeats, settledFrom int, completed, waits bool) func(w *world) {
		return func(w *world) {
			since := w.at.Add(clock.Millisecond)
			for i := range heartbeats {
				w.at = w.at.Add(500 * clock.Millisecond)
				w.OnSettled(w.at, i >= settledFrom)
				w.fact(1, view.RequestWaits{API: "EndTxn", Since: int64(since)})
			}
			if completed {
				w.fact(1, view.RequestWaits{})
			}
			if w.Waits() != waits {
				t.Errorf("Waits() = %v after %d heartbeats, want %v", !waits, heartbeats, waits)
			}
		}
	}
	run(t, []testCase{
		{name: "the cluster is not settled", events: events(20, 20, false, true)},
		{name: "the limit has not passed", events: events(20, 17, false, true)},
		{name: "the request is completed", events: events(20, 17, true, false)},
		{name: "V13 the request stays", want: []string{"V13"}, events: events(20, 10, false, false)},
	})
}
