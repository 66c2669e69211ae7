package try

import (
	"fmt"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// The service has a session of six seconds, and drops all records after it has expired.
func TestTryExpiresNoSessionOfAnIdleService(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out,invoices,--verify,--faults,brief: 1s silence for 300s", "one-session")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)
}

func TestTrySaysThatAFailureNeedsTheShortcuts(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const flags = prompt + ",--out,invoices,--replicas,1,--faults,brief: 1s silence for 60s"
	code, output := trials.Service(t, flags, "impatient")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, lostOrder, "broken: {caveats: ['~--no-shortcuts']}, headline: '~--no-shortcuts'")
	code, output = trials.Service(t, flags+",--no-shortcuts", "impatient")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)

	code, output = trials.Service(t, prompt+",--out,invoices,--shrink-runs,0,--no-shortcuts,--faults,brief: 1s kill app-1 after commit for 1s", "commit-first")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "replay: '~ --no-shortcuts '")
	code, output = trials.Service(t, prompt+",--out,invoices,--shrink-runs,0,--faults,brief: 1s kill app-1 after commit for 1s", "commit-first")
	if code != cli.ExitFail || strings.Contains(output, "shortcuts") {
		t.Errorf("exit code %d:\n%s", code, output)
	}
}

// In a run without the shortcuts, another replica may own the only partition.
func TestALossAmongIdleReplicasRepeatsWithoutTheShortcuts(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	// Only the instance that is assigned the partition commits. Try a kill of each instance, because any may be that one.
	for replica := 1; replica <= 5; replica++ {
		flags := fmt.Sprintf(prompt+",--out,invoices,--replicas,5,--partitions,1,--shrink-runs,0,--faults,brief: 1s kill app-%d after commit for 1s", replica)
		if code, output := trials.Service(t, flags, "commit-first"); code != cli.ExitPass {
			trytest.ExpectJSON(t, code, output, cli.ExitFail, lostOrder, "broken: {caveats: []}, remarks: {not: [{code: timing-dependent}]}")
			return
		}
	}
	t.Error("no kill lost a record")
}
