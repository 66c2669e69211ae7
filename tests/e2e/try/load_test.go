package try

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

// runsOnce matches the note that Trial does not repeat a load command.
const runsOnce = "remarks: [{level: note, code: load-command, text: '~TRIAL_ID'}]"

// api returns a file whose service takes orders. keys follow the words of its command.
func api(keys, load, promise string) string {
	return "services: {app: {port: 8080, command: SERVICE api " + keys + "}}\nload: " + load + "\npromises: [" + promise + "]"
}

const one, allOrders = ", replicas: 1", "at-least-once: {topic: orders}"

func TestTryWithALoadCommand(t *testing.T) {
	fresh, fixed := strings.Replace(trials.SmokeTest, "USER", "u$$", 1), strings.Replace(trials.SmokeTest, "USER", "ann", 1)
	smoke := func(text, word, faults string) call {
		return func(t *testing.T) (int, string) {
			script := filepath.Join(t.TempDir(), "smoke.sh")
			trytest.Must(0, os.WriteFile(script, []byte(text), 0o666))
			return trials.JSON(t, "try", "--load-command", "sh "+script, "--port", "8080", "--out", "orders", "--replicas", "1", "--partitions=1", "--faults", faults, "--artifacts", "",
				"--", trials.App(t), testapp.Service, "api", "shop", word)
		}
	}
	executedOnce := func(replica string) func(*testing.T) {
		text := api("early", "{command: 'curl -fs localhost:8080 -d order-1 && echo acked order-1', repeat: false}", allOrders)
		return file(text, "--faults", "brief: 0s kill "+replica+" before send for 1s").gives(cli.ExitFail, lostPost,
			"broken: {code: null}") // the command does not say which instance answered
	}
	cases{
		"failed assertions": smoke(fresh, "", trials.LossOfShop).gives(cli.ExitPass, "remarks: [{level: note, code: load-command-failed}]"),
		"a test that works only once": smoke(fixed, "early", trials.LossOfShop).gives(cli.ExitFail, lostPost, runsOnce,
			`broken: {record: {offset: 1}, events: [{kind: request, machine: '~^load-command-\d', offset: '>0'}]}`),
		"the same without faults": smoke(fixed, "", "none").gives(cli.ExitPass, runsOnce),
		"another port": smoke(strings.ReplaceAll(fresh, "8080", "8090"), "", "none").gives(cli.ExitFail,
			"broken: {code: load-command-sent-nothing, headline: '~exit status 7'}, output: ['~curl: ']"),
		"no ids":   smoke(strings.Replace(fixed, "acked", "made", 1), "", "none").gives(cli.ExitFail, "broken: {code: load-command-printed-no-id}"),
		"it hangs": file(api("shop"+one, "{command: sleep 1000, timeout: 3s}", allOrders), "--faults=none").gives(cli.ExitFail, "broken: {code: load-command-timeout, headline: '~ 3s'}"),
		"an id long after its effect": file(api(one, `{command: 'curl -fs localhost:8080 -d "order $TRIAL_ID" && sleep 5 && echo made {{id}}', acked: 'made (.*)'}`,
			"once: {topic: orders}"), "--faults=none").gives(cli.ExitPass, passed),
		// A repetition would look like a repeated effect.
		"fixed ids": file(api(one, `{command: 'curl -fs localhost:8080 -d "order-1 $TRIAL_UUID" && echo acked order-1'}`, "once: {topic: orders}"), "--faults=none").gives(cli.ExitPass, runsOnce),
		"a single execution meets a fault of app-1": executedOnce("app-1"),
		"or one of app-2": executedOnce("app-2"),
	}.run(t)
}

func TestTryWithStepsFilesAndSchemas(t *testing.T) {
	steps := func(old, new string) call {
		text := api("shop MODE"+one, `
  key: "{{order}}"
  steps:
    - {request: POST /users/ann, once: true, take: {token: field token}}
    - {request: POST /orders, body: {user: {{token}}}, take: {order: field id}}
    - {request: "GET /orders/{{order}}", until: {field paid: true}, timeout: 2s}`, allOrders)
		return file(strings.Replace(text, old, new, 1), "--faults", trials.LossOfShop)
	}
	const entity = `[{request: POST /orders, body: "{{uuid}}", entity: order}, {topic: payments, key: "{{uuid}}", entity: order, after: 1s}]`
	const decoded = `
services: {app: {command: SERVICE registry commit-first, replicas: 1}}
load: {topic: orders, schema: order.proto, key_schema: key.avsc}
promises: [at-least-once: {topic: invoices, by: field id}]`
	const plain = "services: {app: {command: SERVICE}}\nload: {topic: orders, keys: 2, schema: order.proto}\npromises: [once: {topic: invoices}]"
	schemas := map[string]string{"key.avsc": `"string"`, "order.proto": `syntax = "proto3"; message Order { int64 id = 1; }`}
	lines := filepath.Join(t.TempDir(), "orders.jsonl")
	trytest.Must(0, os.WriteFile(lines, []byte(strings.Repeat("{}\n", 150)), 0o666))
	cases{
		"correct steps":   steps("MODE", "").gives(cli.ExitPass, passed),
		"a loss":          steps("MODE", "early").gives(cli.ExitFail, `broken: {kind: lost, record: {key: '~^o\d+$'}, headline: '~{"user":"t-ann"}'}`),
		"a missing field": steps("field id", "field number").gives(cli.ExitFail, "broken: {code: no-input-accepted, headline: '~trial.yaml:6: .*number.*{{order}}'}"),
		"a late value":    steps("/users/ann", "/users/ann, body: '{{order}}'").gives(cli.ExitUsage, "no placeholder {{order}} here"),
		"polled writes":   steps("GET /", "PUT /").gives(cli.ExitUsage, "must be a GET request"),
		// The service copies only orders, so a payment has an effect only if it has the id of an order. During the outage it has none.
		"loads share an entity": file(api(one, entity, "at-least-once: {from: payments, topic: orders}"), "--faults=brief: 1s kill app-1 for 2s").gives(cli.ExitPass,
			passed, "runs: [{notAccepted: '>0'}]"),
		"a file is sent whole": service(single+",--out,invoices,--faults,calm,--load,"+lines, "").gives(cli.ExitPass,
			"runs: [{records: 150}], loadFiles: [{lines: 150, sent: 150, inRounds: '<150'}], assumptions: ['~orders.jsonl'], shortfalls: []"),
		"records are decoded": fileWith(decoded, schemas, "--faults=brief: 0s power app-1 after commit for 1s", "--within=15s").gives(cli.ExitFail,
			`broken: {record: {key: '~^rec-\d+$'}, headline: '~{"id":\d+}', events: [{kind: committed}]}`),
		"ids in plain Protobuf": fileWith(plain, trials.OrderSchema, "--faults=none", "--schema-registry=false").gives(cli.ExitPass, passed, "promises: [once from orders to invoices]"),
	}.run(t)
}
