package try

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// runsOnce matches the note that Trial does not repeat a load command.
const runsOnce = "remarks: [{level: note, code: load-command, text: '~TRIAL_ID'}]"

func TestTryWithALoadCommand(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	fresh, fixed := strings.Replace(trials.SmokeTest, "USER", "u$$", 1), strings.Replace(trials.SmokeTest, "USER", "ann", 1)
	for name, c := range map[string]struct {
		script, service, faults string
		code                    int
		want                    []string
	}{
		"a loss":                      {fresh, "early", trials.LossOfShop, cli.ExitFail, []string{lostPost, `broken: {events: [{kind: request, machine: '~^load-command-\d', offset: '>0'}]}`}},
		"failed assertions":           {fresh, "", trials.LossOfShop, cli.ExitPass, []string{"remarks: [{level: note, code: load-command-failed}]"}},
		"a test that works only once": {fixed, "early", trials.LossOfShop, cli.ExitFail, []string{lostPost, "broken: {record: {offset: 1}}", runsOnce}},
		"the same without faults":     {fixed, "", "none", cli.ExitPass, []string{runsOnce}},
		"another port":                {strings.ReplaceAll(fresh, "8080", "8090"), "", "none", cli.ExitFail, []string{"broken: {code: load-command-sent-nothing, headline: '~exit status 7'}, output: ['~curl: ']"}},
		"no ids":                      {strings.Replace(fixed, "acked", "made", 1), "", "none", cli.ExitFail, []string{"broken: {code: load-command-printed-no-id}"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			script := filepath.Join(t.TempDir(), "smoke.sh")
			trytest.Must(0, os.WriteFile(script, []byte(c.script), 0o666))
			flags := []string{"try", "--load-command", "sh " + script, "--port", "8080", "--out", "orders", "--replicas", "1", "--faults", c.faults, "--artifacts", "", "--shrink-runs", "0"}
			code, output := trials.JSON(t, slices.Concat(flags, []string{"--", trials.App(t), testapp.Service, "api", "shop", c.service})...)
			trytest.ExpectJSON(t, code, output, c.code, c.want...)
		})
	}
}

func TestTryEndsALoadCommandThatHangs(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.File(t, `
services: {app: {command: SERVICE api shop, port: 8080, replicas: 1}}
load: {command: sleep 1000, timeout: 3s}
promises: [at-least-once: {topic: orders}]`, nil, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {code: load-command-timeout, headline: '~ 3s'}")
}

func TestTryDecodesTheRecordsOfALoadWithASchema(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	files := map[string]string{"key.avsc": `"string"`, "order.proto": `syntax = "proto3"; message Order { int64 id = 1; }`}
	code, output := trials.File(t, `
services: {app: {command: SERVICE registry commit-first, replicas: 1}}
load: {topic: orders, schema: order.proto, key_schema: key.avsc}
promises: [at-least-once: {topic: invoices, by: field id}]`, files, "--faults", "brief: 0s power app-1 after commit for 1s", "--shrink-runs", "0")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, `broken: {record: {key: '~^rec-\d+$'}, headline: '~{"id":\d+}', events: [{kind: committed}]}`)
}

func TestTryWithSteps(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const file = `
services: {app: {command: SERVICE api shop MODE, port: 8080, replicas: 1}}
load:
  key: "{{order}}"
  steps:
    - {request: POST /users/ann, once: true, take: {token: field token}}
    - {request: POST /orders, body: {user: {{token}}}, take: {order: field id}}
    - {request: "GET /orders/{{order}}", until: {field paid: true}, timeout: 2s}
promises: [at-least-once: {topic: orders}]`
	for name, c := range map[string]struct {
		old, new string
		code     int
		want     string
	}{
		"correct":         {"MODE", "", cli.ExitPass, passed},
		"a loss":          {"MODE", "early", cli.ExitFail, `broken: {kind: lost, record: {key: '~^o\d+$'}, headline: '~{"user":"t-ann"}'}`},
		"a missing field": {"field id", "field number", cli.ExitFail, "broken: {code: no-input-accepted, headline: '~trial.yaml:7: .*number.*{{order}}'}"},
		"a late value":    {"/users/ann", "/users/ann, body: '{{order}}'", cli.ExitUsage, "no placeholder {{order}} here"},
		"polled writes":   {"GET /", "PUT /", cli.ExitUsage, "must be a GET request"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.File(t, strings.Replace(file, c.old, c.new, 1), nil, "--faults", trials.LossOfShop, "--shrink-runs", "0")
			expectReportOrUsage(t, code, output, c.code, c.want)
		})
	}
}

// The service copies only orders, so a payment has an effect only if it has the id of an order. During the outage it has none.
func TestTryWithLoadsThatShareAnEntity(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.File(t, `
services: {app: {command: SERVICE api, port: 8080, replicas: 1}}
load:
  - {request: POST /orders, body: "{{uuid}}", entity: order}
  - {topic: payments, key: "{{uuid}}", entity: order, after: 1s}
promises: [at-least-once: {from: payments, topic: orders}]`, nil, "--faults", "brief: 1s kill app-1 for 2s")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed, "runs: [{notAccepted: '>0'}]")
}

// The effect is there long before the command prints its id.
func TestTryMatchesAnIDThatComesLate(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.File(t, `
services: {app: {command: SERVICE api, port: 8080, replicas: 1}}
load: {command: 'curl -fs localhost:8080 -d "order $TRIAL_ID" && sleep 5 && echo made {{id}}', acked: 'made (.*)'}
promises: [once: {topic: orders}]`, nil, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, passed)
}

// A repetition would look like a repeated effect.
func TestTryDoesNotRepeatFixedIDs(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.File(t, `
services: {app: {command: SERVICE api, port: 8080, replicas: 1}}
load: {command: 'curl -fs localhost:8080 -d "order-1 $TRIAL_UUID" && echo acked order-1'}
promises: [once: {topic: orders}]`, nil, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, runsOnce)
}

func TestTrySendsASingleExecutionToTheReplicaOfTheFault(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for _, replica := range []string{"app-1", "app-2"} {
		code, output := trials.File(t, `
services: {app: {command: SERVICE api early, port: 8080}}
load: {command: 'curl -fs localhost:8080 -d order-1 && echo acked order-1', repeat: false}
promises: [at-least-once: {topic: orders}]`, nil, "--faults", "brief: 0s kill "+replica+" before send for 1s", "--shrink-runs", "0")
		trytest.ExpectJSON(t, code, output, cli.ExitFail, lostPost, "broken: {code: null}") // the command does not say which instance answered
	}
}
