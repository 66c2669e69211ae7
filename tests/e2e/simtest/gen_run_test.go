package simtest_test

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"pgregory.net/rapid"

	"trial/sim/simtest"
	"trial/sim/simtest/gen"
)

var small = simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Faults: simtest.Brokers}

func sendFive(c *simtest.Cluster) {
	shop := c.Producer("shop")
	shop.SendEvery(time.Second, 5, "orders", func(i int) (key, value string) { return "", fmt.Sprint(i) })
	c.Await(shop.Settled())
}

// childOutput runs the calling test in another process, with a fixed seed, and returns its output.
func childOutput(t *testing.T, mode string) ([]byte, error) {
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$", "-rapid.checks=2", "-rapid.seed=1")
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "CHILD_MODE="+mode)
	return cmd.CombinedOutput()
}

func TestTheCodeAfterTheCallSeesOneRun(t *testing.T) {
	if os.Getenv("CHILD_MODE") != "" {
		rapid.Check(t, func(t *rapid.T) {
			runs := 0
			gen.Run(t, small, func(c *simtest.Cluster) { sendFive(c); runs++ })
			if runs != 1 {
				t.Fatalf("%d runs", runs)
			}
		})
	} else if out, err := childOutput(t, "counts"); err != nil {
		t.Errorf("%s", out)
	}
}

func TestNoFailureOfTheFunctionIsLost(t *testing.T) {
	if mode := os.Getenv("CHILD_MODE"); mode != "" {
		rapid.Check(t, func(t *rapid.T) {
			gen.Run(t, small, func(c *simtest.Cluster) {
				if sendFive(c); mode == "skip" {
					c.Errorf("the bug")
					t.SkipNow()
				}
				t.Cleanup(func() { t.Fatal("the bug") })
			})
		})
		return
	}
	for _, mode := range []string{"skip", "cleanup"} {
		out, _ := childOutput(t, mode) // the output has the verdict
		if !regexp.MustCompile(`(?s)failed after 0 tests: [^\n]*the bug.*replay: SIM_SEED=`).Match(out) {
			t.Errorf("%s:\n%s", mode, out)
		}
	}
}
