package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// Patterns for [trytest.ExpectJSON] that several tests share.
const (
	passed     = "verdict: pass"
	lostOrder  = "verdict: fail, broken: {kind: lost, promise: at-least-once from orders to invoices}"
	lostInTime = "verdict: fail, broken: {kind: lost, promise: within 15s from orders to invoices}"
	lostPost   = "verdict: fail, broken: {kind: lost, promise: at-least-once from requests to orders}"
	duplicated = "verdict: fail, broken: {kind: repeated, promise: once from orders to invoices}"
	crashLoop  = "broken: {kind: crashing, promise: no-crash-loop, replica: '~^app-', headline: '~ 6 times'}"
	identical  = "remarks: [{level: note, code: replay-identical}]"
)

// foundBy matches a failure in the fault scenario with a stored name.
func foundBy(name string) string { return "runs: [{failed: true, situation: '" + name + "'}]" }

// expectReportOrUsage checks the JSON report, except for a usage error. That has no report, so its pattern is a regular expression.
func expectReportOrUsage(t *testing.T, code int, output string, wantCode int, patterns ...string) {
	t.Helper()
	if wantCode == cli.ExitUsage {
		trytest.Expect(t, code, trytest.Unbroken(output), wantCode, patterns...)
	} else {
		trytest.ExpectJSON(t, code, output, wantCode, patterns...)
	}
}

// Flags that make a run cheaper.
const (
	single = "--replicas=1,--partitions=1"
	// prompt ends the wait for a lost record soon after the timeouts of the service. It saves 15 virtual minutes, which cost more than
	// the rest of a run.
	prompt = "--within=90s"
	// soon is for a loss without faults. Without a deadline, a trial would wait for many minutes, as for a slow sink.
	soon = ",--within,20s"
	// hasty is for a test that needs just any loss. The deadline outlasts a restart.
	hasty = single + ",--rate=4,--within=15s"
)

const killAfterCommit = "brief: 1s kill app-1 after commit for 1s"

// A call runs simrun try --json.
type call func(*testing.T) (code int, output string)

// service is the call [trials.Service], without shrinking.
func service(flags, words string) call {
	return func(t *testing.T) (int, string) { return trials.Service(t, "--shrink-runs=0,"+flags, words) }
}

// file is the call [trials.File] without further files and shrinking.
func file(text string, flags ...string) call { return fileWith(text, nil, flags...) }

func fileWith(text string, files map[string]string, flags ...string) call {
	return func(t *testing.T) (int, string) {
		return trials.File(t, text, files, append([]string{"--shrink-runs=0"}, flags...)...)
	}
}

// gives returns a test of the call's exit code and report.
func (c call) gives(wantCode int, patterns ...string) func(*testing.T) {
	return func(t *testing.T) {
		code, output := c(t)
		expectReportOrUsage(t, code, output, wantCode, patterns...)
	}
}

// cases are parallel subtests in virtual time.
type cases map[string]func(*testing.T)

func (all cases) run(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for name, test := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}
