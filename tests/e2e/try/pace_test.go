package try

import (
	"fmt"
	"testing"

	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryFollowsThePaceAndTheReplicasOfAService(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const (
		file = `
topics: {orders: {partitions: 1}, invoices: {partitions: 1}}
services: {app: {command: %s %s %s}}
load: {topic: orders}
promises: [%s]`
		least, once   = "at-least-once: {topic: invoices}", "once: {topic: invoices}"
		after, before = "--situations=app: kill after commit", "--situations=app: kill before commit"
		restart       = "--faults=brief: 1s kill app-1 for 1s"
	)
	for name, c := range map[string]struct {
		service, promise, flag string
		code                   int
		want                   []string
	}{
		"an early commit":          {"90s early", least, after, 1, []string{lostOrder, "replay: '~--replicas 1 .*after commit within'"}},
		"a rare commit":            {"90s writes-at-once", once, before, 1, []string{duplicated, "remarks: [{code: slow-service, text: '~commit'}]"}},
		"by count or time":         {"2m counts", least, restart, 0, []string{passed, "remarks: [{code: slow-service, text: '~output'}]"}},
		"no false repetition":      {"1s", once, "--faults=none", 0, []string{passed, "remarks: [{code: single-instance, text: '~^app '}]"}},
		"the user's replicas stay": {"1s, replicas: 2", once, "--faults=none", 1, []string{duplicated}},
		"so do those with faults":  {"1s", once, "--faults=1s kill app-2 for 1s", 1, []string{duplicated}},
		"the user's deadline":      {"2m, replicas: 1", least, "--within=10s", 1, []string{"broken: {kind: lost, promise: within 10s from orders to invoices}"}},
		"a slow result":            {"2m, replicas: 1", "same-result", restart, 0, []string{passed, "compared: [topic invoices]"}},
		"beyond the limit":         {"20m, replicas: 1", least, restart, 0, []string{`remarks: [{level: gap, code: too-slow, text: '~ 120\ds'}]`}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.File(t, fmt.Sprintf(file, trials.App(t), testapp.Sink, c.service, c.promise), nil, "--shrink-runs", "0", c.flag)
			trytest.ExpectJSON(t, code, output, c.code, c.want...)
		})
	}
}
