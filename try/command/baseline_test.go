package command

import (
	"slices"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

func TestOneCommandAcceptsThePresentMistakesAndNoNewOne(t *testing.T) {
	tier.Need(t, tier.Long, "it runs four trials")
	needVirtualTime(t)
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Chdir(t.TempDir())
	try := func(flag, service string, want int, patterns ...string) {
		t.Helper()
		code, stdout, stderr := simrun(t, slices.Concat([]string{"try", flag, "--in=orders", "--calls=/charge", "--shrink-runs=0",
			"--situations=app: endpoint responds with 429,app: endpoint responds with 500", "--", testBinary(), serviceFlag}, strings.Fields(service))...)
		expect(t, code, stdout+stderr, want, patterns...)
	}
	const service = "call checks-status ignores-429"
	code, stdout, stderr := simrun(t, slices.Concat([]string{"try", "--keep-going", "--in=orders", "--calls=/charge",
		"--situations=app: endpoint responds with 429,app: no such thing", "--", testBinary(), serviceFlag}, strings.Fields(service))...)
	expect(t, code, stdout+stderr, 2, "these services have no situation")
	try("--keep-going", service, cli.ExitFail, "result: +FAIL; ")
	code, stdout, stderr = simrun(t, "accept", "simrun-try", "other.yaml", "later")
	expect(t, code, stdout+stderr, 2, "other.yaml is no mistake")
	code, stdout, stderr = simrun(t, "accept", "simrun-try", "later")
	expect(t, code, stdout+stderr, cli.ExitPass, "in 1 situation; commit that file")
	try("--strict", service, cli.ExitPass, "accepted: in 1 run, .*: later")
	try("--strict", "call", cli.ExitFail, "found by: app: endpoint responds with 500", "but not in this situation")
}
