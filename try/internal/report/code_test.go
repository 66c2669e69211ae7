package report

import (
	"testing"

	"trial/sim/linux"
)

func TestAPassNamesTheHandlersThatNeverRan(t *testing.T) {
	code, lcov := summarize(map[string]linux.FileCoverage{
		"src/billing.py": {3: {Reached: true}, 41: {Handler: true}, 50: {Reached: true, Handler: true, Handled: true}},
	})
	match(t, code.text(), `^2 of 3 lines .* 1 of 2 error handlers .* never ran: billing.py:41$`)
	match(t, string(lcov), "^TN:\nSF:src/billing.py\nDA:3,1\nDA:41,0\nBRDA:41,0,0,0\nDA:50,1\nBRDA:50,0,0,1\nBRF:2\nBRH:1\nLF:3\nLH:2\nend_of_record\n$")
}

func TestAFileOfAnImageIsTheClosestOneOfTheProject(t *testing.T) {
	files := []string{"/p/tests/main.py", "/p/main.py", "/p/src/shop/main.py"}
	for name, want := range map[string]string{"/app/main.py": "/p/main.py", "/app/shop/main.py": "/p/src/shop/main.py"} {
		if got := closest(name, files); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
	if got := closest("/app/main.py", []string{"/p/a/main.py", "/p/b/main.py"}); got != "" {
		t.Errorf("two files fit, but the result is %s", got)
	}
}

func TestALineThatHasRunHasATakenBranch(t *testing.T) {
	_, lcov := summarize(map[string]linux.FileCoverage{"app.js": {7: {Reached: true, Handler: true}}})
	match(t, string(lcov), "DA:7,1\nBRDA:7,0,0,0\nBRDA:7,0,1,1\nBRF:2\nBRH:1\n")
}
