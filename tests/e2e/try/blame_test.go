package try

import (
	"os/exec"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

func TestAFailureNamesTheHandlerThatSwallowedItsRecord(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	python := trytest.Must(exec.Command(suite.Tool(t, "python3"), "-c", "import sys; print(sys.executable)").Output())
	file := trials.OrdersTrial(strings.TrimSpace(string(python)) + " app.py")
	code, output := trials.File(t, file, map[string]string{"app.py": trials.SwallowingService}, "--shrink-runs", "0", "--faults", "brief: 1s refuse call at endpoint with 503 for 1s")
	trytest.Expect(t, code, output, cli.ExitFail, `right: app-1 should have tried again`, `code: at \S+ app-1 caught OSError and did not retry the record \(not charged\)\n`+
		`    caught at app.py:14 in Orders.do_POST: except OSError:\n    raised at app.py:7 in charge: raise OSError\("not charged"\)\n      called from app.py:13`)
	if strings.Contains(output, "not known") || strings.Contains(output, "ValueError") {
		t.Errorf("the report has a doubt or a harmless handler:\n%s", output)
	}
}
