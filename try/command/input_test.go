package command

import (
	"bytes"
	"encoding/json"
	"log"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/internal/testkit/tier"
)

// The state of the test service with the word inputs: the newest time by partition, and the keys of the orders.
var (
	watermarks = map[int32]int64{}
	orderKeys  = map[string]bool{}
)

// accepts reports whether the test service processes an order. It drops those that are a minute behind the newest one.
func (s testService) accepts(order *kgo.Record) bool {
	var x struct {
		At     int64
		Coupon *string
	}
	if len(order.Value) > 1_000_000 || json.Unmarshal(order.Value[max(bytes.IndexByte(order.Value, '{'), 0):], &x) != nil {
		return false
	} else if s.is("needs-coupon") && x.Coupon == nil {
		log.Fatal("no coupon")
	}
	if s.is("needs-order") { // only the second part of an entity has an effect
		known := orderKeys[string(order.Key)]
		orderKeys[string(order.Key)] = true
		return known && order.Topic != "orders"
	}
	if s.is("by-timestamp") {
		x.At = order.Timestamp.UnixMilli()
	}
	newest := watermarks[order.Partition]
	if s.is("trusts-clocks") || x.At <= time.Now().UnixMilli() {
		watermarks[order.Partition] = max(newest, x.At)
	}
	return x.At >= newest-60_000
}

func TestTryVariesTheInput(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs processes")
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
		want                []string
	}{
		"the search shrinks to one record": {"trusts-clocks", timed + each, "--situations=odd-input", 1,
			[]string{"FAIL: at-least-once", `sent a varied record with at \w+ ahead: orders-\d@\d+`, "shrunk to 1", `--faults 'brief: \S+ varied-record with at \w+ ahead'`}},
		"a service may drop varied records": {"", timed + each, varied, 0, []string{"PASS"}},
		"the record's own timestamp": {"trusts-clocks by-timestamp", timed + each, "--faults=brief: 1s varied-record with (timestamp) 40m ahead", 1,
			[]string{"FAIL: at-least-once", `with \(timestamp\) 40m ahead: orders-`}},
		"the result of other records":      {"trusts-clocks", keyed, varied, 1, []string{"FAIL: same-result", "is missing", "with at 2h ahead: orders-"}},
		"the result of the varied records": {"", keyed, varied + "; 2s hot-key for 1s", 0, []string{"PASS: same-result"}},
		"an optional field": {"needs-coupon", typed + each, "--faults=brief: 1s varied-record without coupon", 1,
			[]string{"FAIL: no-(crash-loop|endless-rebalancing)", "why: app-. has ended by itself", "varied record without coupon: orders-"}}, // the timing decides which limit comes first
		"parts in reverse order": {"", parts, "--faults=brief: 1s reversed-parts", 0, []string{"PASS: same-result"}},
		"a part needs the first one": {"needs-order", parts + "promises: [at-least-once: {from: retries, topic: invoices}]", "--faults=brief: 1s reversed-parts", 1,
			[]string{"FAIL: at-least-once: retries-", "reversed-parts"}},
		"a step": {"api", steps + "promises: [at-least-once: {topic: orders}]", "--faults=brief: 1s varied-record with at 2h ahead", 0, []string{"PASS"}},
	} {
		t.Run(name, func(t *testing.T) {
			if c.flag == "--situations=odd-input" {
				tier.Need(t, tier.Full, "it searches and shrinks")
			}
			t.Parallel()
			keys := map[string]string{"api": ", port: 8080", "needs-order": ", replicas: 1"}[c.service]
			file := "topics: {invoices: {}, retries: {}}\nservices: {app: {command: SERVICE inputs " + c.service + keys + "}}\n" + c.file
			code, output := tryFile(t, file, files, c.flag)
			expect(t, code, output, c.code, c.want...)
		})
	}
}
