package try

import (
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestASavedRunSuppliesItsCommandLine(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	code, out, _ := trials.Simrun(t, "try", "-v", "--in", "orders", "--out", "invoices", "-e", "A=x-1,y", "-e", "B=2", "--artifacts", dir, "--shrink-runs", "0", prompt, "--", trials.App(t), testapp.Service, "commit-first")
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
