package trials_test

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

// report is a decoded report with its source.
type report struct {
	trials.Report
	json string
}

// inProject moves a test to an empty folder. Its result tries a test service there, with flags that commas separate.
func inProject(t *testing.T) func(flags, service string, want string) report {
	trytest.NeedVirtualTime(t)
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Chdir(t.TempDir())
	trials.App(t) // a test that measures time must not count the builds
	suite.Simrun(t)
	return func(flags, service string, want string) (r report) {
		t.Helper()
		_, stdout, stderr := trials.Simrun(t, slices.Concat([]string{"try", "--json", "--in=orders"}, strings.Split(flags, ","), []string{"--", trials.App(t), testapp.Service}, strings.Fields(service))...)
		err := json.Unmarshal([]byte(stdout), &r)
		if err != nil || r.Verdict != want {
			t.Fatalf("%s, %s: want %s: %v\n%s%s", flags, service, want, err, r.Text, stderr)
		}
		r.json = stdout
		return r
	}
}

// follow runs a command that a report has printed.
func follow(t *testing.T, line string) {
	t.Helper()
	code, stdout, stderr := trials.Simrun(t, strings.Fields(strings.Replace(strings.TrimPrefix(line, "simrun"), "REASON", "later", 1))...)
	trytest.Expect(t, code, stdout+stderr, cli.ExitPass, "commit that file")
}

func TestTheLastAndTheKeptFailuresRunFirst(t *testing.T) {
	detect.Resume(t)
	try := inProject(t)
	const flags = "--out=invoices,--for=1s,--corpus=corpus"
	first, again := try(flags, "commit-first", "fail"), try(flags, "commit-first", "fail")
	if !again.FailedAgain || len(again.Runs) != 1 || again.Hash != first.Hash || len(trytest.Must(os.ReadDir("corpus/situations"))) != 1 {
		t.Error(again.Text)
	}
	follow(t, first.Offers[0].Keep)
	kept := try("--out=invoices,--situations=operations", "commit-first", "fail")
	if len(kept.Runs) != 1 || kept.Kept[0].Result != "failed" {
		t.Error(kept.Text)
	}
	const short = "--out=invoices,--strict,--situations=quick,--shard=1/10"
	try(short, "", "pass")
	trytest.Must(0, os.WriteFile("trial-mistakes.yaml", []byte("- {kind: crashing, found-by: 'app: db is killed', faults: 1s kill db for 1s}"), 0o666))
	// Only collect judges whether shards are complete.
	gone := try("--out=invoices,--strict,--situations=operations,--shard=1/1,--artifacts=one/simrun-try", "", "pass")
	t.Chdir("one")
	code, text, merged := trials.Collect(t, "simrun-try")
	trytest.Expect(t, code, text, cli.ExitFail, "FAIL: --strict: .*INCOMPLETE")
	for _, r := range []trials.Report{gone.Report, merged} {
		isGap := func(x struct{ Level, Code, Subject, Text, Replay string }) bool {
			return x.Level == "gap" && x.Code == "regression-case-untested"
		}
		if !slices.ContainsFunc(r.Remarks, isGap) || len(r.Kept) != 1 || r.Kept[0].Result != "not reached" {
			t.Errorf("want a gap for a regression case that was not reached, got %+v and %+v", r.Remarks, r.Kept)
		}
	}
}

func TestAnAcceptedMistakeHidesNoOther(t *testing.T) {
	detect.Resume(t)
	try := inProject(t)
	const flags, service = "--calls=/charge,--promise=once,--situations=quick,--strict", "call checks-status ignores-429"
	first := try(flags+",--keep-going", service, "fail")
	follow(t, first.Offers[0].Accept)
	second := try(flags, service, "fail")
	if second.Broken.Kind == first.Broken.Kind {
		t.Error(second.Text)
	}
	follow(t, try(flags+",--keep-going", service, "fail").Offers[0].Accept)
	half := try(flags, "call checks-status", "pass").json
	trytest.ExpectJSON(t, 0, half, 0, `accepted: [{runs: ">0"}]`, "accepted: [{runs: 0, passed: true}]")
}

func TestOneEntryAcceptsAStandstillWithItsCrashLoop(t *testing.T) {
	detect.Resume(t)
	try := inProject(t)
	const flags = "--out=invoices,--situations=malformed-record"
	follow(t, try(flags, "parses", "fail").Offers[0].Accept)
	try(flags, "parses", "pass")
	try("--out=invoices,--situations=tombstone", "parses", "fail")
}

func TestASearchContinuesOnlyIfNothingHasChanged(t *testing.T) {
	detect.Resume(t)
	try := inProject(t)
	const flags = "--out=invoices,--situations=quick,--shard=1/5,--load=orders.jsonl"
	write := func(value string) {
		trytest.Must(0, os.WriteFile("orders.jsonl", []byte(`{"key":"{{id}}","value":"`+value+`"}`), 0o666))
	}
	write("a")
	first, longer := try(flags, "", "pass"), try(flags+",--for=1ms", "", "pass")
	if longer.Reused != 2 || !reflect.DeepEqual(first.Runs, longer.Runs) || !reflect.DeepEqual(first.Account, longer.Account) {
		t.Error(longer.Text)
	}
	for _, change := range []func(){func() { write("b") }, func() { t.Setenv("MODE", "other") }} {
		change()
		r := try(flags+",--for=1ms", "", "pass")
		if r.Reused > 0 {
			t.Error(r.Text)
		}
	}
}

func TestABudgetEndsATrialWithAVerdict(t *testing.T) {
	detect.Resume(t)
	try, begun := inProject(t), time.Now()
	try("--out=invoices,--situations=quick", "", "pass")
	budget, begun := 4*time.Since(begun), time.Now() // a pass needs the quick list
	r := try("--out=invoices,--situations=all,--budget="+budget.String(), "", "pass")
	if !r.BudgetEnded || r.Untried == 0 || time.Since(begun) > budget+5*time.Second {
		t.Error(time.Since(begun), r.Text)
	}
}
