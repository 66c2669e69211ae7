package trials_test

import (
	"testing"

	"trial/internal/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestOddInputIsReportedApart(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out,invoices", "parses")
	trytest.Expect(t, code, output, 0, "PASS", `odd-input \d+ of`, `dense: +\d+ of \d+ pairs`, "odd input: after one malformed record: no-crash-loop", "Replay: ", "odd input: after one tombstone")
}

func TestTryFamiliesOfSituations(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"a correct service": {"--out,invoices,--situations,sequences", "", 0,
			[]string{"PASS", "service: +app reads orders; is in group g; writes invoices", `covered: +19 of 19 fault scenarios happened as planned and passed \(sequences 19 of 19\)`, "not tried:"}},
		// The service sends no idempotency key. That is one mistake, whether a lost response or a refused commit repeats the call.
		"two mistakes": {"--calls,/charge,--promise,once,--situations,peer-refuses,--keep-going", "call checks-status ignores-429", 1,
			[]string{"FAIL: once", "no effect", "with 429", "covered:", "with 2 distinct mistakes", "replay: ", "Mistake 2 of 2:", "more than one effect", "refuse call-answer", "found by: [^\n]*after the effect", "replay: "}},
		"odd input that is required": {"--out,invoices,--situations,odd-input", "parses", 1, []string{"FAIL", "found by: malformed-record"}},
	} {
		t.Run(name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.Service(t, c.flags, c.service)
			trytest.Expect(t, code, output, c.code, c.want...)
		})
	}
}
