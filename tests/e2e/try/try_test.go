package try

import (
	"encoding/json"
	"encoding/xml"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/report/timeline"
	"trial/sim/service/overview"
	"trial/sim/testkit/pagetest"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryFindsShrinksAndReplaysALoss(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	common := []string{"try", "--in", "orders", "--out", "invoices", "--replicas=1", "--partitions=1", prompt, "--artifacts", dir + "/files"}
	run := func(flags []string, patterns ...string) trials.Report {
		t.Helper()
		code, output := trials.JSON(t, slices.Concat(common, flags, []string{"--", trials.App(t), testapp.Service, "commit-first"})...)
		if trytest.ExpectJSON(t, code, output, cli.ExitFail, append(patterns, lostOrder)...); code != cli.ExitFail {
			t.FailNow()
		}
		return trials.Read(t, output)
	}
	first := run([]string{"--junit", dir + "/junit.xml"}, foundBy("app: kill after commit"), "faults: '<2'", `faults: ['~kill app-'], broken: {events: [
		{kind: produced, machine: load, topic: orders}, {kind: consumed, group: g}, {kind: committed, wrong: true}, {kind: fault, fault: '~^kill app-'}]}`,
		"notRun: '>20', text: '~--keep-going', headline: '~ (was|were) lost'")
	var junit struct {
		Failure []string `xml:"testsuite>testcase>failure"` // of the promise and of the family
	}
	if err := xml.Unmarshal(trytest.Must(os.ReadFile(dir+"/junit.xml")), &junit); err != nil || len(junit.Failure) != 2 || !strings.Contains(junit.Failure[0], first.Replay) {
		t.Errorf("JUnit: %v, %q", err, junit.Failure)
	}
	if page := pagetest.Read[timeline.Doc](t, first.Artifacts["timeline"]); page.Run.Replay != first.Replay || len(page.Effects) == 0 || len(page.Story.Steps) < 4 {
		t.Errorf("the timeline has %+v, %d effects and the story %+v", page.Run, len(page.Effects), page.Story)
	}
	story := pagetest.Read[overview.Doc](t, first.Artifacts["situations"]).Stories[0]
	if inner := pagetest.Unpack[timeline.Doc](t, story.Timeline); story.Headline != first.Headline || len(story.Rows) != 1 || len(story.Steps) != len(inner.Story.Steps) {
		t.Errorf("the page has the story %q of %q, with %v", story.Headline, story.Rows, story.Steps)
	}
	trytest.Expect(t, 0, trytest.ReadText(t, first.Artifacts["output"]), 0, `\ds app-\d \* is killed`)

	m := regexp.MustCompile(`--seed (\d+) --faults '(.*)' --recorded (\S+)`).FindStringSubmatch(first.Replay)
	replay := []string{"--seed", m[1], "--faults", m[2], "--recorded", m[3]}
	if again := run(append(replay, "--verify"), identical); again.Hash != first.Hash || again.Failure != first.Failure {
		t.Errorf("%s\nand then\n%s", first.Text, again.Text)
	}
	record := readRecord(m[3])
	record["hash"], record.object("files")[trials.App(t)], record.object("host")["Linux"] = "0x1", "other", "2.6"
	trytest.Must(0, os.WriteFile(m[3], trytest.Must(json.Marshal(record)), 0o666))
	run(replay, `remarks: [{code: replay-differs, text: '~ 0x1$'}, {code: replay-differs, text: '~^Linux .*2\.6'},
		{code: replay-differs, text: '~`+regexp.QuoteMeta(trials.App(t))+`'}]`)
}

func TestTryChecksPromises(t *testing.T) {
	const out, repeat = "--out,invoices,", "--faults,2s kill app-1 before commit for 1s"
	const charges, refusal = single + ",--calls,/charge,--promise,once,--faults,", "1s refuse call-answer at endpoint with 500 for 1s"
	const chargedTwice = "verdict: fail, broken: {kind: repeated, promise: once from orders to calls /charge}"
	const stock, copies = hasty + ",--out,invoices,--response,/stock=200 true,--faults,", out + single + ",--promise,once,--faults,brief: 1s repeated-record"
	cases{
		"a correct service": service(out+"--partitions,2,--rate,3,--rounds,10,--promise,at-least-once,--promise,no-crash-loop,--promise,no-endless-rebalancing", "").gives(cli.ExitPass, passed, "roundsPassed: 10"),
		"a repetition": service(out+single+","+repeat+",--promise,once", "").gives(cli.ExitFail, duplicated, `should: '~transaction', broken: {cause: no-transaction,
			events: [{kind: produced, topic: invoices}, {kind: fault, fault: '~^kill app-1 before commit'}, {kind: consumed, again: true}]}`),
		"lines": service(single+`,--lines,charged (\S+),--promise,once,`+repeat, "print").gives(cli.ExitFail,
			"broken: {kind: repeated, promise: once from orders to lines, events: [{kind: processed, again: true}]}"),
		"TLS and localhost":                  service(out+single+","+repeat+",--verify,-e,CA={{ca}}", "tls localhost").gives(cli.ExitPass, passed),
		"a call is repeated without its key": service(charges+refusal, "call checks-status").gives(cli.ExitFail, chargedTwice),
		"a call is repeated with its key":    service(charges+refusal, "call checks-status keyed").gives(cli.ExitPass, passed, "runs: [{faults: 1}]"),
		"a moment of a call": service(charges+"1s kill app-1 after call to endpoint for 1s", "call").gives(cli.ExitFail, chargedTwice,
			"broken: {events: [{kind: fault, fault: kill app-1 after call to endpoint for 1s}]}"),
		"a response of the user": service(stock+"none", "asks-stock").gives(cli.ExitPass),
		"a fault replaces it": service(stock+"brief: 1s refuse call at endpoint with 503 for 1s", "asks-stock").gives(cli.ExitFail, lostInTime,
			`replay: "~ --response '/stock=200 true'"`),
		"transactions need not deduplicate their input": service(copies, "transactional").gives(cli.ExitPass, passed),
		"other services must":                           service(copies, "").gives(cli.ExitFail, "broken: {kind: repeated}"),
		"a transaction that doubles a copy":             service(copies, "transactional doubles-copies").gives(cli.ExitFail, "broken: {kind: repeated}"),
	}.run(t)
}

const (
	apiFile = `
services:
  api: {command: SERVICE api MODE, port: 8080}
load:
  - {request: POST /orders, body: {order: "{{id}}", n: {{n}}}}
faults:
  - 2s kill api-1 before send for 1s
promises:
  - at-least-once: {topic: orders}`
	rowsFile = `
services:
  setup: {command: SERVICE rows, restart: "no"}
  db:
    command: SERVICE file MODE
    replicas: 1
    volumes: [data]
    depends_on: [setup]
load: {topic: orders}
faults: 2s power db-1 after commit for 1s / 2s power db-1 after commit for 1s
promises:
  AtLeastOnce: {rows: SERVICE rows, on: db}`
)

func TestTryReadsAFile(t *testing.T) {
	const windowsFile = "\ufeffservices:\r\n  app:\r\n    command: SERVICE registry\r\nschema_registry: {orders-value: order.avsc}\r\nfaults: none\r\n" +
		"load: [{topic: orders, file: orders.jsonl}]\r\npromises: [once: {topic: invoices, by: header trace}]\r\n"
	files := map[string]string{"order.avsc": `{"type":"string"}`, "orders.jsonl": `{"key":"k","value":{"n":{{n}}},"headers":{"trace":"t{{n}}"}}` + "\r\n\r\n"}
	in := func(mode, text string) call { return file(strings.ReplaceAll(text, "MODE", mode)) }
	login := func(word, env string) string {
		return "services: {app: {command: SERVICE " + word + ", replicas: 1, environment: {KAFKA_PASSWORD: tiger" + env + "}}}" + trials.OrdersToInvoices
	}
	cases{
		"an early response": in("early", apiFile).gives(cli.ExitFail, lostPost, `broken: {replica: api-1, cause: early-release, facts: [{code: no-output}],
			events: [{kind: request, machine: client, peer: api-1, status: 200, wrong: true}, {kind: fault, fault: '~^kill api-1'}]}`),
		"a late response":      in("", apiFile).gives(cli.ExitPass, passed, "promises: [at-least-once from requests to orders]"),
		"a sync":               in("sync", rowsFile).gives(cli.ExitPass, passed),
		"lines and a registry": fileWith(windowsFile, files).gives(cli.ExitPass, passed),
		"a denied login":       file(login("scram", ""), "--faults", "brief: 1s deny login to app-1 for 5s; 1.1s reset app-1 | rest").gives(cli.ExitPass, passed),
		"a listed user":        file(login("scram", ", SUFFIX: x")+"kafka: {users: {alice: tigerx}}", "--faults", "none").gives(cli.ExitPass, passed),
		"a wrong password": file(login("plain", "")+"kafka: {users: {alice: lion}}", "--faults", "none", "--within", "5s").gives(cli.ExitFail,
			`remarks: [{code: login-failed, text: '~^app-1 .*password.*PLAIN.*"alice"'}]`),
	}.run(t)
}

// A power failure loses a random part of a file. The run proves the cause only if that part has a row that a query has seen.
func TestTryFindsAMissingSync(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for seed := 1; seed <= 8; seed++ {
		code, output := trials.File(t, strings.ReplaceAll(rowsFile, "MODE", ""), nil, prompt, "--partitions=1", "--seed", strconv.Itoa(seed))
		trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost, promise: at-least-once from orders to rows, events: [{kind: fault, fault: '~^power db-1'}]}")
		if trials.Read(t, output).Broken.Code == "store-lost-side-effect" {
			trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {replica: db-1, cause: not-durable, events: [{kind: vanished}]}")
			return
		}
		trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {doubts: [{code: lost-in-power-failure}]}")
	}
	t.Error("no seed has lost a row that was seen")
}

// In real time one kill does not always lose a record, so there are three.
func TestTryRunsInRealTime(t *testing.T) {
	t.Parallel()
	code, output := trials.File(t, `
services:
  api: {command: SERVICE api, port: 18431, replicas: 1}
  app: {command: SERVICE commit-first}
topics: [orders]
load: {request: POST /orders, service: api}
faults: 1s kill app-1 after commit for 0.2s; 3s kill app-2 after commit for 0.2s / 3s kill app-1 after commit for 0.2s
promises:
  - within: {time: 8s, topic: invoices}
`, nil, "--real-time")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "realTime: true, hash: null, assumptions: ['~reproducible']", `broken: {kind: lost, promise: within 8s from requests to invoices,
		events: [{kind: request, machine: client, peer: api-1}, {kind: produced, machine: api-1, topic: orders}, {kind: committed, machine: '~^app-\d'},
			{kind: fault, fault: '~^kill app-\d'}]}`)
}
