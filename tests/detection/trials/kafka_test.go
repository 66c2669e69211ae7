package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryRefusesTheRequestsOfOneMachine(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const once = "--out,invoices,--replicas,1,--faults,brief: 1s refuse one-produce of invoices-2 from app-1 with TOPIC_AUTHORIZATION_FAILED for 5s"
	code, output := trials.Service(t, once, "skips-errors")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost, affected: 1}",
		`broken: {events: [{kind: injected, machine: app-1, peer: '~^n\d', api: Produce, error: TOPIC_AUTHORIZATION_FAILED, topic: invoices-2}]}`)
	code, output = trials.Service(t, once, "exits")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, pass)
}

func TestTryDoesNotMissRecordsThatBrokersHaveRemoved(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const file = `services: {app: {command: SERVICE skips-errors, replicas: 1}}
topics: {orders: {partitions: 1, config: {cleanup.policy: "compact,delete"}}}
load: {topic: orders, keys: 3}
promises: [at-least-once: {topic: invoices}]
`
	for event, kind := range map[string]string{"3s delete-records": "deleted", "0s compaction for 30s": "compacted"} {
		down := "brief: 0s stop app-1 for 30s; " + event
		code, output := trials.File(t, file, nil, "--faults", down)
		trytest.ExpectJSON(t, code, output, cli.ExitPass, pass)
		code, output = trials.File(t, file, nil, "--faults", down+"; 40s deny write to app-1 for 2s", "--shrink-runs", "0")
		trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {events: [{kind: "+kind+"}, {error: TOPIC_AUTHORIZATION_FAILED}]}")
	}
}
