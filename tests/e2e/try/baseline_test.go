package try

import (
	"slices"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestOneCommandAcceptsThePresentMistakesAndNoNewOne(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Chdir(t.TempDir())
	try := func(flag, service string, want int, patterns ...string) {
		t.Helper()
		code, output := trials.JSON(t, slices.Concat([]string{"try", flag, "--in=orders", "--calls=/charge", "--shrink-runs=0", prompt,
			"--situations=app: endpoint responds with 429,app: endpoint responds with 500", "--", trials.App(t), testapp.Service}, strings.Fields(service))...)
		trytest.ExpectJSON(t, code, output, want, patterns...)
	}
	const service = "call checks-status ignores-429"
	code, stdout, stderr := trials.Simrun(t, slices.Concat([]string{"try", "--keep-going", "--in=orders", "--calls=/charge", prompt,
		"--situations=app: endpoint responds with 429,app: no such thing", "--", trials.App(t), testapp.Service}, strings.Fields(service))...)
	trytest.Expect(t, code, stdout+stderr, 2, `--situations: .*"app: no such thing"`)
	try("--keep-going", service, cli.ExitFail, "verdict: fail, keptGoing: true")
	code, stdout, stderr = trials.Simrun(t, "accept", "simrun-try", "other.yaml", "later")
	trytest.Expect(t, code, stdout+stderr, 2, "other.yaml is not a failure")
	code, stdout, stderr = trials.Simrun(t, "accept", "simrun-try", "later")
	trytest.Expect(t, code, stdout+stderr, cli.ExitPass, "trial-mistakes.yaml now accepts")
	try("--strict", service, cli.ExitPass, "accepted: [{runs: 1, reason: later, situations: ['app: endpoint responds with 429']}]", "accepted: [{situations: '<2'}]")
	try("--strict", "call", cli.ExitFail, foundBy("app: endpoint responds with 500"), "remarks: [{code: baseline-mismatch}]")
}
