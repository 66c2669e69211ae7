package try

import (
	"os"
	"path/filepath"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestAFaultBeginsAndEndsAtWhatAProgramDoes(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const refuse = "brief: 1s refuse call at endpoint with 503 "
	code, output := trials.TryReacting(t, "stumbles", "--faults", refuse+`until output "has failed" of app-1`)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, `faults: ['~until output "has failed" of app-1 \(.* at [\d.]+s\)']`)
	code, output = trials.TryReacting(t, "stumbles", "--faults", refuse+`for 3s; 1s kill app-1 before request "POST /charge" 3 for 1s; 1s kill n1 after exit of app-1 for 1s`)
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: fault-skipped}], skippedFaults: '<2'",
		`skippedFaults: [{fault: 1s kill n1 after exit of app-1 for 1s, happened: true, why: '~app-1 .*"after exit".* 6s'}]`)
}

func TestASearchWithATimeKeepsItsCorpus(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	trytest.Must(0, os.Mkdir(filepath.Join(dir, "situations"), 0o777))
	trytest.Must(0, os.WriteFile(filepath.Join(dir, "situations", "old.faults"), []byte("1s kill gone-1 for 1s\n"), 0o666))
	code, output := trials.TryReacting(t, "drops", "--situations", "operations", "--for", "5m", "--corpus", dir)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "search: {runs: '>0'}, remarks: [{code: corpus-skipped, text: '~ 1 file '}]")
	if kept := trytest.Must(filepath.Glob(filepath.Join(dir, "situations", "failure-*"))); len(kept) != 1 {
		t.Errorf("the corpus has the failures %q", kept)
	}
}

func TestAServiceThatCannotRunWithAnAgentIsTriedWithout(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, prompt+",--out,invoices,--faults,brief: 1s kill app-1 after commit for 1s", "shy commit-first")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, lostOrder, "remarks: [{code: not-instrumented, text: '~--code off'}], replay: '~ --code off '")
}

func TestAServiceThatAnAgentBreaksPassesOnlyWithCodeOff(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for _, flags := range []string{"--out,invoices,--faults,calm", "--out,invoices,--rounds,1", "--out,invoices,--situations,app: kill after commit"} {
		code, output := trials.Service(t, flags, "shy")
		trytest.ExpectJSON(t, code, output, cli.ExitStuck, "undone: ['~--code off']")
	}
	file := filepath.Join(t.TempDir(), "trial.yaml")
	trytest.Must(0, os.WriteFile(file, []byte("services: {app: {command: "+trials.App(t)+" "+testapp.Service+" shy}}"+trials.OrdersToInvoices), 0o666))
	if code, stdout, stderr := trials.Simrun(t, "hunt", "--try", file, "--seeds", "1"); code != cli.ExitStuck {
		t.Errorf("a hunt exits with %d:\n%s%s", code, stdout, stderr)
	}
	code, output := trials.Service(t, "--out,invoices,--faults,calm,--code,off", "shy")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)
}
