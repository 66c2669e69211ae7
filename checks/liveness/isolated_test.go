package liveness_test

import (
	"testing"

	"trial/checks"
	"trial/checks/liveness"
	"trial/clock"
)

// V11: an isolated controller steps down in time. Other isolated voters need not do anything.
func TestIsolatedControllerMustStepDown(t *testing.T) {
	at := func(ms int64) clock.Instant { return clock.Instant(clock.Ms(ms)) }
	times := checks.Timeouts{FetchTimeout: 1500 * clock.Millisecond} // 2.5 s in all
	for _, c := range []struct {
		name  string
		looks []liveness.Isolated // one view a second, from 1 s on
		fails int64
	}{
		{"steps down in time", []liveness.Isolated{{1, at(1000), true, false}, {1, at(1000), true, false}, {1, at(1000), true, false}, {1, at(1000), false, false}, {1, at(1000), false, false}}, 0},
		{"never leads", []liveness.Isolated{{1, at(1000), false, false}, {1, at(1000), false, false}, {1, at(1000), false, false}, {1, at(1000), false, false}}, 0},
		{"received data from the others in between", []liveness.Isolated{{1, at(1000), true, false}, {1, at(1000), true, false}, {1, at(3000), true, false}, {1, at(3000), true, false}, {1, at(3000), true, false}}, 0},
		{"does not step down in time", []liveness.Isolated{{1, at(1000), true, false}, {1, at(1000), true, false}, {1, at(1000), true, false}, {1, at(1000), true, false}, {1, at(1000), true, false}}, 1},
		{"some fetches still arrive", []liveness.Isolated{{1, at(1000), true, true}, {1, at(1000), true, true}, {1, at(1000), true, true}, {1, at(1000), true, true}, {1, at(1000), false, true}}, 0},
		{"does not step down in time, twice", []liveness.Isolated{{1, at(0), true, false}, {1, at(0), true, false}, {1, at(0), true, false}, {1, at(500), true, false}, {1, at(500), true, false}}, 2},
		{"earlier votes make it the leader during the isolation", []liveness.Isolated{{1, at(0), false, false}, {1, at(0), false, false}, {1, at(0), true, false}, {1, at(0), true, false}, {1, at(0), false, false}}, 0},
		{"earlier votes make it the leader, and it does not step down in time", []liveness.Isolated{{1, at(0), false, false}, {1, at(0), true, false}, {1, at(0), true, false}, {1, at(0), true, false}, {1, at(0), true, false}}, 1},
	} {
		q := liveness.NewQuorum(times)
		for i, v := range c.looks {
			q.Observe(at(int64(i+1)*1000), []liveness.Isolated{v})
		}
		if got := q.Findings().Rule("V11").Failed; got != c.fails {
			t.Errorf("%s: V11 was violated %d times, want %d", c.name, got, c.fails)
		}
	}
}
