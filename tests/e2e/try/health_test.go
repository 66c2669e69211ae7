package try

import (
	"fmt"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTheFaultFreeRunMustBeHealthy(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const failed, passed = "faults: [], remarks: [{code: health-check}], ", "verdict: pass, remarks: {not: [{level: warning}]}"
	for name, c := range map[string]struct {
		flags, words string
		code         int
		want         string
	}{
		"crashes with progress":           {"none", "crashes-often", cli.ExitFail, failed + "broken: {kind: crashing}"},
		"crashes after the first records": {"calm", "crashes-later", cli.ExitFail, "remarks: [{code: health-check}], broken: {kind: crashing}"},
		"allowed crashes":                 {"none,--promise,no-crash-loop=false", "crashes-often", cli.ExitPass, "verdict: pass"},
		"clean exits":                     {"none", "exits-often", cli.ExitPass, passed},
		"rebalances after an exit":        {"none", "exits-once rejoins-often", cli.ExitFail, failed + "broken: {kind: rebalancing}"},
		"rejected commits after an exit":  {"none", "exits-once stale-commits", cli.ExitFail, failed + "broken: {code: commits-rejected}"},
		"hand-written faults":             {"1s kill n2 for 1s", "rejoins-often", cli.ExitFail, failed + "broken: {kind: rebalancing}"},
		"one exit before them":            {"brief: 1s kill n2 for 1s", "exits-once", cli.ExitPass, "verdict: pass"},
		"fencing":                         {"none", "transactional one-id", cli.ExitFail, failed + "broken: {kind: rebalancing, code: shared-id}"},
		"a rejected version at the start": {"none", "old-request gives-up", cli.ExitFail,
			"verdict: broken, headline: ~OffsetCommit v1, remarks: [{code: client-too-old}]"},
		"a rejected version": {"none,--strict", "old-request", cli.ExitFail,
			"remarks: [{level: gap, code: client-too-old, subject: old requests of app, text: ~OffsetCommit v1}]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, "--out,invoices,--faults,"+c.flags, c.words)
			trytest.ExpectJSON(t, code, output, c.code, c.want)
		})
	}
}

func TestAFieldThatNoRecordHadIsAGap(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const promises = `at-least-once: {topic: invoices, where: 'value.amount > 0 or value.prority == "high"'},
  always: {in: invoices, that: 'value.itme != "nut" and value.error == nil'},
  always: 'all(items("invoices"), .value.colour != "red")',
  at-most-once: {ends: [{topic: invoices, where: 'value.stauts != "void"'}]}`
	code, output := trials.File(t, trytest.ResultFile("", "load: {topic: orders}", promises), nil, "--strict", "--faults", "calm")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "shortfalls: '<5'", "remarks: [{code: unknown-field, subject: field value.prority of orders}]",
		"remarks: [{code: unknown-field, subject: field value.itme of invoices}]", "remarks: [{code: unknown-field, subject: field value.colour of invoices}]",
		"remarks: [{code: unknown-field, subject: field value.stauts of invoices}]")
}

func TestTransactionsNeedNotDeduplicateTheirInput(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const flags = "--out,invoices,--promise,once,--shrink-runs,0,--faults,brief: 1s repeated-record"
	code, output := trials.Service(t, flags, "transactional")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "verdict: pass")
	code, output = trials.Service(t, flags, "")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: repeated}")
	code, output = trials.Service(t, flags, "transactional doubles-copies")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: repeated}")
}

// The slow service needs longer than its deadline for a burst, and loses nothing.
func TestADeadlineRemovesNoScenario(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const flags = "--out,invoices,--within,30s,--shrink-runs,0,"
	code, output := trials.Service(t, flags+"--strict,--situations,app: a backlog after downtime", "")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "situations: [{name: ~a backlog after downtime, result: occurred}]")
	code, output = trials.Service(t, flags+"--faults,brief: 0s burst for 0.5s", "slow")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "verdict: pass")
	code, output = trials.Service(t, flags+"--faults,0s burst for 0.5s", "slow")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {promise: ~^within}")
}

func TestAFaultCanNameAnAddedInstance(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out,invoices,--faults,brief: 1s add-replica app; 5s stop app-3 for 1s", "")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "skippedFaults: [], runs: [{faults: 2}]")
	if code, output = trials.Service(t, "--out,invoices,--faults,brief: 1s add-replica app; 5s stop app-4 for 1s", ""); code != cli.ExitUsage {
		t.Errorf("exit code %d:\n%s", code, output)
	}
}

func TestTombstonesThatShareAnIDAreAGap(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const users = `{"key":"ann","value":{"id":"{{id}}"}}` + "\n" + `{"key":"ann","value":null}` + "\n"
	const file = `topics: [orders, invoices]
services:
  app: {command: SERVICE, replicas: 1}
load: {topic: orders, file: users.jsonl}
promises:
  - once:
      from: orders
      topic: invoices
`
	files := map[string]string{"users.jsonl": users}
	code, output := trials.File(t, file, files, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: tombstones-without-id, subject: tombstones of orders}]")
	code, output = trials.File(t, file+`      where: value != ""`, files, "--faults", "none") // as the gap advises
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "shortfalls: []")
}

func TestTombstonesWithoutAnIDAreAGap(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	var users string
	for _, name := range []string{"ann", "bob", "cy"} {
		users += fmt.Sprintf(`{"key":%[1]q,"value":{"name":%[1]q}}`+"\n"+`{"key":%[1]q,"value":null}`+"\n", name)
	}
	// Trial's producer sends the tombstones in orders, and the service's own client those in invoices.
	const file = `topics: [orders, invoices]
services:
  app: {command: SERVICE, replicas: 1}
load: {topic: orders, file: users.jsonl}
promises:
  - once: {from: orders, topic: invoices, by: field name, as: field name}
  - once: {from: invoices, topic: orders, by: field name, as: field name}
`
	code, output := trials.File(t, file, map[string]string{"users.jsonl": users}, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: tombstones-without-id, subject: tombstones of orders}]",
		"remarks: [{level: gap, code: tombstones-without-id, subject: tombstones of invoices}]")
}

func TestWhatTombstonesRequire(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	var users string
	for n := range 12 {
		users += fmt.Sprintf(`{"key":"user-%[1]d","value":{"n":%[1]d}}`+"\n"+`{"key":"user-%[1]d","value":null}`+"\n", n)
	}
	users += `{"key":"last","value":{"n":12}}` + "\n"
	const file, rows = "load: {topic: orders, file: users.jsonl}", "at-least-once: {rows: SERVICE rows, on: app, by: "
	for name, c := range map[string]struct {
		service, load, promise, faults string
		code                           int
		want                           string
	}{
		"forwarded":       {"", file, "at-least-once: {topic: invoices, by: key}", "none", cli.ExitPass, "remarks: [{code: tombstones-without-id}]"},
		"dropped":         {"skips-tombstones", file, "at-least-once: {topic: invoices, by: key}", "none", cli.ExitFail, "broken: {kind: lost, headline: ~tombstone}"},
		"deleted rows":    {"table", file, rows + "key}", "none", cli.ExitPass, "verdict: pass"},
		"an injected one": {"table", "load: {topic: orders, keys: 3}", rows + "field id}", "brief: 1s tombstone", cli.ExitPass, "verdict: pass"},
	} {
		t.Run(name, func(t *testing.T) {
			code, output := trials.File(t, trytest.ResultFile(c.service, c.load, c.promise), map[string]string{"users.jsonl": users}, "--faults", c.faults, "--shrink-runs", "0", "--within", "20s")
			trytest.ExpectJSON(t, code, output, c.code, c.want)
		})
	}
}

func TestADeadlockedAPIFailsWithItsStacks(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const file = "topics: [orders]\nservices:\n  api: {command: SERVICE api %s, port: 8080, replicas: 1}\nload: {service: api, request: POST /orders}\npromises: [at-least-once: {topic: orders}]\n"
	code, output := trials.File(t, fmt.Sprintf(file, "deadlocks"), nil, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: stopped, replica: api-1}, stacks: '>0'")
	twoRoutes := strings.Replace(file, "{service: api, request: POST /orders}", "[{service: api, request: POST /orders}, {service: api, request: POST /other, rate: 1}]", 1)
	code, output = trials.File(t, fmt.Sprintf(twoRoutes, "deadlocks"), nil, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: stopped, replica: api-1}")
	code, output = trials.File(t, fmt.Sprintf(file, ""), nil, "--faults", "brief: 1s pause api-1 for 100s")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "verdict: pass")
}

func TestAnAPIMustAcceptRequestsAgainAfterTheFaults(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const file = "topics: [orders]\nservices:\n  api: {command: SERVICE api %s, port: 8080}\nload: {service: api, request: POST /orders}\npromises: [at-least-once: {topic: orders}]\n"
	flags := []string{"--faults", "1s cut api-2 | rest for 5s", "--shrink-runs", "0"}
	code, output := trials.File(t, fmt.Sprintf(file, "gives-up"), nil, flags...)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: stopped, promise: replicas-work, replica: api-2}")
	code, output = trials.File(t, fmt.Sprintf(file, "gives-up blames-clients"), nil, flags...)
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: recovery-not-seen}]")
}

func TestABurstShowsALeak(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out,invoices,--shrink-runs,0,--within,20s,--situations,a burst", "leaks")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost}")
}

func TestATestThatChecksNothingHasNoVerdict(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.File(t, trytest.ResultFile("", "load: {topic: orders}", "once: {topic: invoices, where: value.n < 0}, no-crash-loop"), nil, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitStuck, "verdict: stuck, undone: [~nothing to check]")
}

func TestAMalformedRecordIsExemptButTheRestOfItsBatchIsNot(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const flags = "--out,invoices,--shrink-runs,0,--within,20s,--situations,malformed-record"
	code, output := trials.Service(t, flags, "picks single drains abandons")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost}")
	code, output = trials.Service(t, flags, "picks single requeues")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "verdict: pass")
}
