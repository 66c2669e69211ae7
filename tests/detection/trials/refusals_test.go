package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func tryPassing(t *testing.T, promise string, flags ...string) (code int, output string) {
	return trials.TryPassingAt(t, "bank-1", promise, flags...)
}

func TestACallBetweenServicesFailsBeforeOrAfterItsEffect(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const caught = "inCode: [{places: [{role: handler, file: ~app.py$, line: 17}]}]"
	code, output := tryPassing(t, "once", "--faults", `brief: 1s refuse call "POST /charge" at bank-1 with 503 for 1s; 1s refuse call at shop-1 with 503 for 1s`)
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: fault-skipped}]", "skippedFaults: '<2'",
		"skippedFaults: [{fault: ~at shop-1, given: true, happened: false, why: ~statement or call}]")
	code, output = tryPassing(t, "once", "--faults", "brief: 1s refuse call-answer at bank-1 with 504 for 1s")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: repeated}")
	code, output = tryPassing(t, "at-least-once", "--faults", "brief: 1s refuse one-call at bank-1 with 502 for 2s")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, caught, `broken: {events: [{kind: fault, fault: 'refuse "POST /charge" of shop-1 at bank-1 with 502'}]}`)
	code, output = tryPassing(t, "at-least-once", "--situations", "shop: POST /charge fails before the handler at app.py:17")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, caught)
}
