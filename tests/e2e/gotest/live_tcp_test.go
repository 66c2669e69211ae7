package gotest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"trial/sim/simtest"
)

func dialDuringACut(c *simtest.LiveCluster) {
	c.Service("app", 1, func(ctx context.Context, m *simtest.Machine) error {
		time.Sleep(13*time.Second - c.Now())
		_, err := m.DialContext(ctx, "tcp", c.Addrs()[0])
		fmt.Printf("the dial has ended after %d seconds: %v\n", c.Now()/time.Second-13, err)
		c.Check(c.Now() > 2*time.Minute, "the timeout is short")
		<-ctx.Done()
		return nil
	})
	time.Sleep(150 * time.Second)
}

// A replay that passes is repeated with the short timeouts, because a stored regression case may fail only with those.
func TestACutHasTheTimeoutsOfLinuxAndItsReplayAlsoShortOnes(t *testing.T) {
	const envChild = "DIALS_DURING_A_CUT"
	if os.Getenv(envChild) != "" {
		simtest.Live(t, simtest.Config{Topics: []simtest.Topic{{Name: "orders"}}, Idle: true, ShrinkRuns: -1}, dialDuringACut)
		return
	}
	for _, cut := range []string{"situation 12s cut app-1 | n1 for 140s", "12s cut n1 | clients for 4m", "12s cut n1 | clients for 135s"} {
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
		cmd.Dir = t.TempDir()
		cmd.Env = append(os.Environ(), envChild+"=1", "SIM_SEED=1", "SIM_SHRUNK="+cut)
		out, _ := cmd.CombinedOutput() // the output has the verdict
		if !regexp.MustCompile(`(?s)after 127 seconds.*the timeout is short.*\nFAIL`).Match(out) {
			t.Errorf("%s:\n%s", cut, out)
		}
	}
}
