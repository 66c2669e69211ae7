package try

import (
	"os/exec"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

func TestAFailureNamesTheHandlerThatSwallowedItsRecord(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	python := trytest.Must(exec.Command(suite.Tool(t, "python3"), "-c", "import sys; print(sys.executable)").Output())
	file := trials.OrdersTrial(strings.TrimSpace(string(python)) + " app.py")
	code, output := trials.File(t, file, map[string]string{"app.py": trials.SwallowingService}, "--shrink-runs", "0", "--faults", "brief: 1s refuse call at endpoint with 503 for 1s")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "should: '~^retry', broken: {replica: app-1, code: attempt-not-retried, doubts: []}",
		`inCode: [{code: swallowed-exception, text: '~app-1 .*OSError.*not charged', places: [
			{role: handler, file: app.py, line: 14, function: Orders.do_POST, source: 'except OSError:'},
			{role: exception, file: app.py, line: 7, function: charge, source: 'raise OSError("not charged")'},
			{role: caller, file: app.py, line: 13}]}]`)
	if strings.Contains(output, "ValueError") {
		t.Errorf("the report names a harmless handler:\n%s", output)
	}
}
