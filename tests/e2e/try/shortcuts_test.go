package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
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
	const flags = "--out,invoices,--replicas,1,--faults,brief: 1s silence for 60s"
	code, output := trials.Service(t, flags, "impatient")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, lostOrder, "broken: {caveats: ['~--no-shortcuts']}, headline: '~--no-shortcuts'")
	code, output = trials.Service(t, flags+",--no-shortcuts", "impatient")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)

	code, output = trials.Service(t, "--out,invoices,--no-shortcuts,--faults,1s kill app-1 after commit for 1s", "commit-first")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "replay: '~ --no-shortcuts '")
	code, output = trials.Service(t, "--out,invoices,--faults,1s kill app-1 after commit for 1s", "commit-first")
	if code != cli.ExitFail || strings.Contains(output, "shortcuts") {
		t.Errorf("exit code %d:\n%s", code, output)
	}
}

// In a run without the shortcuts, another replica may own the only partition.
func TestALossAmongIdleReplicasRepeatsWithoutTheShortcuts(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const flags = "--out,invoices,--replicas,5,--partitions,1,--shrink-runs,0,--situations,app: kill after commit,--seed,"
	failures := 0
	for _, seed := range []string{"1", "2", "6"} { // the kill of a seed may wait for an idle replica
		code, output := trials.Service(t, flags+seed, "commit-first")
		if code != cli.ExitPass {
			failures++
			trytest.ExpectJSON(t, code, output, cli.ExitFail, lostOrder, "broken: {caveats: []}, remarks: {not: [{code: timing-dependent}]}")
		}
	}
	if failures == 0 {
		t.Error("no seed lost a record")
	}
}
