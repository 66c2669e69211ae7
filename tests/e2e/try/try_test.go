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
	"trial/internal/testkit/pagetest"
	"trial/internal/testkit/testapp"
	"trial/internal/testkit/trytest"
	"trial/sim/report/overview"
	"trial/sim/report/timeline"
	"trial/tests/internal/trials"
)

func TestTryFindsShrinksAndReplaysALoss(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	common := []string{"try", "--in", "orders", "--out", "invoices", "--artifacts", dir + "/files", "--json"}
	run := func(flags ...string) (r trials.Report) {
		code, stdout, stderr := trials.Simrun(t, slices.Concat(common, flags, []string{"--", trials.App(t), testapp.Service, "commit-first"})...)
		if err := json.Unmarshal([]byte(stdout), &r); err != nil || code != cli.ExitFail || r.Verdict != "fail" {
			t.Fatalf("exit code %d, %v:\n%s%s", code, err, stdout, stderr)
		}
		return r
	}
	first := run("--junit", dir+"/junit.xml")
	trytest.Expect(t, 0, first.Text, 0, "not in invoices", `load sent orders-\d@\d+`, "received it as a member of group g", "committed offset", "fault: kill app-", "1 fault:", "found by: app: kill after commit")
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
	if again := run(append(replay, "--verify")...); again.Hash != first.Hash || again.Failure != first.Failure || !slices.Contains(again.Notes, "this run is the recorded one, bit for bit") {
		t.Errorf("%s\nand then\n%s", first.Text, again.Text)
	}
	record := readRecord(m[3])
	record["hash"], record.object("files")[trials.App(t)], record.object("host")["Linux"] = "0x1", "other", "2.6"
	trytest.Must(0, os.WriteFile(m[3], trytest.Must(json.Marshal(record)), 0o666))
	elsewhere := run(replay...)
	trytest.Expect(t, 0, elsewhere.Text, 0, "same faults as the recorded one", "Linux was 2.6", "these files differ: "+regexp.QuoteMeta(trials.App(t)))
}

func TestTryChecksPromises(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const out, none, repeat = "--out,invoices,", "--faults,none", "--faults,2s kill app-1 before commit for 1s"
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"a correct service":    {out + "--rounds,10,--promise,at-least-once,--promise,no-crash-loop,--promise,no-endless-rebalancing", "", cli.ExitPass, []string{"10 rounds", "PASS"}},
		"a repetition":         {out + repeat + ",--promise,once", "", cli.ExitFail, []string{"in invoices more than once", "one transaction", "sent invoices-", "kill app-1 before commit", "received it again"}},
		"at most once":         {out + "--faults,2s kill app-1 after commit for 1s,--promise,at-most-once", "commit-first", cli.ExitPass, []string{"PASS"}},
		"a wrong order":        {out + "--faults,2s pause app-1 for 3s,--promise,in-order-by-key", "reversed", cli.ExitFail, []string{`key "key-\d" are not in the order of the log`}},
		"a right order":        {out + repeat + ",--promise,in-order-by-key", "", cli.ExitPass, []string{"PASS"}},
		"too slow":             {out + "--faults,calm,--within,10s", "slow", cli.ExitFail, []string{"not in invoices 10s after the faults"}},
		"slow":                 {out + "--faults,calm", "slow", cli.ExitPass, []string{"PASS"}},
		"dead letters":         {out + none + ",--dead-letter,dead", "dead-letter", cli.ExitPass, []string{"PASS"}},
		"lines":                {`--lines,charged (\S+),--promise,once,` + repeat, "print", cli.ExitFail, []string{"more than one effect", "second effect in lines"}},
		"TLS and localhost":    {out + repeat + ",--verify,-e,CA={{ca}}", "tls localhost", cli.ExitPass, []string{"PASS"}},
		"a crash loop":         {out + "--faults,calm", "poison", cli.ExitFail, []string{"no-crash-loop: app-. has crashed 6 times", "cannot parse the order"}},
		"fails at every start": {out + "--rounds,5", "fails", cli.ExitFail, []string{"does not work even without faults: app-1 has ended at each of its 4 starts", `\d no database`}},
		"stands still":         {out + "--patience,200ms", "count", cli.ExitStuck, []string{"STUCK: app-.: thread 100", "has computed for 200ms", "--real-time"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, c.flags, c.service)
			trytest.Expect(t, code, output, c.code, c.want...)
		})
	}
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
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for name, c := range map[string]struct {
		file, mode string
		code       int
		want       []string
	}{
		"an early response": {apiFile, "early", cli.ExitFail, []string{"right: api-1 should have answered only", `client sent request \d+ to api-1, which answered with status 200`, "fault: kill api-1", "no machine sent a record with its id to orders"}},
		"a late response":   {apiFile, "", cli.ExitPass, []string{"PASS: at-least-once from requests to orders"}},
		"a sync":            {rowsFile, "sync", cli.ExitPass, []string{"PASS"}},
		"lines and a registry": {"\ufeffservices:\r\n  app:\r\n    command: SERVICE registry\r\nschema_registry: {orders-value: order.avsc}\r\nfaults: none\r\n" +
			"load: [{topic: orders, file: orders.jsonl}]\r\npromises: [once: {topic: invoices, by: header trace}]\r\n", "", cli.ExitPass, []string{"PASS"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := map[string]string{"order.avsc": `{"type":"string"}`, "orders.jsonl": `{"key":"k","value":{"n":{{n}}},"headers":{"trace":"t{{n}}"}}` + "\r\n\r\n"}
			code, output := trials.File(t, strings.ReplaceAll(c.file, "MODE", c.mode), files)
			trytest.Expect(t, code, output, c.code, c.want...)
		})
	}
}

// A power failure loses a random part of a file. The run proves the cause only if that part has a row that a query has seen.
func TestTryFindsAMissingSync(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for seed := 1; seed <= 8; seed++ {
		code, output := trials.File(t, strings.ReplaceAll(rowsFile, "MODE", ""), nil, "--seed", strconv.Itoa(seed))
		trytest.Expect(t, code, output, cli.ExitFail, `at-least-once \(rows\)`, "no effect", "fault: power db-1")
		if strings.Contains(output, "and later it was gone") {
			trytest.Expect(t, code, output, cli.ExitFail, "right: db-1 should have kept")
			return
		}
		trytest.Expect(t, code, output, cli.ExitFail, "not known: whether db-1 had the effect")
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
	trytest.Expect(t, code, output, cli.ExitFail, "in real time", "does not repeat exactly", "not in invoices 8s after the faults",
		`client sent request \d+ to api-1`, `api-1 sent orders-`, `app-\d committed offset`, `fault: kill app-\d`)
}

// soon is for a loss without faults. Without a deadline, a trial would wait for many minutes, as for a slow sink.
const soon = ",--within,20s"
