package command

import (
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

func TestTryRefusesTheRequestsOfOneMachine(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	const flags = "--out,invoices,--replicas,1,--faults,brief: 1s refuse "
	const once = flags + "one-produce of invoices-2 from app-1 with TOPIC_AUTHORIZATION_FAILED for 5s"
	code, output := tryService(t, once, "skips-errors")
	expect(t, code, output, cli.ExitFail, "is not in invoices", `n\d responded to Produce of app-1 with TOPIC_AUTHORIZATION_FAILED, only for invoices-2`)
	code, output = tryService(t, once, "exits")
	expect(t, code, output, cli.ExitPass, "PASS")
	for line, want := range map[string]string{"fetch from n1": "name brokers with at", "fetch of orders-9 from app-1": "there is no partition orders-9"} {
		code, output = tryService(t, flags+line+" with any for 1s", "exits")
		expect(t, code, output, cli.ExitUsage, want)
	}
}

func TestTryDoesNotMissRecordsThatBrokersHaveRemoved(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	const file = `services: {app: {command: SERVICE skips-errors, replicas: 1}}
topics: {orders: {partitions: 1, config: {cleanup.policy: "compact,delete"}}}
load: {topic: orders, keys: 3}
promises: [at-least-once: {topic: invoices}]
`
	for event, told := range map[string]string{"3s delete-records": "were deleted, as by retention", "0s compaction for 30s": "was compacted below offset"} {
		down := "brief: 0s stop app-1 for 30s; " + event
		code, output := tryFile(t, file, nil, "--faults", down)
		expect(t, code, output, cli.ExitPass, "PASS")
		code, output = tryFile(t, file, nil, "--faults", down+"; 40s deny write to app-1 for 2s", "--shrink-runs", "0")
		expect(t, code, output, cli.ExitFail, told, "TOPIC_AUTHORIZATION_FAILED")
	}
}
