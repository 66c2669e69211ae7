package trials_test

import (
	"fmt"
	"testing"

	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryLongTimesAndWrongClocks(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const (
		file = `
topics: {orders: {partitions: 1, config: {retention.ms: %d}}, invoices: {partitions: 1}, audit: {partitions: 1}}
services: {app: {command: %s %s %s, replicas: 1}}
load: {topic: orders}
promises: [%s]`
		once, same = "once: {topic: invoices}", "same-result"
		quietWeek  = "1s fast-forward by 156h for 30s; 29s stop app-1 for 38s; 35s fast-forward by 24h for 30s"
		downtime   = "1s stop app-1 for 40s; 8s fast-forward by 24h for 30s"
		week, hour = 7 * 24 * 3600_000, 3600_000
	)
	for name, c := range map[string]struct {
		service, promise, faults string
		retention, code          int
		want                     string
	}{
		"offsets expire": {"", once, quietWeek, week, 1,
			"broken: {promise: ~^once, code: redelivered-offset-expired, events: [{kind: clock-jump, fault: ~by 561600s}, {kind: expired, group: g, topic: orders, partition: 0}, {kind: positioned, offset: 0}]}"},
		"a timer renews them":              {"renews", once, quietWeek, week, 0, "verdict: pass, assumptions: [~all clocks]"},
		"retention is no loss":             {"", once, downtime, hour, 0, "verdict: pass, remarks: [{code: records-expired, text: ~orders}]"},
		"nor another result":               {"", same, downtime, hour, 0, "verdict: pass"},
		"nor in an output that is new":     {"audits", same, "1s fast-forward by 192h for 30s", week, 0, "verdict: pass, compared: [topic audit]"},
		"another day is no other result":   {"", same, downtime, week, 0, "verdict: pass"},
		"nor the day of a clock":           {"", same, "1s clockback app-1 by 10m for 3s", week, 0, "verdict: pass"},
		"a step back loses records":        {"trusts-clock", once, "1s clockahead app-1 by 30s for 3s", week, 1, "broken: {promise: ~^once, events: [{kind: fault, fault: ~^clockahead app-1 by 30s}]}"},
		"a step back gives another result": {"trusts-clock", same, "1s clockahead app-1 by 30s for 3s", week, 1, "broken: {promise: same-result}"},
	} {
		t.Run(name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			text := fmt.Sprintf(file, c.retention, trials.App(t), testapp.Timed, c.service, c.promise)
			code, output := trials.File(t, text, nil, "--shrink-runs", "0", "--faults", "brief: "+c.faults)
			trytest.ExpectJSON(t, code, output, c.code, c.want)
		})
	}
}
