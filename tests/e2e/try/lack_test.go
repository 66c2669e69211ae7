package try

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestAMissingProgramIsAnErrorOfTheSetUp(t *testing.T) {
	cases{"in the load": lackInTheLoad, "in other commands": lackInOtherCommands}.run(t)
}

func lackInTheLoad(t *testing.T) {
	const lacks = "cannot find n0n on this computer.*service: NAME"
	for _, c := range []struct {
		command, script string
		code            int
		want            string
	}{
		{"n0n", "", cli.ExitUsage, lacks},
		{"docker compose run app ls", "", cli.ExitUsage, "service: NAME"},
		{"sh smoke", "set -e; n0n a; echo done", cli.ExitUsage, lacks},
		{"sh smoke", "/opt/n0n | cat; echo acked 1", cli.ExitUsage, lacks},
		{"sh smoke", "until n0n 2>/dev/null; do :; done", cli.ExitUsage, lacks},
		{"bash smoke", "until a=$(n0n 2>&1); do sleep 1; done", cli.ExitUsage, lacks},
		{"sh smoke", "command -v n0n || exit 1", cli.ExitUsage, lacks},
		{"bash smoke", trials.PostOrder + "echo | n0n | grep a", cli.ExitUsage, lacks},
		{"bash smoke", "n0n\n" + trials.PostOrder, cli.ExitPass, "remarks: [{level: note, code: load-command, text: '~ n0n '}]"},
		{"bash smoke", "command -v n0n\n" + strings.Replace(trials.PostOrder, "8080", "8090", 1), cli.ExitFail, "broken: {code: load-command-sent-nothing}"},
	} {
		code, output := trials.File(t, `
services: {app: {command: SERVICE api shop, port: 8080, replicas: 1}}
load: {command: `+c.command+`, repeat: false, timeout: 10s}
promises: [at-least-once: {topic: orders}]`, map[string]string{"smoke": c.script}, "--faults", "none")
		t.Log(c.script)
		expectReportOrUsage(t, code, output, c.code, c.want)
	}
}

func lackInOtherCommands(t *testing.T) {
	for _, c := range []struct{ db, condition, promise, want string }{
		{"command: sleep 1000, healthcheck: {test: n0n || exit 1, interval: 1s}", "healthy", "topic: invoices", "its health check"},
		{"command: sleep 1000, ready: {command: n0n}", "healthy", "topic: invoices", "a command"},
		{"command: sleep 1000, ready: {command: n0n | grep up}", "healthy", "topic: invoices", "a command"},
		{"command: n0n || exit 1", "completed_successfully", "topic: invoices", "its command"},
		{"command: sleep 1000", "started", "rows: n0n | grep ., on: db", "its rows command"},
	} {
		code, output := trials.File(t, `
services:
  db: {`+c.db+`}
  app: {command: SERVICE, replicas: 1, depends_on: {db: {condition: service_`+c.condition+`}}}
load: {topic: orders}
promises: [at-least-once: {`+c.promise+`}]`, nil, "--faults", "none")
		trytest.Expect(t, code, trytest.Unbroken(output), cli.ExitUsage, "db cannot run "+c.want, "n0n")
	}
}
