package try

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestOneVariableRepeatsTheFailureOfATest(t *testing.T) {
	trytest.NeedVirtualTime(t)
	dir := t.TempDir()
	t.Setenv("TRIAL_SUMMARY", filepath.Join(dir, "summary.md"))
	run := func(test, faults, service string) (int, string) {
		return trials.JSON(t, append(strings.Split("try,--in=orders,--out=invoices,--shrink-runs=0,"+hasty, ","), "--artifacts", dir,
			"--test", test, "--test-command=make test", "--faults", faults, "--", trials.App(t), testapp.Service, service)...)
	}
	code, output := run("billing", "all", "commit-first")
	first := trials.Read(t, output)
	m := regexp.MustCompile(`rerun: +TRIAL_REPLAY='(.*)' make test`).FindStringSubmatch(first.Text)
	if code != cli.ExitFail || m == nil {
		t.Fatalf("exit code %d:\n%s", code, first.Text)
	}
	id, _, _ := strings.Cut(m[1], ":")
	if saved := trytest.ReadText(t, dir, id, "report.txt"); saved != first.Text {
		t.Errorf("report.txt has\n%s", saved)
	}
	t.Setenv("TRIAL_REPLAY", m[1])
	t.Setenv("PYTEST_XDIST_WORKER", "gw1")
	code, output = run("billing", "none", "commit-first")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, identical, "hash: '"+first.Hash+"'")
	code, output = run("shipping", "none", "commit-first")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{code: replay-ignored}]")
	code, output = run("billing", "none", "")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: replay, subject: TRIAL_REPLAY}]")

	t.Setenv("TRIAL_REPLAY", "7")
	code, _, stderr := trials.Simrun(t, "try", "--test=billing")
	trytest.Expect(t, code, stderr, cli.ExitUsage, "TEST:SEED:FAULTS")
	trials.Simrun(t, "try", "--inn")
	summary := trytest.ReadText(t, dir, "summary.md")
	trytest.Expect(t, 0, summary, 0, "### Trial: FAIL", "billing", "replay:", "### Trial: PASS", "shipping", "### Trial: ERROR", "TEST:SEED", "### Trial: ERROR", "--inn")
}
