package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// shardsIn returns the reports of the shards in the default folder of the present directory, and of further ones.
func shardsIn(t *testing.T, dirs ...string) *Shards {
	s := new(Shards)
	for _, dir := range append(dirs, ".") {
		for _, file := range fatal(filepath.Glob(filepath.Join(dir, tryArtifacts, "shard-*"))) {
			s.Take(file, readText(t, file))
		}
	}
	return s
}

func TestEachErrorVoidsTheReportOfAShard(t *testing.T) {
	t.Chdir(t.TempDir())
	file := filepath.Join((&frameworkTest{name: "x"}).folder("files"), "shard-1-of-2.json")
	fatal(0, os.MkdirAll(filepath.Dir(file), 0o777))
	for flags, voids := range map[string]bool{
		"--shard 1/2 none.yaml": true, "--strcit --shard=1/2": true, "--budget --shard 1/2": true, "--shard 1/2 --junit none/a.xml": true,
		"--shard 1/2 --summary none/a.md": true, "--shard 1/2 --shard 2/2": true, "--shard 3/2": true,
		"--shard 2/2": false, "--shard 1/2 --list": false, "none.yaml": false,
	} {
		fatal(0, os.WriteFile(file, []byte("old"), 0o666))
		code, _, stderr := simrun(t, strings.Fields("try "+flags+" --artifacts files --test=x")...)
		if text := readText(t, file); code != cli.ExitUsage || (text != "old") != voids {
			t.Errorf("%s: exit code %d, %s\n%s", flags, code, text, stderr)
		}
	}
}

func TestShardsOfTwoCheckoutsGiveTheReportOfOneTrial(t *testing.T) {
	tier.Need(t, tier.Long, "it runs four trials")
	needVirtualTime(t)
	first := t.TempDir()
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Chdir(first)
	try := func(flags string) (r reportJSON) {
		code, stdout, stderr := simrun(t, append(strings.Split("try,--json,--in=orders,"+flags, ","), "--", testBinary(), serviceFlag)...)
		expect(t, code, stdout+stderr, cli.ExitPass)
		fatal(0, json.Unmarshal([]byte(stdout), &r))
		return r
	}
	const flags = "--out=invoices,--strict,--situations=app: kill before commit,--situations=app: a replica is added"
	whole := try(flags + ",--env=DIR=" + first) // a further variable may change the timing of a run
	try(flags + ",--shard=1/2,--env=DIR=" + first)
	t.Chdir(t.TempDir())
	try(flags + ",--shard=2/2,--env=DIR=" + fatal(os.Getwd()))
	var out strings.Builder
	shards := shardsIn(t, first)
	err := shards.Print(&out)
	merged := shards.Trials(false)[0]
	if err != nil || !exists("simrun-try/collected/situations.html") || !reflect.DeepEqual(merged.Account, whole.Account) || !reflect.DeepEqual(merged.Notes, whole.Notes) {
		t.Errorf("%v\n%s%+v\n%s%+v", err, &out, merged.Account, whole.Text, whole.Account)
	}
	try(flags + ",--shard=2/2,--env=DIR=other,--rate=20")
	expect(t, 0, shardsIn(t, first).Trials(false)[0].Text(), 0, "FAIL: shard 2/2 differs from shard 1/2 in --rate", "the variable DIR of app")
}
