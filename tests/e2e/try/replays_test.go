package try

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

func TestTryReplaysAFailureFromAnotherProcessorByItsSituation(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	code, output := trials.Service(t, hasty+",--out,invoices,--artifacts,"+dir, "commit-first")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, foundBy("app: kill after commit"))
	record := readRecord(dir + "/run.json")
	origin := record.object("origin")
	shrunk, found, kind := record["faults"].(string), origin["faults"].(string), origin["kind"].(string)
	if origin["architecture"] != runtime.GOARCH {
		t.Errorf("%+v", origin)
	}
	const harmless = "brief: 1s pause app-1 for 0.1s"
	for _, c := range []struct {
		given, found, kind string
		code               int
		want               string
	}{
		{shrunk, harmless, kind, cli.ExitFail, "occurredAgain: true, remarks: [{level: note, code: other-architecture, text: '~given faults$'}]"},
		{harmless, found, kind, cli.ExitFail, `occurredAgain: true, remarks: [{level: note, code: other-architecture, text: '~\(app: kill after commit\) with seed 1$'}]`},
		{shrunk, harmless, "fail once", cli.ExitFail, "occurredAgain: false, broken: {kind: lost}, remarks: [{level: note, code: other-architecture, text: '~differently'}]"},
		{harmless, harmless, kind, cli.ExitStuck, "occurredAgain: false, remarks: [{level: note, code: other-architecture, text: '~8 seeds'}]"},
	} {
		record["faults"], origin["architecture"], origin["kind"], origin["faults"] = c.given, "s390x", c.kind, c.found
		trytest.Must(0, os.WriteFile(dir+"/run.json", trytest.Must(json.Marshal(record)), 0o666))
		code, output = trials.Service(t, hasty+",--out,invoices,--recorded,"+dir+"/run.json,--faults,"+c.given, "commit-first")
		trytest.ExpectJSON(t, code, output, c.code, c.want, "recordedOn: s390x")
	}
}

func TestAReplayTravelsToOtherCheckouts(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	script := "echo \"in $PWD with $LANG\"; echo ${#HOME}; . ~/profile; . ${0%/*}/habits; exec " + trials.App(t) + " " + testapp.Service + " ${WORDS-$HABITS}"
	checkout := func(name, habits string) string {
		dir := filepath.Join(trytest.Must(filepath.EvalSymlinks(t.TempDir())), name)
		trytest.Must(0, errors.Join(os.MkdirAll(dir, 0o777), os.WriteFile(dir+"/run.sh", []byte(script), 0o666), os.WriteFile(dir+"/habits", []byte("HABITS="+habits), 0o666)))
		return dir
	}
	home := func(name string) string {
		dir := filepath.Join(t.TempDir(), name)
		trytest.Must(0, errors.Join(os.Mkdir(dir, 0o777), os.WriteFile(dir+"/profile", nil, 0o666)))
		return "HOME=" + dir
	}
	usualHome := home("a")
	try := func(dir string, variables []string, flags ...string) (int, string) {
		cmd := trials.Command(t, append([]string{"try", "--json", "--jobs=1", "--shrink-runs=0"}, flags...)...)
		cmd.Dir = dir
		cmd.Env = append(append(cmd.Environ(), usualHome), variables...)
		code, stdout, stderr := suite.Run(t, cmd)
		return code, stderr + stdout
	}
	first := checkout("a", "commit-first")
	code, output := try(first, []string{"LANG=C"}, append(strings.Split(hasty+",--in=orders,--out=invoices,--situations=app: kill after commit", ","), "--", "sh", first+"/run.sh")...)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, lostInTime)
	recorded := "--recorded=" + first + "/simrun-try/run.json"

	second := checkout("a deeper/and longer", "commit-first")
	code, output = try(second, []string{"LANG=de_DE.UTF-8", home("somebody else")}, recorded)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, lostInTime, identical)
	trytest.Expect(t, 0, trytest.ReadText(t, second, "simrun-try/output.log"), 0, regexp.QuoteMeta("in "+second+" with C\n"))

	code, output = try(second, []string{"WORDS="}, recorded)
	trytest.ExpectJSON(t, code, output, cli.ExitStuck, "occurredAgain: false, remarks: [{code: replay-differs, text: '~variables differ: WORDS$'}]")

	code, output = try(checkout("fixed", ""), nil, recorded)
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: replay}]")

	trytest.Must(0, os.WriteFile(first+"/habits", []byte("HABITS="), 0o666))
	code, output = try(first, nil, recorded)
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: replay}]")
}

// savedRun is a run.json. A map keeps the fields that a test does not change.
type savedRun map[string]any

func (r savedRun) object(name string) map[string]any { return r[name].(map[string]any) }

func readRecord(file string) (r savedRun) {
	trytest.Must(0, json.Unmarshal(trytest.Must(os.ReadFile(file)), &r))
	return r
}

func TestASavedRunSuppliesItsCommandLine(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	code, out, _ := trials.Simrun(t, append(strings.Split("try,-v,--in=orders,--out=invoices,--shrink-runs=0,"+hasty, ","),
		"-e", "A=x-1,y", "-e", "B=2", "--artifacts", dir, "--", trials.App(t), testapp.Service, "commit-first")...)
	trytest.Expect(t, code, out, cli.ExitFail, `\nconfirm: +simrun try --confirm --env \S+ --recorded \S+\n`, `\nresult: +FAIL; [^\n]*"app: kill after commit"[^\n]*\n$`)
	if strings.Count(out, testapp.Service) != 1 {
		t.Errorf("want the command once:\n%s", out)
	}
	saved := []string{"try", "-e", "A=x-1,y", "--recorded", filepath.Join(dir, "run.json")}
	code, out = trials.JSON(t, saved...)
	trytest.ExpectJSON(t, code, out, cli.ExitFail, identical, "look: '~^simrun try --at'")
	code, out, errs := trials.Simrun(t, append(saved, "-e", "C=3", "--at", "1s", "--on", "app-1", "--exec", "echo $A $B $C")...)
	trytest.Expect(t, code, out+errs, cli.ExitPass, "^x-1,y 2 3\n")
}
