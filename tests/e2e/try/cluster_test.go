package try

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/report/timeline"
	"trial/sim/testkit/pagetest"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func store(text, bug string, flags ...string) call {
	return func(t *testing.T) (int, string) { return trials.TryStore(t, text, bug, flags...) }
}

func TestTryChecksAClusterForLinearizability(t *testing.T) {
	const usual, rename = trials.StoreWithClient, "store: store-1 loses power after a rename"
	const primary, follower = "--faults=1s kill store-1 for 1s", "--faults=1s kill store-2 for 1s"
	cases{
		"a correct cluster has no gaps": store(usual, "", "--strict", "--situations", rename).gives(cli.ExitPass,
			"shortfalls: [], map: {withoutKafka: true}", `situations: {not: [{faults: '~\bn\d|rest|client'}]}`, "situations: [{name: '"+rename+"', result: occurred}]"),
		"an instance may exit throughout a partition": store(usual, "exits-without-primary", "--faults=1s cut store-3 | store-1, store-2 for 45s").gives(cli.ExitPass,
			passed, "exits: {not: null}"),
		"a stale read ends the run during its fault": readStaleValues,
		"separate services are a cluster": store(trials.SeparateStores(3), "", "--situations=store-1: store-1 loses power after a rename").gives(cli.ExitPass,
			"map: {services: [{cluster: true, machines: [store-1, store-2-1, store-3-1]}]}"),
		"so are instances that use only UDP": store(trials.Store+`load: [{service: store, request: "PUT /{{id}}"}]`+"\npromises: [no-crash-loop]\n", "gossips",
			"--situations=store: store-1 is isolated").gives(cli.ExitPass, "map: {services: [{cluster: true}]}"),
		"a single store gets faults and must recover": store(trials.SeparateStores(1), "read-only-after-restart").gives(cli.ExitFail,
			"broken: {kind: stopped, promise: linearizable}, map: {withoutKafka: true}"),
		// depends_on must not hide the bug by syncing the store's volume.
		"a failed restart shows the file and the error": store(trials.SeparateStores(1), "unsynced-snapshot", "--faults=1s power store-1 for 1s").gives(cli.ExitFail,
			`broken: {kind: stopped, code: restart-fails, events: [{text: '~data/snapshot\.0'}, {text: '~cannot load the database'}]}`),
		"the client ends":           store(usual, "client-ends", primary).gives(cli.ExitStuck, "verdict: stuck"),
		"it prints invoke too late": store(usual, "late-invoke", primary).gives(cli.ExitUsage, "client-1", "invoke"),
		"it omits results":          store(usual, "omits-results", follower).gives(cli.ExitPass, "remarks: [{level: gap, code: result-missing}]"),
		"one process stops succeeding": store(usual, "never-rejoins", follower).gives(cli.ExitPass,
			"remarks: [{level: gap, code: client-stopped-succeeding, text: '~process 1'}]"),
		"one key does": store(usual, "loses-a-key", primary).gives(cli.ExitPass, "remarks: [{level: gap, code: client-stopped-succeeding, text: '~on k1'}]"),
		"it overwrites before it reads": store(usual, "overwrites", "--faults=1s power store-1 after ack for 1s").gives(cli.ExitPass,
			"remarks: [{level: gap, code: writes-not-read}, {level: note, code: instance-not-called, text: '~store-2 or store-3'}]"),
	}.run(t)
}

func readStaleValues(t *testing.T) {
	dir := t.TempDir()
	code, output := trials.TryStore(t, trials.StoreWithClient, "stale-reads", "--faults=1s cut store-3 | store-1, store-2 for 10m; 9m kill store-2 for 1s", "--artifacts", dir)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "faults: ['~cut']", "faults: {not: ['~kill']}",
		"broken: {kind: not-linearizable, expected: '~<b>', events: [{kind: fault}, {kind: operation, api: read}]}")
	d := pagetest.Read[timeline.Doc](t, filepath.Join(dir, "timeline.html"))
	wrong := slices.IndexFunc(d.Requests, func(q timeline.Request) bool { return q.Wrong })
	if len(d.Requests) < 2 || wrong < 0 || d.Nodes[d.Requests[wrong].From].Name != "client-1" || len(d.Nodes) != 4 || len(d.Partitions) > 0 {
		t.Errorf("the timeline has the operations %+v, the nodes %+v and %d partitions", d.Requests, d.Nodes, len(d.Partitions))
	}
}

func TestEachChecksEveryInstanceSeparately(t *testing.T) {
	const rows, isolation = trials.StoreWithRows, "--faults=1s cut store-3 | store-1, store-2 for 5s"
	changed := func(oldAndNew ...string) string { return strings.NewReplacer(oldAndNew...).Replace(rows) }
	cases{
		"a field differs without faults": store(rows, "prints-its-name", isolation).gives(cli.ExitPass, "shortfalls: [], remarks: [{code: fields-not-compared, text: '~column 3$'}]"),
		"a value differs after them": store(changed("each: true", "each: true, unless: crashes"), "changes-values", isolation).gives(cli.ExitFail,
			"broken: {kind: wrong-result, replica: store-3}"),
		"an exception allows it": store(changed("each: true", "each: true, unless: network"), "changes-values", isolation).gives(cli.ExitPass, "remarks: [{code: guarantee-suspended}]"),
		"a row is missing":       store(rows, "stops-copying", isolation, "--within=30s").gives(cli.ExitFail, "broken: {kind: lost, replica: store-3, code: null, facts: [{code: instance-differs}]}"),
		"a row is extra":         store(rows, "applies-early", isolation).gives(cli.ExitFail, "broken: {kind: wrong-result, replica: store-3}"),
		"a query fails":          store(rows, "cannot-list", isolation).gives(cli.ExitFail, "broken: {code: rows-command-failed, replica: store-3}"),
		"a single instance":      store(changed("replicas: 3", "replicas: 1"), "").gives(cli.ExitUsage, "each"),
		"without each":           store(changed(", each: true", "", "once:", "at-least-once:"), "stops-copying", isolation).gives(cli.ExitPass, "remarks: [{code: rows-differ}]"),
		// No client of linearizable calls this store, so it is under test only because it is a cluster. The scenario must also strike before the
		// kernel writes the snapshot back, however long a cluster gets to settle.
		"depends_on syncs no first files": store(changed("load:", "  watcher: {command: STORE watcher, replicas: 1, depends_on: [store]}\nload:"), "unsynced-snapshot",
			"--situations=store: power failure of all instances").gives(cli.ExitFail, `broken: {events: [{text: '~data/snapshot\.0'}]}`),
	}.run(t)
}
