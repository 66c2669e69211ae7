package trials_test

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryChecksResults(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const ownKeys, losing, faultless = "load: {topic: orders}", "brief: 1s kill app-1 after commit for 1s", "none"
	const requests = "  api: {command: SERVICE api, port: 8080, replicas: 1}\nload: {service: api, request: POST /orders}"
	const sum, lost = "sum: {of: value.amount, in: invoices}", "brief: 1s kill api-1 after send for 1s"
	const script = "  api: {command: SERVICE api shop, port: 8080, replicas: 1}\nload: {command: sh smoke.sh}"
	outage := strings.ReplaceAll(trials.LossOfShop, "app-1", "api-1")
	const judge = `[ "$(grep '"kind":"record"' | sort | uniq -d | wc -l)" = 0 ] || { echo repeated; exit 1; }`
	for name, c := range map[string]struct {
		service, load, promises, faults string
		code                            int
		want                            string
	}{
		"a right sum":        {"sums careful", trials.FewKeys, "same-result, " + sum, trials.Repeating, cli.ExitPass, "shortfalls: [], promises: [same-result, sum from orders in invoices], compared: [topic invoices]"},
		"an ignored field":   {"sums", trials.FewKeys, "same-result: {ignore: [invoices.value, typo]}", trials.Repeating, cli.ExitPass, "leftOut: ['~topic invoices: value'], remarks: [{code: ignore-unmatched, text: ~typo}]"},
		"an exception":       {"sums", trials.FewKeys, "same-result: {unless: crashes}", trials.Repeating, cli.ExitPass, "remarks: [{level: gap, code: guarantee-suspended}], leftOut: [~unless]"},
		"what varies":        {"stamps", ownKeys, "", trials.Repeating, cli.ExitPass, `shortfalls: [], promises: [same-result], leftOut: ['~topic invoices: \(key\), rank; .* in at$']`},
		"a loss":             {"stamps commit-first", ownKeys, "", losing, cli.ExitFail, `broken: {promise: same-result, actual: 0 such records, headline: '~order.id rec-\d+', events: [{kind: produced, machine: load}, {kind: committed}]}`},
		"a repeated call":    {"call", ownKeys, "same-result: {once: true}", trials.Repeating, cli.ExitFail, "broken: {headline: ~calls /charge, expected: 1 such call, actual: 2 such calls}"},
		"rows of a command":  {"file commit-first", ownKeys, "same-result: {rows: SERVICE rows, on: app}", losing, cli.ExitFail, "broken: {promise: same-result, actual: 0 such rows, headline: ~table app.rows}"},
		"unknown outcomes":   {"stamps", requests, "", lost + "; 3s kill api-1 before send for 1s", cli.ExitPass, `verdict: pass, runs: [{notAccepted: ">0"}]`},
		"an early answer":    {"stamps", strings.Replace(requests, "api,", "api early,", 1), "", "brief: 1s kill api-1 before send for 1s", cli.ExitFail, "broken: {promise: same-result, actual: 0 such records, events: [{kind: request, status: 200}]}"},
		"a script":           {"stamps", script, "", outage, cli.ExitPass, `verdict: pass, runs: [{notAccepted: ">0"}]`},
		"a script's loss":    {"stamps", strings.Replace(script, "shop,", "shop early,", 1), "", outage, cli.ExitFail, "broken: {promise: same-result, actual: 0 such records}"},
		"no result":          {"print", ownKeys, "", faultless, cli.ExitFail, "broken: {code: no-result}"},
		"a wrong sum":        {"sums", trials.FewKeys, sum, trials.Repeating, cli.ExitFail, `broken: {promise: ~^sum, record: {key: ~^key-}, expected: '~^\d+$', actual: '~^\d+$', events: [{kind: consumed, again: true}]}`},
		"a count":            {"sums", `load: {topic: orders, keys: 5, value: {amount: 1}}`, "count: {in: invoices}", faultless, cli.ExitPass, "shortfalls: [], promises: [count from orders in invoices]"},
		"a filter":           {"dead-letter", ownKeys, `once: {topic: dead, where: key endsWith "7"}`, faultless, cli.ExitPass, `shortfalls: [], promises: [once from orders to dead where key endsWith "7"]`},
		"a wider filter":     {"dead-letter", ownKeys, "once: {topic: dead, where: value.n > 15}", faultless, cli.ExitFail, "broken: {kind: lost, promise: ~to dead, affected: 4, checked: 5}"},
		"an empty filter":    {"dead-letter", ownKeys, `once: {topic: dead, where: value.n < 0}, once: {topic: dead, where: key endsWith "7"}`, faultless, cli.ExitPass, "remarks: [{level: gap, code: guarantee-empty}]"},
		"an absent field":    {"", ownKeys, "once: {topic: invoices, where: value.x > 0}", faultless, cli.ExitUsage, "trial.yaml:5.*invalid operation"},
		"one end":            {"dead-letter", ownKeys, "at-least-once: {ends: [invoices, dead]}", trials.Repeating, cli.ExitPass, "verdict: pass"},
		"no end":             {"dead-letter", ownKeys, "at-least-once: {ends: [invoices, {topic: dead, where: value.n > 7}]}", faultless, cli.ExitFail, "broken: {kind: lost, record: {key: rec-7}}"},
		"two ends":           {"decides", ownKeys, "at-least-once: {ends: [invoices, dead]}", trials.Repeating, cli.ExitFail, "broken: {kind: repeated, events: [{kind: produced, topic: invoices}, {kind: produced, topic: dead}]}"},
		"a condition":        {"", ownKeys, "always: {in: invoices, that: value.n != 9}", faultless, cli.ExitFail, "broken: {promise: always value.n != 9 in invoices, actual: value.n = 9, headline: ~rec-9}"},
		"a whole condition":  {"", ownKeys, `always: len(items("invoices")) == len(inputs)`, trials.Repeating, cli.ExitFail, `broken: {kind: wrong-result, actual: '~^len\(items\("invoices"\)\) = \d+, len\(inputs\) = \d+$'}`},
		"a judge agrees":     {"", ownKeys, "judge: sh judge.sh", faultless, cli.ExitPass, "verdict: pass, promises: [judge]"},
		"a judge objects":    {"", ownKeys, "judge: sh judge.sh", trials.Repeating, cli.ExitFail, "broken: {promise: judge, headline: '~repeated$'}"},
		"a judge that fails": {"", ownKeys, "judge: sh -c false", faultless, cli.ExitUsage, "the judge must end"},
	} {
		t.Run(name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			files := map[string]string{"judge.sh": judge, "smoke.sh": strings.Replace(trials.SmokeTest, "USER", "u$$", 1)}
			code, output := trials.File(t, trytest.ResultFile(c.service, c.load, c.promises), files, "--faults", c.faults)
			if c.code == cli.ExitUsage { // it has no report
				trytest.Expect(t, code, output, c.code, c.want)
			} else {
				trytest.ExpectJSON(t, code, output, c.code, c.want)
			}
		})
	}
}

// numbering reports each order with a number from a sequence, which has a gap after a restart. Then the field in its argument is wrong, too.
const numbering = `import http.server, itertools, json, os, sys, urllib.request
restarted = os.path.exists("state/started")
open("state/started", "w").close()
serial = itertools.count(1001 if restarted else 1)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        order = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        row = {"of": order["id"], "id": next(serial), "order_id": order["n"], "shard_id": order["n"] % 3, "attempts": 1}
        row[sys.argv[1]] += restarted
        urllib.request.urlopen(os.environ["ENDPOINT_URL"] + "/rows", json.dumps(row).encode()).read()
        self.send_response(204)
        self.end_headers()
http.server.HTTPServer(("", 8080), Handler).serve_forever()
`

func TestSameResultTellsASequenceFromOtherIDs(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for field, c := range map[string]struct {
		code int
		want string
	}{
		"id":       {cli.ExitPass, "shortfalls: [], promises: [same-result], leftOut: ['~ ids in id$']"},
		"order_id": {cli.ExitFail, "broken: {promise: same-result, actual: ~^order_id}"},
		"shard_id": {cli.ExitFail, "broken: {promise: same-result, actual: ~^shard_id}"},
		"attempts": {cli.ExitPass, "remarks: [{level: gap, code: not-compared, subject: comparison of /rows.attempts}]"},
	} {
		file := "services: {app: {command: python3 app.py " + field + ", port: 8080, replicas: 1, volumes: [state]}}\nload: {service: app, request: POST /orders}"
		code, output := trials.File(t, file, map[string]string{"app.py": numbering}, "--faults", "brief: 1.3s kill app-1 for 1s")
		trytest.ExpectJSON(t, code, output, c.code, c.want)
	}
}
