package sweep

import (
	"flag"
	"strconv"
	"testing"
)

// Checks gives each rapid.Check of a test as many cases as [Runs] returns. It changes a flag, so the test must not be parallel.
func Checks(t testing.TB, usual int) {
	t.Helper()
	checks := flag.Lookup("rapid.checks")
	if checks.Value.String() != checks.DefValue { // the command line has chosen the number
		return
	}
	_ = checks.Value.Set(strconv.Itoa(Runs(t, usual)))
	t.Cleanup(func() { _ = checks.Value.Set(checks.DefValue) })
}
