package client_test

import (
	"testing"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
)

func TestOutcomesOfProduceErrors(t *testing.T) {
	for _, c := range []struct {
		codes    []int16
		attempts int32
		want     history.Outcome
	}{
		{[]int16{0, 46}, 1, history.OK},
		{[]int16{19, 10, 18, 2, 87, 32, 21, 29, 31, 35, 47, 45, 48, 59, 120, 3, 100}, 1, history.Fail},
		{[]int16{3, 100}, 2, history.Info},
		{[]int16{7, 20, 6, 56, -1, 13, 5, 74}, 1, history.Info},
	} {
		for _, code := range c.codes {
			w := newWorld(t, 1, 1)
			w.cluster.create("t", 1)
			w.cluster.produceError = code
			cfg := client.DefaultProducerConfig(w.cluster.bootstrap()...)
			cfg.EnableIdempotence, cfg.Retries = false, c.attempts-1
			r := startProducer(w, cfg)
			w.After(0, func() { r.send("t", 0) })
			w.Until("the send ends", clock.Minute, func() bool { return len(r.msgs) > 0 && r.msgs[0].done })
			if got := r.msgs[0].r; got.Outcome != c.want || got.Attempts != c.attempts {
				t.Errorf("error %d: %v after %d attempts, want %v after %d", code, got.Outcome, got.Attempts, c.want, c.attempts)
			}
		}
	}
}
