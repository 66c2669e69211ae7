package simtest_test

import (
	"flag"
	"os"
	"os/exec"
	"strings"
	"testing"

	"trial/sim/simtest"
)

// The test starts its own binary again, to see what a failed test prints.
func TestAReportHasNoControlCharacters(t *testing.T) {
	if flag.Arg(0) == "fail" {
		simtest.Run(t, simtest.Config{Topics: orders}, func(c *simtest.Cluster) error {
			c.Logf("log \x1b[2J")
			c.Fatalf("key \u009b\u202e")
			return nil
		})
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "fail")
	cmd.Env = append(os.Environ(), "SIM_SEED=fixed", "SIM_RUNS=1")
	b, _ := cmd.CombinedOutput() // it fails
	if out := string(b); !strings.Contains(out, `log \u001b[2J`) || !strings.Contains(out, `key \u009b\u202e`) || strings.ContainsAny(out, "\x1b\u009b\u202e") {
		t.Errorf("%q", out)
	}
}
