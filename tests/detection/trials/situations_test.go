package trials_test

import (
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestOddInputIsReportedApart(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out,invoices", "parses")
	trytest.ExpectJSON(t, code, output, 0, pass, `families: [{family: odd-input}], pairs: {possible: ">0"}`,
		"remarks: [{level: warning, code: crashing, scenario: malformed-record, replay: ~^simrun try}]", "remarks: [{level: warning, scenario: tombstone}]")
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
			[]string{pass, "map: {services: [{name: app, reads: [orders], groups: [g], writes: [invoices]}]}",
				"families: [{family: sequences, occurred: 23, failed: 0, notReached: 0, notTried: 0}], situations: [{result: not tried}]"}},
		// The service sends no idempotency key. A lost response and a late commit both repeat the call, but they are different causes.
		"three causes": {"--calls,/charge,--promise,once,--situations,peer-refuses,--keep-going", "call checks-status ignores-429", 1,
			[]string{"broken: {kind: lost, promise: ~^once, events: [{kind: call, status: 429}]}, replay: ~^simrun try, families: [{family: peer-refuses}], others: '<3'",
				"others: [{broken: {kind: repeated}, faults: [~refuse call-answer], replay: ~^simrun try}], situations: [{result: failed, name: ~after the effect}]"}},
		"odd input that is required": {"--out,invoices,--situations,odd-input", "parses", 1, []string{"verdict: fail, situations: [{name: malformed-record, result: failed, advisory: null}]"}},
	} {
		t.Run(name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.Service(t, c.flags, c.service)
			trytest.ExpectJSON(t, code, output, c.code, c.want...)
		})
	}
}
