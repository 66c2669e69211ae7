package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/faultyhost"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryNamesATrapWithoutEffect(t *testing.T) {
	t.Parallel()
	faultyhost.Run(t, faultyhost.CounterTrap(), func() {
		const trap = "the trap of the processor's counter"
		code, output := trials.Service(t, single+",--out,invoices,--faults,none,--verify", "exits")
		trytest.ExpectJSON(t, code, output, cli.ExitPass, `remarks: [{level: note, code: host-limit, text: "~^`+trap+`"}]`)

		dir := t.TempDir()
		try := func(flag string) (int, string) {
			code, stdout, stderr := trials.Simrun(t, "try", "--in=orders", "--out=invoices", "--replicas=1", "--faults=none", "--artifacts", dir, flag, "--", trials.App(t), testapp.GeneratedReader)
			return code, stdout + stderr
		}
		code, output = try("--verify=false")
		trytest.Expect(t, code, output+trytest.ReadText(t, dir, "run.json"), cli.ExitFail, trap, `"the mechanism without effect": "[^"]*`+trap)
		_, output = try("--verify")
		_, cause, _ := strings.Cut(output, "The cause may be")
		if !strings.Contains(cause, trap) || strings.Contains(output, "rdrand") {
			t.Error(output)
		}
	})
}
