package sweep

import (
	"flag"
	"os"
	"strconv"
	"testing"
)

// Checks gives each rapid.Check of a test the number of cases and the first seed that [Seeds] would select; the fixed seed is 1.
// Without SIM_SEED, rapid draws its own random seed. -rapid.checks and -rapid.seed take precedence.
// Checks changes these flags, so the test must not be parallel.
func Checks(t testing.TB, usual int) {
	t.Helper()
	checks, seed := flag.Lookup("rapid.checks"), flag.Lookup("rapid.seed")
	if isDefault(checks) {
		set(t, checks, strconv.Itoa(count(t, usual)))
	}
	if os.Getenv(envSeed) == "" || !isDefault(seed) {
		return
	}
	first := start(t, 1, checks.Value.String())
	if first == 0 {
		t.Fatal("SIM_SEED=0: rapid takes 0 for a random seed; use another one")
	}
	set(t, seed, strconv.FormatUint(first, 10))
}

func isDefault(f *flag.Flag) bool { return f.Value.String() == f.DefValue }

// set gives a numeric flag a value until t ends.
func set(t testing.TB, f *flag.Flag, number string) {
	_ = f.Value.Set(number)
	t.Cleanup(func() { _ = f.Value.Set(f.DefValue) })
}
