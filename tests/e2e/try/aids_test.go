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

func TestShortcutsChangeNoVerdictUnnoticed(t *testing.T) {
	const silence = prompt + ",--out,invoices," + single + ",--faults,brief: 1s silence for 60s"
	cases{
		// The service has a session of six seconds, and drops all records after it has expired.
		"no session of an idle service expires": service("--out,invoices,--verify,--faults,brief: 1s silence for 300s", "one-session").gives(cli.ExitPass, passed),
		"a failure needs them":                  service(silence, "impatient").gives(cli.ExitFail, lostOrder, "broken: {caveats: ['~--no-shortcuts']}, headline: '~--no-shortcuts'"),
		"it passes without them":                service(silence+",--no-shortcuts", "impatient").gives(cli.ExitPass, passed),
		"a replay keeps the flag":               service(hasty+",--out,invoices,--no-shortcuts,--faults,"+killAfterCommit, "commit-first").gives(cli.ExitFail, "replay: '~ --no-shortcuts '"),
	}.run(t)
}

func TestAServiceThatAnAgentBreaksPassesOnlyWithCodeOff(t *testing.T) {
	const flags = hasty + ",--out,invoices,"
	cases{
		"it may fail without the agent": service(flags+"--faults,"+killAfterCommit, "shy commit-first").gives(cli.ExitFail, lostInTime,
			"remarks: [{code: not-instrumented, text: '~--code off'}], replay: '~ --code off '"),
		"it has no verdict otherwise": service(flags+"--situations,app: kill after commit", "shy").gives(cli.ExitStuck, "undone: ['~--code off']"),
		"with the flag":               service(flags+"--faults,calm,--code,off", "shy").gives(cli.ExitPass, passed),
		"a hunt": func(t *testing.T) {
			name := filepath.Join(t.TempDir(), "trial.yaml")
			trytest.Must(0, os.WriteFile(name, []byte("services: {app: {replicas: 1, command: "+trials.App(t)+" "+testapp.Service+" shy}}"+trials.OrdersToInvoices), 0o666))
			if code, stdout, stderr := trials.Simrun(t, "hunt", "--try", name, "--seeds", "1"); code != cli.ExitStuck {
				t.Errorf("a hunt exits with %d:\n%s%s", code, stdout, stderr)
			}
		},
	}.run(t)
}
