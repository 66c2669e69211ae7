package try

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/pagetest"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestShardsOfTwoCheckoutsGiveTheReportOfOneTrial(t *testing.T) {
	trytest.NeedVirtualTime(t)
	first := t.TempDir()
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Chdir(first)
	try := func(flags string) (r trials.Report) {
		code, stdout, stderr := trials.Simrun(t, append(strings.Split("try,--json,--in=orders,"+flags, ","), "--", trials.App(t), testapp.Service)...)
		trytest.Expect(t, code, stdout+stderr, cli.ExitPass)
		trytest.Must(0, json.Unmarshal([]byte(stdout), &r))
		return r
	}
	const flags = "--out=invoices,--partitions=2,--strict,--situations=app: kill before commit,--situations=app: a replica is added"
	whole := try(flags + ",--env=DIR=" + first) // a further variable may change the timing of a run
	try(flags + ",--shard=1/2,--env=DIR=" + first)
	t.Chdir(t.TempDir())
	try(flags + ",--shard=2/2,--env=DIR=" + trytest.Must(os.Getwd()))
	code, text, merged := trials.Collect(t, first+"/simrun-try", "simrun-try")
	_, err := os.Stat("simrun-try/collected/situations.html")
	if code != cli.ExitPass || err != nil || len(whole.Account) == 0 || !reflect.DeepEqual(merged.Account, whole.Account) || !slices.Equal(merged.Notes, whole.Notes) {
		t.Errorf("exit code %d, %v\n%s%+v\n%s%+v", code, err, text, merged.Account, whole.Text, whole.Account)
	}
	try(flags + ",--shard=2/2,--env=DIR=other,--rate=20")
	code, text, _ = trials.Collect(t, first+"/simrun-try", "simrun-try")
	trytest.Expect(t, code, text, cli.ExitFail, "FAIL: shard 2/2 differs from shard 1/2 in --rate", "the variable DIR of app")
}

func TestCollectNeedsNoFileOfAPod(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Chdir(t.TempDir())
	pod := t.TempDir()
	args := []string{"try", "--json", "--in=orders", "--out=invoices", "--shard=1/1", "--keep-going", "--shrink-runs=0", "--replicas=1", "--partitions=1", "--rate=4", "--within=15s",
		"--artifacts=" + pod,
		"--situations=app: kill after commit", "--", trials.App(t), testapp.Service, "commit-first"}
	code, stdout, stderr := trials.Simrun(t, args...)
	trytest.Expect(t, code, stdout+stderr, cli.ExitFail)
	for line := range strings.Lines(stderr) {
		if !json.Valid([]byte(line)) {
			t.Errorf("not JSON: %s", line)
		}
	}
	trytest.Must(0, os.RemoveAll(pod))
	trytest.Must(0, os.WriteFile("pod.log", []byte(stderr+stdout), 0o666))

	code, text, _ := trials.Collect(t, "pod.log")
	trytest.Expect(t, code, text, cli.ExitFail)
	type command struct{ Label, Text string }
	page := pagetest.Read[struct {
		Stories []struct{ Commands []command }
	}](t, "simrun-try/collected/situations.html")
	var labels []string
	for _, c := range page.Stories[0].Commands {
		if words := strings.Fields(c.Text); words[1] != "try" {
			labels = append(labels, c.Label)
			_ = os.Remove("trial-mistakes.yaml") // each command starts without a baseline
			code, stdout, stderr = trials.Simrun(t, strings.Fields(strings.Replace(c.Text, "REASON", "known", 1))[1:]...)
			trytest.Expect(t, code, stdout+stderr, cli.ExitPass)
			if c.Label != "Keep" && !strings.Contains(text, c.Text) {
				t.Errorf("only the page has %s:\n%s", c.Text, text)
			}
		} else if !slices.Contains(words, "--faults") { // the faults would come from the pod's run.json
			t.Errorf("%s needs a file: %s", c.Label, c.Text)
		}
	}
	if !slices.Equal(labels, []string{"Keep", "Accept", "Accept all"}) {
		t.Errorf("the page offers %q", labels)
	}
	code, stdout, stderr = trials.Simrun(t, args...)
	trytest.Expect(t, code, stdout+stderr, cli.ExitPass)
}
