package try

import (
	"fmt"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestAPassClaimsOnlyWhatWasChecked(t *testing.T) {
	const calm, load = "--faults=calm", "\nload: {topic: orders}\ntopics: [invoices]\n"
	const poisoned = "services: {app: {command: SERVICE poison, replicas: 1}}" + load
	const stores = "services: {cassandra: {command: sleep 1000000}, cache: {command: sleep 1000000}, app: {command: SERVICE, replicas: 1, depends_on: [cassandra, cache]}}"
	const overdue = single + ",--rate,4,--faults,1s stop app-1 for 1s,--out,invoices,--promise,once"
	cases{
		"a crash loop in both runs": file(poisoned, calm, "--partitions=1").gives(cli.ExitFail, crashLoop, "remarks: [{code: crash-loop-check, text: '~no-crash-loop: false'}]"),
		"stores without a reader":   file(stores+load, calm).gives(cli.ExitPass, "remarks: [{level: gap, code: database-unread, subject: '~cassandra$'}], leftOut: ['~ cache ']"),
		"a kill after the grace period is a crash": service(overdue+",--unless,crashes", "deaf").gives(cli.ExitPass,
			"promises: ['~^once '], remarks: [{code: grace-period-exceeded, text: '~^app .*30s.*SIGTERM'}]"),
		"its report has the kill": service(overdue, "deaf").gives(cli.ExitFail, duplicated,
			"broken: {events: [{kind: fault, fault: '~^kill app-1.* 30s'}]}, faults: ['~stop app-1']", "faults: '<2'"),
		"a short budget": service("--out=invoices,--budget=1ms", "").gives(cli.ExitStuck, "verdict: stuck"),
	}.run(t)
}

func TestAFailureSaysWhatTheProcessDid(t *testing.T) {
	const out = "--out,invoices,"
	refusedCall := call(func(t *testing.T) (int, string) {
		return trials.JSON(t, "try", "--in", "orders", "--out", "invoices", "--artifacts", "", "--", "ipcmk", "--queue")
	})
	cases{
		"it fails at every start": service(out+single+",--rounds,5", "fails").gives(cli.ExitFail,
			`verdict: broken, broken: {code: exits-at-each-start, headline: '~^app-1 .*4 starts'}, output: ['~\d no database']`),
		"it stands still": service(out+"--patience,200ms", "count").gives(cli.ExitStuck, "verdict: stuck, failure: '~(?s)^app-.: thread 100 .* 200ms .*--real-time'"),
		"Trial refuses its call": refusedCall.gives(cli.ExitStuck,
			"verdict: stuck, broken: null, refusedCalls: ['~^app-1: .*msgget'], failure: '~msgget.*\\n.*app-1 .*4 starts'"),
		"a survivor hides its dead consumer": service(out+"--faults,1s pause app-1 before commit for 10s", "gives-up").gives(cli.ExitFail,
			"broken: {kind: stopped, promise: replicas-work, replica: app-1, code: did-not-rejoin}, should: '~^rejoin'"),
		"it seeks back": service(out+single+",--no-shortcuts,--rate,5,--faults,calm", "habit seeks-back").gives(cli.ExitFail,
			"broken: {kind: looping, code: redelivered-after-seek, record: {key: rec-53}, events: [{kind: output, line: ~no such account}]}"),
		// The network partition hides app-1's HTTP calls, so only a rerun without the kill shows that it still retried after its commit.
		"it commits before a retry": service(prompt+","+single+",--calls,/charge,--faults,brief: 1s cut app-1 | endpoint for 9s; 7s kill app-1 for 1s", "commit-first call").gives(cli.ExitFail,
			"broken: {code: commit-before-work, events: [{kind: consumed, proves: true}, {kind: committed, proves: true}, {kind: fault}]}"),
	}.run(t)
}

func TestTryChecksWhatIsStored(t *testing.T) {
	const first, second = `len(items("invoices")) == len(inputs)`, `len(items("invoices")) <= len(inputs)`
	const rows = "at-least-once: {rows: SERVICE rows, on: app, by: "
	files := map[string]string{"users.jsonl": `{"key":"last","value":{"n":12}}` + "\n"}
	for n := range 12 {
		files["users.jsonl"] = fmt.Sprintf(`{"key":"user-%[1]d","value":{"n":%[1]d}}`+"\n"+`{"key":"user-%[1]d","value":null}`+"\n", n) + files["users.jsonl"]
	}
	accepted := map[string]string{"trial-mistakes.yaml": "- {accepted: later, kind: wrong-result, promise: 'always " + first + "'}"}
	cases{
		"a wrong sum without a model": file(trytest.ResultFile("sums", trials.FewKeys, ""), "--faults", trials.Repeating, "--partitions=1", "--rate=5", "--verify").gives(cli.ExitFail,
			`broken: {kind: wrong-result, promise: same-result, code: null, facts: [{code: redelivered-uncommitted}],
			headline: '~topic invoices.*key-\d', expected: '~^value \d+$', actual: '~^value \d+$',
			events: [{kind: consumed}, {kind: fault, fault: '~^kill app-1 before commit'}, {kind: consumed, again: true}]}`,
			`remarks: [{code: may-ignore, text: '~ignore: \["invoices.value"\]'}]`),
		"an accepted statement hides no later one": fileWith(trytest.ResultFile("", "load: {topic: orders}", "always: "+first+", always: "+second), accepted,
			"--faults", trials.Repeating, "--partitions=1").gives(cli.ExitFail, "broken: {kind: wrong-result, expected: '"+second+"'}"),
		"rows that tombstones delete": fileWith(trytest.ResultFile("table", "load: {topic: orders, file: users.jsonl}", rows+"key}"), files,
			"--faults=none", "--within=20s").gives(cli.ExitPass, passed),
		"an injected tombstone": file(trytest.ResultFile("table", "load: {topic: orders, keys: 3}", rows+"field id}"),
			"--faults=brief: 1s tombstone", "--within=20s").gives(cli.ExitPass, passed),
	}.run(t)
}
