package command

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// The service has a session of six seconds, and drops all records after it has expired.
func TestTryExpiresNoSessionOfAnIdleService(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	code, output := tryService(t, "--out,invoices,--verify,--faults,brief: 1s silence for 300s", "one-session")
	expect(t, code, output, cli.ExitPass, "PASS")
}

func TestTrySaysThatAFailureNeedsTheShortcuts(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	const flags = "--out,invoices,--replicas,1,--faults,brief: 1s silence for 60s"
	code, output := tryService(t, flags, "impatient")
	expect(t, code, output, cli.ExitFail, "FAIL: [^\n]*not in invoices[^\n]*has not repeated with --no-shortcuts")
	code, output = tryService(t, flags+",--no-shortcuts", "impatient")
	expect(t, code, output, cli.ExitPass, "PASS")

	code, output = tryService(t, "--out,invoices,--no-shortcuts,--faults,1s kill app-1 after commit for 1s", "commit-first")
	expect(t, code, output, cli.ExitFail, "replay: [^\n]* --no-shortcuts ")
	code, output = tryService(t, "--out,invoices,--faults,1s kill app-1 after commit for 1s", "commit-first")
	if code != cli.ExitFail || strings.Contains(output, "shortcuts") {
		t.Errorf("exit code %d:\n%s", code, output)
	}
}

func TestTrySaysThatAFailureNeedsTheAgents(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	code, output := tryService(t, "--out,invoices,--no-shortcuts,--faults,brief: 1s kill app-1 after commit for 1s", "hasty-if-watched")
	expect(t, code, output, cli.ExitFail, "FAIL: [^\n]*has not repeated with --code off")
}
