package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

// Patterns for [trytest.ExpectJSON] that several tests share.
const (
	passed     = "verdict: pass"
	lostOrder  = "verdict: fail, broken: {kind: lost, promise: at-least-once from orders to invoices}"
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
