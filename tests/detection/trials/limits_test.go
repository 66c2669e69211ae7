package trials_test

import (
	"fmt"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryEndsAProgramThatPrintsForEver(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for effects, want := range map[string]string{"--out=invoices": "app-1 has printed more than 256 MiB", "--lines=x+": `match "x\+" have more than 64 MiB`} {
		code, stdout, stderr := trials.Simrun(t, "try", "--in", "orders", effects, "--replicas", "1", "--artifacts", "", "--", "yes", strings.Repeat("x", 60_000))
		trytest.Expect(t, code, fmt.Sprintf("%.500s%s", stdout, stderr), cli.ExitStuck, "STUCK", want)
	}
}

func TestTryReportsAKillAtTheMemoryLimit(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const file = "services: {app: {command: SERVICE hoards, mem_limit: 64m, replicas: 1}}" + trials.OrdersToInvoices
	code, output := trials.File(t, file, nil, "--faults", "brief: 1s large-records for 0.06s; 1s burst for 0.06s", "--verify")
	trytest.Expect(t, code, output, cli.ExitFail, "within-memory: app-1 was killed at its memory limit", "the load changed: burst", `app-1 ended: killed at its memory limit of 64 MB, with 6\d`)
	code, output = trials.File(t, file, nil, "--faults", "1s large-records for 7s")
	trytest.Expect(t, code, output, cli.ExitPass, "PASS", "app was killed at its memory limit of 64 MB; that counts as a crash")
}

func TestTryWithdrawsPermissions(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const write = "--out,invoices,--faults,brief: 1s deny write of invoices to app-1 for 5s; 1s deny write to app-2 for 5s"
	code, output := trials.Service(t, write, "skips-errors")
	trytest.Expect(t, code, output, cli.ExitFail, "not in invoices", "fault: deny write", "TOPIC_AUTHORIZATION_FAILED", "committed offset")
	code, output = trials.Service(t, write, "exits")
	trytest.Expect(t, code, output, cli.ExitPass, "PASS")
	for permission, failure := range map[string]string{"read": "TOPIC_AUTHORIZATION_FAILED", "group": "GROUP_AUTHORIZATION_FAILED"} {
		code, output = trials.Service(t, "--out,invoices,--replicas,1,--within,20s,--faults,brief: 1s deny "+permission+" to app-1 for 5s", "gives-up")
		trytest.Expect(t, code, output, cli.ExitFail, "fault: deny "+permission, "the consumer gives up: "+failure)
	}
}
