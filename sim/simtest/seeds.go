package simtest

import (
	"testing"

	"trial/sim/internal/gotest"
)

// Seeds returns n seeds for a test. They are derived from the name of the test, so that they never change. SIM_SEED selects one
// seed, or fresh ones with "random". SIM_RUNS sets their number, and -short limits them to three.
func Seeds(t testing.TB, n int) []uint64 {
	t.Helper()
	s := gotest.SelectSeeds(t, n, 0, false)
	if s.Time > 0 {
		t.Fatalf("%s: this test needs a number of runs, such as 1000, and not a time", gotest.EnvRuns)
	}
	seeds := make([]uint64, s.Count)
	for i := range seeds {
		seeds[i] = s.Seed(i)
	}
	return seeds
}
