package try

import (
	"regexp"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryShowsAWrongSumWithoutAModel(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.File(t, trytest.ResultFile("sums", trials.FewKeys, ""), nil, "--faults", trials.Repeating, "--verify")
	trytest.Expect(t, code, output, cli.ExitFail, `FAIL: same-result: in topic invoices, the record \(key key-\d\) has value \d+, and \d+ without faults`,
		"received twice", "kill app-1 before commit", "received it again", regexp.QuoteMeta(`ignore: ["invoices.value"]`))
}

func TestAnAcceptedStatementHidesNoLaterOne(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const first, second = `len(items("invoices")) == len(inputs)`, `len(items("invoices")) <= len(inputs)`
	files := map[string]string{"trial-mistakes.yaml": "- {accepted: later, kind: wrong-result, promise: 'always " + first + "'}"}
	code, output := trials.File(t, trytest.ResultFile("", "load: {topic: orders}", "always: "+first+", always: "+second), files, "--faults", trials.Repeating, "--shrink-runs=0")
	trytest.Expect(t, code, output, cli.ExitFail, `<= len\(inputs\) is false`)
}
