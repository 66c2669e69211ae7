// Package gotests shows that the simulated clients of Go tests behave as Java's do, and that such a test passes on Apache Kafka.
// Run it after a change of the clients of sim/simtest, of its scripts, or of sim/simtest/realbroker.
package gotests

import (
	"testing"

	"trial/internal/machine/testcache"
	"trial/sim/simtest"
	"trial/sim/simtest/realbroker"
	"trial/tests/internal/sketches"
)

func TestOneTestPassesOnBothEngines(t *testing.T) {
	testcache.Avoid()
	t.Setenv("SIM_RUNS", "1")
	for _, e := range []realbroker.Engine{"trial", "kafka:4.4.0"} {
		t.Run(string(e), func(t *testing.T) {
			cfg := sketches.Config
			cfg.Engine = e
			simtest.Run(t, cfg, sketches.Correct)
		})
	}
}
