package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryRefusesTheRequestsOfOneMachine(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const once = "--out,invoices,--replicas,1,--faults,brief: 1s refuse one-produce of invoices-2 from app-1 with TOPIC_AUTHORIZATION_FAILED for 5s"
	code, output := trials.Service(t, once, "skips-errors")
	trytest.Expect(t, code, output, cli.ExitFail, "is not in invoices", `n\d responded to Produce of app-1 with TOPIC_AUTHORIZATION_FAILED, only for invoices-2`)
	code, output = trials.Service(t, once, "exits")
	trytest.Expect(t, code, output, cli.ExitPass, "PASS")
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
	for event, told := range map[string]string{"3s delete-records": "were deleted, as by retention", "0s compaction for 30s": "was compacted below offset"} {
		down := "brief: 0s stop app-1 for 30s; " + event
		code, output := trials.File(t, file, nil, "--faults", down)
		trytest.Expect(t, code, output, cli.ExitPass, "PASS")
		code, output = trials.File(t, file, nil, "--faults", down+"; 40s deny write to app-1 for 2s", "--shrink-runs", "0")
		trytest.Expect(t, code, output, cli.ExitFail, told, "TOPIC_AUTHORIZATION_FAILED")
	}
}
