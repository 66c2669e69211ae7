package client_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client"
	"trial/clock"
	"trial/internal/mutant"
)

// With CLI-03 a producer with one request in flight, which guarantees the order, sends the second
// batch while the first one waits for a retry.
func TestMutantCLI03Reorders(t *testing.T) {
	reordered, reached := 0, 0
	for seed := uint64(0); seed < 20; seed++ {
		w := newWorld(t, seed, 3)
		top := w.cluster.create("t", 1)
		w.cluster.fault = func(_ *broker, req kmsg.Request) fault {
			if w.rng.Chance(1, 5) {
				return failBefore
			}
			return none
		}
		cfg := client.DefaultProducerConfig(w.cluster.bootstrap()...)
		cfg.EnableIdempotence, cfg.MaxInFlight = false, 1
		mutant.Use(t, "CLI-03")
		r := startProducer(w, cfg)
		r.pace("t", 1, 200, 10*clock.Millisecond)
		r.finish(200, clock.Instant(10*clock.Minute))
		values, _ := top.parts[0].values()
		for i := 1; i < len(values); i++ {
			if values[i] < values[i-1] {
				reordered++
			}
		}
		reached += w.Probe("mutant.reached")
	}
	if reordered == 0 || reached == 0 {
		t.Fatalf("reordered %d times, reached %d times", reordered, reached)
	}
}

// With IDM-08 a careful producer sends its second batch before the first one is acknowledged. A
// broker without state of the producer accepts the second one, although it rejected the first.
func TestMutantIDM08Overtakes(t *testing.T) {
	for _, id := range []string{"", "IDM-08"} {
		mutant.Use(t, id)
		w, r := refuseFirstBatch(t, func(cfg *client.ProducerConfig) {
			cfg.Careful, cfg.FirstBatchAlone = true, true
		})
		lost := r.msgs[0].r.Outcome != history.OK
		if lost != (id != "") || (w.Probe("mutant.reached") > 0) != (id != "") {
			t.Errorf("mutant %q: the first batch %v, probes %v", id, r.msgs[0].r.Outcome, w.Probes())
		}
	}
}
