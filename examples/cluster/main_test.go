package cluster

import (
	"cmp"
	"os"
	"testing"
)

// TestMain keeps the examples short. SIM_RUNS=20 runs the default number of seeds.
func TestMain(m *testing.M) {
	os.Setenv("SIM_RUNS", cmp.Or(os.Getenv("SIM_RUNS"), "1"))
	m.Run()
}
