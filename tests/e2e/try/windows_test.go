package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryKillsInTheWindowsOfItsRuns(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for _, x := range []struct{ service, flags, faults, want string }{
		{"", prompt + ",--out,invoices", "crashes", "broken: {cause: early-release, events: [{kind: committed, wrong: true}]}, replay: '~sudden-kill app-. after commit'"},
		{"unflushed", prompt + ",--out,invoices", "all", "replay: '~sudden-hold produce'"},
	} {
		t.Run(x.service, func(t *testing.T) {
			t.Parallel()
			trials.ExpectWindow(t, x.service, x.flags, x.faults, x.want)
		})
	}
}

func TestTryKillsAfterAnEarlyResponse(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for mode, kind := range map[string]string{"seldom": "crashes", "at-once": "crashes,network"} {
		code, output := trials.File(t, `
services: {api: {command: SERVICE api `+mode+`, port: 8080}}
load: [{request: POST /orders, body: {order: "{{id}}"}}]
promises: [at-least-once: {topic: orders}]`, nil, "--situations", "replica-ends", "--faults", kind, "--shrink-runs", "0", prompt)
		trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {cause: early-release, events: [{kind: request, wrong: true}]}", trials.FoundInWindow)
	}
}
