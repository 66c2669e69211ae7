package command

import (
	"slices"
	"strings"
	"testing"

	"trial/internal/testkit/tier"
)

func TestTrySituations(t *testing.T) {
	needVirtualTime(t)
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"a status is ignored": {"--calls,/charge,--situations,peer-refuses", "call", 1,
			[]string{"FAIL: at-least-once", "refuse call at endpoint with 429", `found by: app: endpoint responds with 429 \(peer-refuses\)`, "replay: .*--faults"}},
		"a call is repeated without its key": {"--calls,/charge,--promise,once,--faults,1s refuse call-answer at endpoint with 500 for 1s", "call checks-status", 1,
			[]string{"FAIL: once"}},
		"a call is repeated with its key": {"--calls,/charge,--promise,once,--faults,1s refuse call-answer at endpoint with 500 for 1s", "call checks-status keyed", 0,
			[]string{"1 fault", "PASS"}},
		"a moment of a call": {"--calls,/charge,--promise,once,--faults,1s kill app-1 after call to endpoint for 1s", "call", 1,
			[]string{"FAIL: once", "fault: kill app-1 after call to endpoint for 1s"}},
		"a survivor hides a dead consumer": {"--out,invoices,--faults,1s pause app-1 before commit for 10s", "gives-up", 1,
			[]string{"FAIL: replicas-work: app-1 still runs, but has not been in its group", "right: app-1 should have joined"}},
		"a correct service": {"--out,invoices,--situations,sequences", "", 0,
			[]string{"PASS", "map: +app reads orders; is in group g; writes invoices", `covered: +19 of 19 situations occurred and passed \(sequences 19 of 19\)`, "not tried:"}},
		// The service sends no idempotency key. That is one mistake, whether a lost response or a refused commit repeats the call.
		"two mistakes": {"--calls,/charge,--promise,once,--situations,peer-refuses,--keep-going", "call checks-status ignores-429", 1,
			[]string{"FAIL: once", "no effect", "with 429", "covered:", "with 2 distinct mistakes", "replay: ", "Mistake 2 of 2:", "more than one effect", "refuse call-answer", "found by: [^\n]*after the effect", "replay: "}},
		"a promise with an exception": {"--calls,/charge,--promise,once,--unless,crashes,--faults,1s kill app-1 after call to endpoint for 1s / 1s stop n1 for 1s", "call", 0,
			[]string{"PASS: once from orders to calls /charge unless crashes", "was checked in 1 of 2 rounds"}},
		"no such exception":          {"--out,invoices,--unless,pairs", "", 2, []string{`"pairs" is no kind or family of single faults`}},
		"odd input that is required": {"--out,invoices,--situations,odd-input", "parses", 1, []string{"FAIL", "found by: malformed-record"}},
		"no such family":             {"--out,invoices,--situations,pears", "", 2, []string{`no list or family "pears"; write quick, likely,\s+all,\s+replica-ends`}},
		"also given faults":          {"--out,invoices,--situations,all,--faults,1s kill app-1 for 1s", "", 2, []string{"situations have their own faults"}},
		"no status":                  {"--out,invoices,--faults,1s refuse call at endpoint with 200 for 1s", "", 2, []string{"a status from 400 to 599"}},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "a correct service" {
				tier.Need(t, tier.Full, "it passes a large family of situations")
			}
			if c.code != 2 {
				tier.Need(t, tier.Long, "it runs processes through rounds of faults")
			}
			t.Parallel()
			code, output := tryService(t, c.flags, c.service)
			expect(t, code, output, c.code, c.want...)
		})
	}
}

func TestOddInputIsReportedApart(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Full, "it tries all likely situations")
	t.Parallel()
	code, output := tryService(t, "--out,invoices", "parses")
	expect(t, code, output, 0, "PASS", `odd-input \d+ of`, `dense: +\d+ of \d+ pairs`, "odd input: after one malformed record: no-crash-loop", "Replay: ", "odd input: after one tombstone")
}

func TestTryFindsTheTopics(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs processes")
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"both":            {"--faults none", "one-topic", 0, []string{"PASS: at-least-once from orders to invoices", "shown the topics: --in orders --out invoices"}},
		"in a replay":     {"--faults none --promise in-order-by-key --rate 200", "one-topic reversed", 1, []string{"replay: .*--in orders --out invoices"}},
		"only the input":  {"--faults none --calls /charge", "one-topic call", 0, []string{"PASS: at-least-once from orders to calls"}},
		"two inputs":      {"--faults none", "", 2, []string{`--in: the service reads orders and retries; name the topic`}},
		"it writes none":  {"--faults none", "one-topic print", 2, []string{"--out: a short run has not shown which topic the service writes"}},
		"it cannot start": {"--faults none", "fails", 2, []string{"--in: a short run has not shown", "no database"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, stdout, stderr := simrun(t, slices.Concat([]string{"try", "--artifacts", ""}, strings.Fields(c.flags), []string{"--", testBinary(), serviceFlag}, strings.Fields(c.service))...)
			expect(t, code, stdout+stderr, c.code, c.want...)
		})
	}
}
