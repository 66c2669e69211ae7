package try

import (
	"slices"
	"strings"
	"testing"

	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTrySituations(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const chargedTwice = "verdict: fail, broken: {kind: repeated, promise: once from orders to calls /charge}"
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"a status is ignored": {"--calls,/charge,--situations,peer-refuses", "call", 1,
			[]string{"broken: {kind: lost, promise: '~^at-least-once', events: [{kind: fault, fault: '~^refuse call at endpoint with 429'}]}",
				"situations: [{name: 'app: endpoint responds with 429', family: peer-refuses, result: failed}], replay: '~ --faults '"}},
		"a call is repeated without its key": {"--calls,/charge,--promise,once,--faults,1s refuse call-answer at endpoint with 500 for 1s", "call checks-status", 1,
			[]string{chargedTwice}},
		"a call is repeated with its key": {"--calls,/charge,--promise,once,--faults,1s refuse call-answer at endpoint with 500 for 1s", "call checks-status keyed", 0,
			[]string{passed, "runs: [{faults: 1}]"}},
		"a moment of a call": {"--calls,/charge,--promise,once,--faults,1s kill app-1 after call to endpoint for 1s", "call", 1,
			[]string{chargedTwice, "broken: {events: [{kind: fault, fault: kill app-1 after call to endpoint for 1s}]}"}},
		"a survivor hides a dead consumer": {"--out,invoices,--faults,1s pause app-1 before commit for 10s", "gives-up", 1,
			[]string{"broken: {kind: stopped, promise: replicas-work, replica: app-1, code: did-not-rejoin}, should: '~^rejoin'"}},
		"a promise with an exception": {"--calls,/charge,--promise,once,--unless,crashes,--faults,1s kill app-1 after call to endpoint for 1s / 1s stop n1 for 1s", "call", 0,
			[]string{"account: [{promise: once from orders to calls /charge unless crashes, rounds: {checked: 1, suspended: 1}}]",
				"remarks: [{level: gap, code: guarantee-suspended}]"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, "--shrink-runs,0,"+c.flags, c.service)
			trytest.ExpectJSON(t, code, output, c.code, c.want...)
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
		"both":            {"--faults none", "one-topic", 0, []string{"promises: [at-least-once from orders to invoices]"}},
		"in a replay":     {"--faults none --promise in-order-by-key --rate 200", "one-topic reversed", 1, []string{"replay: '~--in orders --out invoices'"}},
		"only the input":  {"--faults none --calls /charge", "one-topic call", 0, []string{"promises: [at-least-once from orders to calls /charge]"}},
		"two inputs":      {"--faults none", "", 2, []string{`--in: the service reads orders and retries; name the topic`}},
		"it writes none":  {"--faults none", "one-topic print", 2, []string{"--out: cannot detect which topic the service writes"}},
		"it cannot start": {"--faults none", "fails", 2, []string{"--in: cannot detect", "no database"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.JSON(t, slices.Concat([]string{"try", "--artifacts", ""}, strings.Fields(c.flags), []string{"--", trials.App(t), testapp.Service}, strings.Fields(c.service))...)
			expectReportOrUsage(t, code, output, c.code, c.want...)
			if name == "both" && !strings.Contains(output, "detected topics: --in orders --out invoices") {
				t.Errorf("the detected topics are not printed:\n%s", output)
			}
		})
	}
}
