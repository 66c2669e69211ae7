package try

import (
	"fmt"
	"testing"

	"trial/internal/cli"
	"trial/tests/internal/trials"
)

func TestTryKillsInTheWindowsOfItsRuns(t *testing.T) {
	const flags, api = single + ",--out,invoices,--within=15s", `
services: {api: {command: SERVICE api %s, port: 8080}}
load: [{request: POST /orders, body: {order: "{{id}}"}}]
promises: [at-least-once: {topic: orders}]`
	response := func(mode, kinds string) func(*testing.T) {
		return file(fmt.Sprintf(api, mode), "--situations", "replica-ends", "--faults", kinds, "--within=15s").gives(cli.ExitFail,
			"broken: {cause: early-release, events: [{kind: request, wrong: true}]}", trials.FoundInWindow)
	}
	cases{
		"an unflushed send": func(t *testing.T) {
			trials.ExpectWindow(t, "unflushed", flags, "all", "replay: '~sudden-hold produce'")
		},
		"an early response":        response("seldom", "crashes"),
		"a response during a send": response("at-once", "crashes,network"),
	}.run(t)
}
