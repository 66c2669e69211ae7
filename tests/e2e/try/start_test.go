package try

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

const startScript = "services: {app: {command: sh start.sh, replicas: 1}}" + trials.OrdersToInvoices

func TestAServiceThatNeedsItsRealPathGetsIt(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	script := `test "$(pwd -P)" = "$(cat root)" || { echo wrong directory; exit 1; }; exec ` + trials.App(t) + " " + testapp.Service + " commit-first"
	args := trytest.FileArgs(t, "", startScript, map[string]string{"start.sh": script}, "--partitions=1", "--rate=4", "--within=15s", "--faults", killAfterCommit)
	dir := trytest.Must(filepath.EvalSymlinks(filepath.Dir(args[5])))
	trytest.Must(0, os.WriteFile(filepath.Join(dir, "root"), []byte(dir), 0o666))
	code, output := trials.JSON(t, args...)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "verdict: fail, remarks: [{code: real-paths}], replay: '~ --real-paths '")
	hash := trials.Read(t, output).Hash
	code, output = trials.JSON(t, append(args, "--real-paths")...)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "hash: '"+hash+"', remarks: {not: [{code: real-paths}]}")
}

func TestNoReportHasAPasswordFromAConfigFile(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	code, output := trials.File(t, startScript, map[string]string{
		"app.conf": "url=postgres://app:Zq7sesame@db/shop\n",
		"start.sh": `. ./app.conf; echo "cannot connect to $url"; login=${url#*//}; echo "rejected ${login%@*}"; exit 1`,
	}, "--artifacts", dir, "--junit", dir+"/junit.xml", "--summary", dir+"/summary.md")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, `verdict: broken, notRun: -1, text: '~rejected app:\[hidden password\]', remarks: {not: [{code: real-paths}]}`)
	trytest.Must(0, filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && strings.Contains(output+trytest.ReadText(t, file), "Zq7sesame") {
			t.Errorf("the output or %s has the password", file)
		}
		return err
	}))
}

// The supervisor reserves more address space than this limit allows.
func TestWithoutVirtualTimeNoProcessStartsUnasked(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	f := simruntest.NewFolder(t, suite.Simrun(t))
	for _, topics := range []string{"--in orders --out invoices", ""} { // without them, a first run detects the topics
		code, stdout, stderr := f.Shell("ulimit -v 8000000; simrun try --json " + topics + " -- touch changed")
		trytest.ExpectJSON(t, code, stderr+stdout, cli.ExitStuck, "verdict: stuck, undone: ['~ulimit -v'], text: ~--real-time")
	}
	if _, stdout, _ := f.Shell("ulimit -v 8000000; simrun why --faults '1s kill app-1' -- touch changed; ls"); strings.Contains(stdout, "changed") {
		t.Error("the service has run as an ordinary process")
	}
}
