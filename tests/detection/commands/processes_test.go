package commands

import (
	"os"
	"strconv"
	"testing"

	"trial/sim/testkit/fleet"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
)

// envNumber reads a number from the environment.
func envNumber(t *testing.T, name string, otherwise uint64) uint64 {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return otherwise
	}
	n, err := strconv.ParseUint(text, 0, 64)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return n
}

// SIM_KILLS sets the number of kills, and SIM_SEED selects brokers and times.
func TestNothingIsLostWhenProcessesAreKilled(t *testing.T) {
	t.Parallel()
	kills, seed := int(envNumber(t, "SIM_KILLS", 25)), envNumber(t, "SIM_SEED", detect.FreshSeed(t))
	t.Logf("SIM_SEED=%#x SIM_KILLS=%d", seed, kills)
	detect.Resume(t)
	t.Log(fleet.Storm(t, suite.Simrun(t), kills, seed), "records were acknowledged")
}
