package unittests_test

import (
	"fmt"
	"testing"
	"time"

	"trial/sim/service/promise"
)

func TestABacklogThatShrinksIsNoStandstill(t *testing.T) {
	const s = time.Second
	for want, waits := range map[time.Duration][][2]time.Duration{ // from the acknowledgement to the effect
		0:      nil,
		2 * s:  {{0, 2 * s}, {0, 4 * s}, {s, 6 * s}},
		45 * s: {{2 * s, 3 * s}, {s, 46 * s}, {4 * s, 47 * s}}, // one partition stands still
		s:      {{0, s}, {60 * s, 61 * s}},                     // no record waits in between
	} {
		var records promise.Records
		var effects []promise.Effect
		for i, w := range waits {
			records, effects = append(records, promise.Record{Value: fmt.Sprint(i), At: w[0]}), append(effects, promise.Effect{ID: fmt.Sprint(i), At: w[1]})
		}
		if got := promise.EffectWait(records, effects); got != want {
			t.Errorf("%v: got %v, want %v", waits, got, want)
		}
	}
}
