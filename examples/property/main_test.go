package property

import (
	"cmp"
	"flag"
	"os"
	"strconv"
	"testing"
)

// TestMain makes the examples short and repeatable. Flags and variables have priority.
func TestMain(m *testing.M) {
	cfg.Seeds = 1 // the first inputs of the fuzzer

	runs, _ := strconv.Atoi(os.Getenv("SIM_RUNS")) // it may be empty or a time
	for name, value := range map[string]string{"rapid.seed": "1", "rapid.checks": strconv.Itoa(max(runs, 2))} {
		if err := flag.Set(name, value); err != nil {
			panic(err)
		}
	}
	for name, value := range map[string]string{"SIM_SEED": "fixed", "SIM_RUNS": "1"} {
		if err := os.Setenv(name, cmp.Or(os.Getenv(name), value)); err != nil {
			panic(err)
		}
	}
	os.Exit(m.Run())
}
