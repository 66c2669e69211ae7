package try

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/testapp"
	"trial/internal/testkit/trytest"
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
	const flags = "--out=invoices,--strict,--situations=app: kill before commit,--situations=app: a replica is added"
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
