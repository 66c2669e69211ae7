package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// A replay that passes is repeated with the short timeouts, because a stored regression case may fail only with those.
func TestACutHasTheTimeoutsOfLinuxAndItsReplayAlsoShortOnes(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const flags = "--out,invoices,--replicas,1,--shrink-runs,0,--faults,brief: 1s cut app-1 | n1 for 90s"
	code, output := trials.Service(t, flags, "dials")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)
	code, output = trials.Service(t, flags+",--seed,1", "dials")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, lostOrder, "replay: '~short-tcp-timeouts'")
}
