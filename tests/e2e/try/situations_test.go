package try

import (
	"slices"
	"strings"
	"testing"

	"trial/internal/testkit/testapp"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTrySituations(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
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
		"a promise with an exception": {"--calls,/charge,--promise,once,--unless,crashes,--faults,1s kill app-1 after call to endpoint for 1s / 1s stop n1 for 1s", "call", 0,
			[]string{"PASS: once from orders to calls /charge unless crashes", "was checked in 1 of 2 rounds"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, c.flags, c.service)
			trytest.Expect(t, code, output, c.code, c.want...)
		})
	}
}

func TestTryFindsTheTopics(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"both":            {"--faults none", "one-topic", 0, []string{"PASS: at-least-once from orders to invoices", "detected topics: --in orders --out invoices"}},
		"in a replay":     {"--faults none --promise in-order-by-key --rate 200", "one-topic reversed", 1, []string{"replay: .*--in orders --out invoices"}},
		"only the input":  {"--faults none --calls /charge", "one-topic call", 0, []string{"PASS: at-least-once from orders to calls"}},
		"two inputs":      {"--faults none", "", 2, []string{`--in: the service reads orders and retries; name the topic`}},
		"it writes none":  {"--faults none", "one-topic print", 2, []string{"--out: a short run has not shown which topic the service writes"}},
		"it cannot start": {"--faults none", "fails", 2, []string{"--in: a short run has not shown", "no database"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, stdout, stderr := trials.Simrun(t, slices.Concat([]string{"try", "--artifacts", ""}, strings.Fields(c.flags), []string{"--", trials.App(t), testapp.Service}, strings.Fields(c.service))...)
			trytest.Expect(t, code, stdout+stderr, c.code, c.want...)
		})
	}
}
