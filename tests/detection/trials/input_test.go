package trials_test

import (
	"testing"

	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryVariesTheInput(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const (
		timed  = `load: {topic: orders, value: {id: "{{id}}", at: {{ms}}}}` + "\n"
		keyed  = `load: {topic: orders, keys: 20, value: {id: "{{id}}", at: {{ms}}}}` + "\n"
		typed  = `load: {topic: orders, schema: order.json}` + "\n"
		parts  = "load: [{topic: orders, entity: e}, {topic: retries, entity: e, after: 1s}]\n"
		steps  = `load: {service: app, steps: [{request: POST /orders, body: {id: "{{id}}", at: "{{time}}"}}]}` + "\n"
		each   = "promises: [at-least-once: {topic: invoices}]"
		varied = "--faults=brief: 1s varied-record with at 28h late; 1.1s varied-record with at=0; 1.2s varied-record with at 2h ahead"
	)
	files := map[string]string{"order.json": `{"required": ["a"], "properties": {"a": {"type": "string"}, "coupon": {"type": "string"}}}`}
	for name, c := range map[string]struct {
		service, file, flag string
		code                int
		want                string
	}{
		"the search shrinks to one record": {"trusts-clocks", timed + each, "--situations=odd-input", 1,
			`broken: {promise: ~^at-least-once, events: [{kind: varied, topic: orders, text: '~with at \w+ ahead'}]}, faults: "<2", faultsBefore: ">1", replay: '~--faults .brief: \S+ varied-record with at \w+ ahead. '`},
		"a service may drop varied records": {"", timed + each, varied, 0, "verdict: pass"},
		"the record's own timestamp": {"trusts-clocks by-timestamp", timed + each, "--faults=brief: 1s varied-record with (timestamp) 40m ahead", 1,
			`broken: {promise: ~^at-least-once, events: [{kind: varied, topic: orders, text: '~with \(timestamp\) 40m ahead'}]}`},
		"the result of other records":      {"trusts-clocks", keyed, varied, 1, "broken: {promise: same-result, actual: 0 such records, events: [{kind: varied, topic: orders, text: '~with at 2h ahead'}]}"},
		"the result of the varied records": {"", keyed, varied + "; 2s hot-key for 1s", 0, "verdict: pass, promises: [same-result]"},
		"an optional field": {"needs-coupon", typed + each, "--faults=brief: 1s varied-record without coupon", 1,
			"broken: {promise: '~^no-(crash-loop|endless-rebalancing)', code: process-exits, events: [{kind: varied, topic: orders, text: '~without coupon'}]}"}, // the timing decides which limit comes first
		"parts in reverse order": {"", parts, "--faults=brief: 1s reversed-parts", 0, "verdict: pass, promises: [same-result]"},
		"a part needs the first one": {"needs-order", parts + "promises: [at-least-once: {from: retries, topic: invoices}]", "--faults=brief: 1s reversed-parts", 1,
			"broken: {promise: ~^at-least-once, record: {topic: retries}}, faults: [~reversed-parts]"},
		"a step": {"api", steps + "promises: [at-least-once: {topic: orders}]", "--faults=brief: 1s varied-record with at 2h ahead", 0, "verdict: pass"},
	} {
		t.Run(name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			keys := map[string]string{"api": ", port: 8080", "needs-order": ", replicas: 1"}[c.service]
			file := "topics: {invoices: {}, retries: {}}\nservices: {app: {command: SERVICE inputs " + c.service + keys + "}}\n" + c.file
			code, output := trials.File(t, file, files, c.flag)
			trytest.ExpectJSON(t, code, output, c.code, c.want)
		})
	}
}
