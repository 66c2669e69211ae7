package try

import (
	"slices"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/testapp"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestOneCommandAcceptsThePresentMistakesAndNoNewOne(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Chdir(t.TempDir())
	try := func(flag, service string, want int, patterns ...string) {
		t.Helper()
		code, stdout, stderr := trials.Simrun(t, slices.Concat([]string{"try", flag, "--in=orders", "--calls=/charge", "--shrink-runs=0",
			"--situations=app: endpoint responds with 429,app: endpoint responds with 500", "--", trials.App(t), testapp.Service}, strings.Fields(service))...)
		trytest.Expect(t, code, stdout+stderr, want, patterns...)
	}
	const service = "call checks-status ignores-429"
	code, stdout, stderr := trials.Simrun(t, slices.Concat([]string{"try", "--keep-going", "--in=orders", "--calls=/charge",
		"--situations=app: endpoint responds with 429,app: no such thing", "--", trials.App(t), testapp.Service}, strings.Fields(service))...)
	trytest.Expect(t, code, stdout+stderr, 2, "these services have no situation")
	try("--keep-going", service, cli.ExitFail, "result: +FAIL; ")
	code, stdout, stderr = trials.Simrun(t, "accept", "simrun-try", "other.yaml", "later")
	trytest.Expect(t, code, stdout+stderr, 2, "other.yaml is no mistake")
	code, stdout, stderr = trials.Simrun(t, "accept", "simrun-try", "later")
	trytest.Expect(t, code, stdout+stderr, cli.ExitPass, "in 1 situation; commit that file")
	try("--strict", service, cli.ExitPass, "accepted: in 1 run, .*: later")
	try("--strict", "call", cli.ExitFail, "found by: app: endpoint responds with 500", "but not in this situation")
}
