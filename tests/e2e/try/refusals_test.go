package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestACallThroughLocalhostIsRefused(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for _, host := range []string{"127.0.0.1", "[::1]"} {
		code, output := trials.TryPassingAt(t, host, "at-least-once", "--faults", "brief: 1s refuse one-call at bank-1 with 502 for 2s")
		trytest.ExpectJSON(t, code, output, cli.ExitFail, `broken: {events: [{kind: fault, fault: 'refuse "POST /charge" of shop-1 at bank-1 with 502'}]}`)
	}
}
