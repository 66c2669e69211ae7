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
		code, output := trials.JSON(t, slices.Concat([]string{"try", flag, "--in=orders", "--calls=/charge", "--shrink-runs=0", "--replicas=1", "--partitions=1", "--rate=3", prompt,
			"--situations=app: endpoint responds with 429,app: endpoint responds with 500", "--", trials.App(t), testapp.Service}, strings.Fields(service))...)
		trytest.ExpectJSON(t, code, output, want, patterns...)
	}
	const service = "call checks-status ignores-429"
	code, stdout, stderr := trials.Simrun(t, slices.Concat([]string{"try", "--keep-going", "--in=orders", "--calls=/charge", "--replicas=1", "--partitions=1",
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

func TestAnAcceptedShortfallPassesStrictAndHidesNoOther(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Chdir(t.TempDir())
	const flags = "--out,invoices,--strict,--artifacts,files,--faults,none,--replicas,3,--replicas,1"
	code, output := trials.Service(t, flags, "")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: strict}, mistakes: [{accept: '~ accept files.mistakes'}]",
		"remarks: [{level: gap, code: flag-repeated, subject: values of --replicas, text: '~ 2 '}]")
	code, stdout, stderr := trials.Simrun(t, "accept", "files", "our script adds it")
	trytest.Expect(t, code, stdout+stderr, cli.ExitPass, "incomplete values of --replicas")
	code, output = trials.Service(t, flags, "")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "accepted: [{reason: our script adds it, shortfall: values of --replicas}], shortfalls: []")
	code, output = trials.Service(t, flags+",--seed,1,--seed,2", "")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: strict}, shortfalls: '<2', remarks: [{level: gap, subject: values of --seed}]")
}
