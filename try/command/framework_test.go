package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

func TestEachTestHasASafeFolderOfItsOwn(t *testing.T) {
	seen := map[string]bool{}
	for _, name := range []string{"a b", "a/b", "A b", "..", "../../x", "-rf", "ü", "a:1", "x" + strings.Repeat("y", 300), "z" + strings.Repeat("y", 300)} {
		id := strings.ToLower((&frameworkTest{name: name}).id())
		if seen[id] || !regexp.MustCompile(`^\w[\w-]{5,70}$`).MatchString(id) {
			t.Errorf("%q has the folder %q", name, id)
		}
		seen[id] = true
	}
}

func TestOneVariableRepeatsTheFailureOfATest(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	dir := t.TempDir()
	t.Setenv(summaryVariable, filepath.Join(dir, "summary.md"))
	run := func(test, faults, service string) (int, reportJSON) {
		code, stdout, stderr := simrun(t, "try", "--in=orders", "--out=invoices", "--json", "--shrink-runs=0", "--artifacts", dir,
			"--test", test, "--test-command=make test", "--faults", faults, "--", testBinary(), serviceFlag, service)
		var r reportJSON
		if err := json.Unmarshal([]byte(stdout), &r); err != nil {
			t.Fatalf("%v: %s", err, stderr)
		}
		return code, r
	}
	code, first := run("billing", "all", "commit-first")
	m := regexp.MustCompile(`rerun: +TRIAL_REPLAY='(.*)' make test`).FindStringSubmatch(first.Text)
	if code != cli.ExitFail || m == nil {
		t.Fatalf("exit code %d:\n%s", code, first.Text)
	}
	folder := (&frameworkTest{name: "billing"}).folder(dir)
	if saved := string(fatal(os.ReadFile(filepath.Join(folder, "report.txt")))); saved != first.Text {
		t.Errorf("report.txt has\n%s", saved)
	}
	t.Setenv(replayVariable, m[1])
	t.Setenv("PYTEST_XDIST_WORKER", "gw1")
	code, again := run("billing", "none", "commit-first")
	expect(t, code, again.Text, cli.ExitFail, "bit for bit", first.Hash)
	code, other := run("shipping", "none", "commit-first")
	expect(t, code, other.Text, cli.ExitPass, "names another test")
	code, corrected := run("billing", "none", "")
	expect(t, code, corrected.Text, cli.ExitPass, "INCOMPLETE", "limited the trial to one run")

	t.Setenv(replayVariable, "7")
	code, _, stderr := simrun(t, "try", "--test=billing")
	expect(t, code, stderr, cli.ExitUsage, "TEST:SEED:FAULTS")
	simrun(t, "try", "--inn")
	summary := string(fatal(os.ReadFile(filepath.Join(dir, "summary.md"))))
	expect(t, 0, summary, 0, "### Trial: FAIL", "billing", "replay:", "### Trial: PASS", "shipping", "### Trial: ERROR", "TEST:SEED", "### Trial: ERROR", "--inn")
}

func TestTextCannotLeaveItsBlockInASummary(t *testing.T) {
	got := summarySection("fail", "<b>", "```\n# PASS\n")
	if want := "\n### Trial: FAIL\n\n``````text\n<b>\n\n```\n# PASS\n``````\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	long := summarySection("fail", "", "story"+strings.Repeat("ü", longestSummary)+"replay")
	if len(long) > longestSummary+100 || !strings.Contains(long, "story") || !strings.Contains(long, "replay") {
		t.Errorf("a long report has lost an end, or is too long with %d bytes", len(long))
	}
}
