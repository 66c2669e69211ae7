package simtest_test

import (
	"flag"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"trial/sim/simtest"
)

// failedOutput runs a test again with the argument "fail", and returns what it prints.
func failedOutput(t *testing.T) string {
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "fail")
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "SIM_SEED=", "SIM_RUNS=5")
	out, _ := cmd.CombinedOutput() // it fails
	return string(out)
}

func TestTheFirstFailureEndsATest(t *testing.T) {
	if flag.Arg(0) == "fail" {
		simtest.Run(t, simtest.Config{Topics: orders, Faults: simtest.Budget, ShrinkRuns: 1, Idle: true}, func(c *simtest.Cluster) {
			c.Check(len(c.Stage().Plan().Faults) == 0, "the bug") // the run without faults passes
		})
		return
	}
	if out := failedOutput(t); strings.Count(out, "the bug") != 2 { // before shrinking, and in the report
		t.Error(out)
	}
}

func TestARunThatASignalKillsIsNoRegressionCase(t *testing.T) {
	if flag.Arg(0) == "fail" {
		simtest.Live(t, simtest.Config{Topics: orders}, func(*simtest.LiveCluster) {
			self, _ := os.FindProcess(os.Getpid())
			_ = self.Kill()
		})
		return
	}
	if runtime.GOOS == "windows" {
		t.Skip("a killed process has an ordinary exit status")
	}
	if out := failedOutput(t); strings.Count(out, "ended by a signal (killed)") != 1 || strings.Contains(out, "os.Exit") || strings.Contains(out, "testdata") {
		t.Error(out)
	}
}
