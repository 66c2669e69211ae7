package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// No call can leave the instance, so only a rerun without the kill shows that it was still retrying after its commit.
func TestARerunWithoutTheKillShowsAnEarlyCommit(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const faults = "brief: 1s cut app-1 | endpoint for 9s; 7s kill app-1 for 1s"
	code, output := trials.Service(t, prompt+",--calls,/charge,--replicas,1,--shrink-runs,0,--faults,"+faults, "commit-first call")
	trytest.ExpectJSON(t, code, output, cli.ExitFail,
		"broken: {code: commit-before-work, events: [{kind: consumed, proves: true}, {kind: committed, proves: true}, {kind: fault}]}")
}
