package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTrySaysThatAFailureNeedsTheAgents(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out,invoices,--no-shortcuts,--faults,brief: 1s kill app-1 after commit for 1s", "hasty-if-watched")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {caveats: [~--code off]}")
}
