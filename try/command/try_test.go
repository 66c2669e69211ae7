package command

import (
	"context"
	"encoding/json"
	"encoding/xml"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/pagetest"
	"trial/internal/testkit/tier"
	"trial/sim/report/overview"
	"trial/sim/report/timeline"
	"trial/try/internal/report"
	"trial/try/internal/runner"
	"trial/try/internal/spec"
)

func needVirtualTime(t *testing.T) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		t.Skip("virtual time needs Linux on amd64 or arm64")
	}
}

func testBinary() string { return fatal(os.Executable()) }

// tryService runs simrun try with flags, which are separated by commas, and a test service.
func tryService(t *testing.T, flags, service string) (code int, output string) {
	args := slices.Concat([]string{"try", "-v", "--in", "orders", "--artifacts", ""}, strings.Split(flags, ","), []string{"--", testBinary(), serviceFlag}, strings.Fields(service))
	code, stdout, stderr := simrun(t, args...)
	return code, stdout + stderr
}

// tryFile runs simrun try with a file in which SERVICE stands for the command of the test service.
func tryFile(t *testing.T, text string, files map[string]string, flags ...string) (code int, output string) {
	dir := t.TempDir()
	name := filepath.Join(dir, "trial.yaml")
	fatal(0, os.WriteFile(name, []byte(strings.ReplaceAll(text, "SERVICE", testBinary()+" "+serviceFlag)), 0o666))
	for file, content := range files {
		fatal(0, os.WriteFile(filepath.Join(dir, file), []byte(content), 0o666))
	}
	code, stdout, stderr := simrun(t, append([]string{"try", "-v", "--artifacts", "", name}, flags...)...)
	return code, stdout + stderr
}

func expect(t *testing.T, code int, output string, wantCode int, patterns ...string) {
	t.Helper()
	if code != wantCode || !regexp.MustCompile("(?s)"+strings.Join(patterns, ".*")).MatchString(output) {
		t.Errorf("exit code %d, want %d and %q:\n%s", code, wantCode, patterns, output)
	}
}

func TestTryFindsShrinksAndReplaysALoss(t *testing.T) {
	tier.Need(t, tier.Long, "it searches, shrinks and replays with processes")
	needVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	common := []string{"try", "--in", "orders", "--out", "invoices", "--artifacts", dir + "/files", "--json"}
	run := func(flags ...string) (r report.Report) {
		code, stdout, stderr := simrun(t, slices.Concat(common, flags, []string{"--", testBinary(), serviceFlag, "commit-first"})...)
		if err := json.Unmarshal([]byte(stdout), &r); err != nil || code != cli.ExitFail || r.Verdict != report.Fail {
			t.Fatalf("exit code %d, %v:\n%s%s", code, err, stdout, stderr)
		}
		return r
	}
	first := run("--junit", dir+"/junit.xml")
	expect(t, 0, first.Text(), 0, "not in invoices", `load sent orders-\d@\d+`, "received it as a member of group g", "committed offset", "fault: kill app-", "1 fault:", "found by: app: kill after commit")
	var junit struct {
		Failure []string `xml:"testsuite>testcase>failure"` // of the promise and of the family
	}
	if err := xml.Unmarshal(fatal(os.ReadFile(dir+"/junit.xml")), &junit); err != nil || len(junit.Failure) != 2 || !strings.Contains(junit.Failure[0], first.Replay) {
		t.Errorf("JUnit: %v, %q", err, junit.Failure)
	}
	if page := timelineData(t, first.Artifacts["timeline"]); page.Run.Replay != first.Replay || len(page.Effects) == 0 || len(page.Story.Steps) < 4 {
		t.Errorf("the timeline has %+v, %d effects and the story %+v", page.Run, len(page.Effects), page.Story)
	}
	story := pagetest.Read[overview.Doc](t, first.Artifacts["situations"]).Stories[0]
	if inner := pagetest.Unpack[timeline.Doc](t, story.Timeline); story.Headline != first.Headline || len(story.Rows) != 1 || len(story.Steps) != len(inner.Story.Steps) {
		t.Errorf("the page has the story %q of %q, with %v", story.Headline, story.Rows, story.Steps)
	}
	expect(t, 0, string(fatal(os.ReadFile(first.Artifacts["output"]))), 0, `\ds app-\d \* is killed`)

	m := regexp.MustCompile(`--seed (\d+) --faults '(.*)' --recorded (\S+)`).FindStringSubmatch(first.Replay)
	replay := []string{"--seed", m[1], "--faults", m[2], "--recorded", m[3]}
	if again := run(append(replay, "--verify")...); again.Hash != first.Hash || again.Failure != first.Failure || !slices.Contains(again.Notes, "this run is the recorded one, bit for bit") {
		t.Errorf("%s\nand then\n%s", first.Text(), again.Text())
	}
	var record report.Record
	fatal(0, json.Unmarshal(fatal(os.ReadFile(m[3])), &record))
	record.Hash, record.Files[testBinary()], record.Host["Linux"] = "0x1", "other", "2.6"
	fatal(0, os.WriteFile(m[3], fatal(json.Marshal(record)), 0o666))
	elsewhere := run(replay...)
	expect(t, 0, elsewhere.Text(), 0, "same faults as the recorded one", "Linux was 2.6", "these files differ: "+regexp.QuoteMeta(testBinary()))
}

func TestTryKeepsAFailureIfShrinkingIsInterrupted(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	flags := spec.Flags{In: []string{"orders"}, Out: "invoices", Replicas: 2, Partitions: 4}
	trial := fatal(spec.OfCommand([]string{testBinary(), serviceFlag, "commit-first"}))
	fatal(0, flags.Apply(trial))
	fatal(0, trial.Complete())
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	o := runner.Options{FirstSeed: 1, ShrinkRuns: 5}
	o.Progress = func(_ int, note string) {
		if strings.Contains(note, "shrinking") {
			interrupt()
		}
	}
	fatal(runner.Prepare(trial, &o))
	r, err := runner.Run(ctx, trial, o)
	if err != nil {
		t.Fatal(err)
	}
	expect(t, 0, r.Text(), 0, "not in invoices", "shrinking was interrupted")
	expect(t, 0, r.Replay, 0, "kill app-")
}

func TestTryChecksPromises(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs many programs")
	const out, none, repeat = "--out,invoices,", "--faults,none", "--faults,2s kill app-1 before commit for 1s"
	for name, c := range map[string]struct {
		flags, service string
		code           int
		want           []string
	}{
		"a correct service":    {out + "--rounds,10,--promise,at-least-once,--promise,no-crash-loop,--promise,no-endless-rebalancing", "", cli.ExitPass, []string{"10 rounds", "PASS"}},
		"a kind of faults":     {out + "--faults,deployments,--rounds,2", "", cli.ExitPass, []string{"PASS", "not tried: crashes, network, brokers"}},
		"a repetition":         {out + repeat + ",--promise,once", "", cli.ExitFail, []string{"in invoices more than once", "one transaction", "sent invoices-", "kill app-1 before commit", "received it again"}},
		"at most once":         {out + "--faults,2s kill app-1 after commit for 1s,--promise,at-most-once", "commit-first", cli.ExitPass, []string{"PASS"}},
		"a wrong order":        {out + "--faults,2s pause app-1 for 3s,--promise,in-order-by-key", "reversed", cli.ExitFail, []string{`key "key-\d" are not in the order of the log`}},
		"a right order":        {out + repeat + ",--promise,in-order-by-key", "", cli.ExitPass, []string{"PASS"}},
		"too slow":             {out + "--faults,calm,--within,10s", "slow", cli.ExitFail, []string{"not in invoices 10s after the faults"}},
		"nobody reads it":      {out + "--faults,8s kill app-1 for 0.1s,--within,1s", "", cli.ExitFail, []string{"was the last member that got orders-", "no consumer received it", "began a rebalance, which has not ended"}},
		"a crash of its own":   {out + "--faults,calm", "commit-first poison", cli.ExitFail, []string{"not in invoices", "from the output", "cannot parse the order"}},
		"slow":                 {out + "--faults,calm", "slow", cli.ExitPass, []string{"PASS"}},
		"dead letters":         {out + none + ",--dead-letter,dead", "dead-letter", cli.ExitPass, []string{"PASS"}},
		"a retry topic":        {out + none + ",--topic,retries", "retry", cli.ExitFail, []string{`key "rec-7"`, `sent retries-\d@\d`, `does not read retries-\d@\d again`, "without any fault"}},
		"a changelog":          {out + none + ",--topic,store-changelog", "retry changelog", cli.ExitFail, []string{`does not read orders-\d@\d again`}},
		"an id in a field":     {out + none + ",--by,field id,--as,field invoice.of", "rekey", cli.ExitPass, []string{"PASS"}},
		"an id anywhere":       {out + none, "rekey", cli.ExitPass, []string{"PASS"}},
		"no id matches":        {out + none + ",--as,key", "rekey", cli.ExitFail, []string{"no effect has the id of a record", `an effect: "x"`}},
		"lines":                {`--lines,charged (\S+),--promise,once,` + repeat, "print", cli.ExitFail, []string{"more than one effect", "second effect in lines"}},
		"calls":                {"--calls,/charge,--promise,once," + repeat, "call", cli.ExitFail, []string{`app-1 processed it: first effect in calls /charge`}},
		"calls with a key":     {"--calls,/charge,--promise,once," + repeat, "call keyed", cli.ExitPass, []string{"PASS"}},
		"TLS and localhost":    {out + repeat + ",--verify,-e,CA={{ca}}", "tls localhost", cli.ExitPass, []string{"PASS"}},
		"a crash loop":         {out + "--faults,calm", "poison", cli.ExitFail, []string{"no-crash-loop: app-. has crashed 6 times", "cannot parse the order"}},
		"fencing":              {out + none + ",--promise,no-endless-rebalancing", "one-id", cli.ExitFail, []string{`fenced each other with group.instance.id "the-same" of group g`}},
		"fails at every start": {out + "--rounds,5", "fails", cli.ExitFail, []string{"does not work even without faults: app-1 has ended at each of its 4 starts", `\d no database`}},
		"does nothing":         {out + "--rounds,5", "idle", cli.ExitFail, []string{"does not work even without faults", "No program has connected to a broker"}},
		"stands still":         {out + "--patience,200ms", "count", cli.ExitStuck, []string{"STUCK: app-.: thread 100", "has computed for 200ms", "--real-time"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := tryService(t, c.flags, c.service)
			expect(t, code, output, c.code, c.want...)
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
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs many programs")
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
			code, output := tryFile(t, strings.ReplaceAll(c.file, "MODE", c.mode), files)
			expect(t, code, output, c.code, c.want...)
		})
	}
}

// A power failure loses a random part of a file. The run proves the cause only if that part has a row that a query has seen.
func TestTryFindsAMissingSync(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs many programs")
	t.Parallel()
	for seed := 1; seed <= 8; seed++ {
		code, output := tryFile(t, strings.ReplaceAll(rowsFile, "MODE", ""), nil, "--seed", strconv.Itoa(seed))
		expect(t, code, output, cli.ExitFail, `at-least-once \(rows\)`, "no effect", "fault: power db-1")
		if strings.Contains(output, "and later it was gone") {
			expect(t, code, output, cli.ExitFail, "right: db-1 should have kept")
			return
		}
		expect(t, code, output, cli.ExitFail, "not known: whether db-1 had the effect")
	}
	t.Error("no seed has lost a row that was seen")
}

// In real time one kill does not always lose a record, so there are three.
func TestTryRunsInRealTime(t *testing.T) {
	tier.Need(t, tier.Long, "it takes half a minute")
	t.Parallel()
	code, output := tryFile(t, `
services:
  api: {command: SERVICE api, port: 18431, replicas: 1}
  app: {command: SERVICE commit-first}
topics: [orders]
load: {request: POST /orders, service: api}
faults: 1s kill app-1 after commit for 0.2s; 3s kill app-2 after commit for 0.2s / 3s kill app-1 after commit for 0.2s
promises:
  - within: {time: 8s, topic: invoices}
`, nil, "--real-time")
	expect(t, code, output, cli.ExitFail, "in real time", "does not repeat exactly", "not in invoices 8s after the faults",
		`client sent request \d+ to api-1`, `api-1 sent orders-`, `app-\d committed offset`, `fault: kill app-\d`)
}

func TestTryRefusesWrongInput(t *testing.T) {
	const head = "services:\n  app:\n    command: SERVICE\n"
	const tail = "load: {topic: orders}\npromises: [once: {topic: invoices}]\n"
	for file, want := range map[string]string{
		"":                                                      "is empty",
		"services:\n\tapp: {}":                                  "trial.yaml:2: .*YAML requires spaces",
		head + "    replica: 3\n" + tail:                        `trial.yaml:4: a service has no field replica; did you mean replicas\?`,
		head + "    replicas: many\n" + tail:                    `trial.yaml:4: "many" is no number from 1 to 32`,
		head + "    depends_on: [db]\n" + tail:                  `trial.yaml:4: there is no service "db"; the services are app`,
		head + "    depends_on: [app]\n" + tail:                 "depend on each other: app > app",
		head + "    volumes: [state.db]\n" + tail:               "must be a directory",
		head + "    environment: {A: {{broker}}}\n" + tail:      `no placeholder \{\{broker\}\} here; there are \{\{brokers\}\}`,
		head + "    command: x\n" + tail:                        "trial.yaml:4: command stands twice",
		head + "load: {topic: orders}\npromises: [twice]":       `trial.yaml:5: there is no promise "twice"; write at-least-once`,
		head + "load: {topic: orders}\npromises: [once]":        "trial.yaml:5: once needs exactly one kind of effects",
		head + strings.Replace(tail, "orders", "a b", 1):        "trial.yaml:4: .*a b",
		head + strings.Replace(tail, "}", ", file: bad}", 1):    "bad:2: the line is no JSON",
		head + tail + "faults: crash":                           `trial.yaml:6: there is no kind of faults "crash"`,
		head + tail + "faults: 1s kill ap-1 for 1s":             "trial.yaml:6: .*ap-1",
		head + tail + "kafka: {release: 4.5}":                   "must be 4.3 or 4.4",
		head + tail + "kafka: {config: {num.partitions: many}}": "num.partitions",
		"x-a: &a {<<: *a}\nservices: *a":                        "trial.yaml:1",
		"services: {app: {command: no-such-program}}\n" + tail:  `trial.yaml:1: there is no program "no-such-program" in PATH`,
	} {
		code, output := tryFile(t, file, map[string]string{"bad": "{}\n{oops\n"})
		expect(t, code, unbroken(output), cli.ExitUsage, want)
	}
	for args, want := range map[string]string{
		"--in orders --out invoices java":              "write -- before the command",
		"--in orders --out invoices":                   "--in needs a command after --",
		"--in orders --out orders -- sh":               "checks nothing",
		"--in orders --out invoices --by id -- sh":     "write key, value, header NAME or field PATH",
		"--in orders --out invoices --rounds -1 -- sh": "--rounds must be from 1",
	} {
		code, _, stderr := simrun(t, append([]string{"try"}, strings.Fields(args)...)...)
		expect(t, code, unbroken(stderr), cli.ExitUsage, want)
	}
}

// timelineData returns the data of a page.
func timelineData(t *testing.T, file string) timeline.Doc {
	return pagetest.Read[timeline.Doc](t, file)
}
