package trials_test

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryEndsAProgramThatPrintsForEver(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for effects, want := range map[string]string{"--out=invoices": "app-1 .* 256 MiB", "--lines=x+": `"x\+" .* 64 MiB`} {
		code, output := trials.JSON(t, "try", "--in", "orders", effects, "--replicas", "1", "--artifacts", "", "--", "yes", strings.Repeat("x", 60_000))
		trytest.ExpectJSON(t, code, output, cli.ExitStuck, "verdict: stuck, headline: '~"+want+"'")
	}
}

func TestTryReportsAKillAtTheMemoryLimit(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const file = "services: {app: {command: SERVICE hoards, mem_limit: 64m, replicas: 1}}" + trials.OrdersToInvoices
	code, output := trials.File(t, file, nil, "--faults", "brief: 1s large-records for 0.06s; 1s burst for 0.06s", "--verify")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: out-of-memory, promise: within-memory, replica: app-1}",
		`broken: {events: [{kind: workload, fault: ~^burst}, {kind: exited, machine: app-1, error: '~64 MB.* 6\d'}]}`)
	code, output = trials.File(t, file, nil, "--faults", "1s large-records for 7s")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, pass, "remarks: [{code: out-of-memory, text: '~^app .*64 MB'}]")
}

func TestTryWithdrawsPermissions(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const write = "--out,invoices,--faults,brief: 1s deny write of invoices to app-1 for 5s; 1s deny write to app-2 for 5s"
	code, output := trials.Service(t, write, "skips-errors")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost, events: [{kind: fault, fault: ~^deny write}, {error: TOPIC_AUTHORIZATION_FAILED}, {kind: committed}]}")
	code, output = trials.Service(t, write, "exits")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, pass)
	for permission, failure := range map[string]string{"read": "TOPIC_AUTHORIZATION_FAILED", "group": "GROUP_AUTHORIZATION_FAILED"} {
		code, output = trials.Service(t, "--out,invoices,--replicas,1,--within,20s,--faults,brief: 1s deny "+permission+" to app-1 for 5s", "gives-up")
		trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {events: [{kind: fault, fault: ~^deny "+permission+"}, {kind: output, line: '~the consumer gives up: "+failure+"'}]}")
	}
}
