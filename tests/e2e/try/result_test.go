package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryShowsAWrongSumWithoutAModel(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.File(t, trytest.ResultFile("sums", trials.FewKeys, ""), nil, "--faults", trials.Repeating, "--verify")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, `broken: {kind: wrong-result, promise: same-result, code: null, facts: [{code: redelivered-uncommitted}],
		headline: '~topic invoices.*key-\d', expected: '~^value \d+$', actual: '~^value \d+$',
		events: [{kind: consumed}, {kind: fault, fault: '~^kill app-1 before commit'}, {kind: consumed, again: true}]}`,
		`remarks: [{code: may-ignore, text: '~ignore: \["invoices.value"\]'}]`)
}

func TestAnAcceptedStatementHidesNoLaterOne(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const first, second = `len(items("invoices")) == len(inputs)`, `len(items("invoices")) <= len(inputs)`
	files := map[string]string{"trial-mistakes.yaml": "- {accepted: later, kind: wrong-result, promise: 'always " + first + "'}"}
	code, output := trials.File(t, trytest.ResultFile("", "load: {topic: orders}", "always: "+first+", always: "+second), files, "--faults", trials.Repeating, "--shrink-runs=0")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: wrong-result, expected: '"+second+"'}")
}
