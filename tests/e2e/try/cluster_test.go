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
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

const (
	storeService = `services:
  store: {command: STORE, environment: {BUG: "BUGS"}, replicas: 3, port: 8080, volumes: [data]}
`
	withClient = storeService + `  client: {command: STORE client, environment: {BUG: "BUGS"}, replicas: 1, depends_on: [store]}
promises: [linearizable]
`
	withRows = storeService + `load: [{service: store, request: "PUT /{{id}}?1", rate: 3}]
promises: [once: {rows: STORE keys, on: store, each: true}]
`
)

// tryStore tests the program in testdata/store with one of its bugs.
func tryStore(t *testing.T, file, bug string, flags ...string) (code int, output string) {
	t.Helper()
	trytest.NeedVirtualTime(t)
	text := strings.NewReplacer("STORE", suite.Build(t, "tests/e2e/try/testdata/store"), "BUGS", bug).Replace(file)
	return trials.File(t, text, nil, append([]string{"--shrink-runs=0"}, flags...)...)
}

func TestACorrectClusterPassesWithoutBrokerFaultsOrGaps(t *testing.T) {
	t.Parallel()
	code, output := tryStore(t, withClient, "exits-without-primary", "--strict", "--situations", "quick,store: store-1 loses power after a rename")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "shortfalls: [], exits: {not: null}, map: {withoutKafka: true}",
		`situations: {not: [{faults: '~\bn\d|rest|client'}]}`,
		`situations: [{name: "store: all instances lose power after an acknowledgement", result: occurred}, {name: "store: store-3 is isolated", result: occurred}]`,
		`situations: [{name: "store: store-1 loses power after a rename", result: occurred}]`)
}

func TestAnInstanceMayExitThroughoutAPartition(t *testing.T) {
	t.Parallel()
	code, output := tryStore(t, withClient, "exits-without-primary", "--faults=1s cut store-3 | store-1, store-2 for 45s")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "verdict: pass")
}

func TestAStaleReadIsNotLinearizable(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	code, output := tryStore(t, withClient, "stale-reads", "--faults=network", "--artifacts", dir)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: not-linearizable, expected: '~<b>', events: [{kind: fault}, {kind: operation, api: read}]}")
	d := pagetest.Read[timeline.Doc](t, filepath.Join(dir, "timeline.html"))
	wrong := slices.IndexFunc(d.Requests, func(q timeline.Request) bool { return q.Wrong })
	if len(d.Requests) < 2 || wrong < 0 || d.Nodes[d.Requests[wrong].From].Name != "client-1" || len(d.Nodes) != 4 || len(d.Partitions) > 0 {
		t.Errorf("the timeline has the operations %+v, the nodes %+v and %d partitions", d.Requests, d.Nodes, len(d.Partitions))
	}
}

func TestAStoreGetsFaultsWithoutReplicas(t *testing.T) {
	t.Parallel()
	const node = `: {command: STORE, environment: {BUG: "BUGS"}, replicas: 1, port: 8080, volumes: [data]}` + "\n  "
	client := `client: {command: STORE client, environment: {BUG: "BUGS"}, replicas: 1, depends_on: [store-1]}` + "\npromises: [linearizable]\n"
	code, output := tryStore(t, "services:\n  store-1"+node+"store-2"+node+"store-3"+node+client, "stale-reads", "--faults=network")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: not-linearizable}, map: {services: [{cluster: true, machines: [store-1, store-2-1, store-3-1]}]}")
	code, output = tryStore(t, "services:\n  store-1"+node+client, "read-only-after-restart")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: stopped}, map: {withoutKafka: true}")
}

func TestInstancesThatUseOnlyUDPAreACluster(t *testing.T) {
	t.Parallel()
	code, output := tryStore(t, storeService+`load: [{service: store, request: "PUT /{{id}}"}]`+"\npromises: [no-crash-loop]\n", "gossips", "--situations=store: store-1 is isolated")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "map: {services: [{cluster: true}]}")
}

func TestLinearizableNeedsProgressAndAnHonestClient(t *testing.T) {
	t.Parallel()
	const restart = "--faults=1s kill store-1 for 1s"
	code, output := tryStore(t, withClient, "read-only-after-restart", restart)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: stopped, promise: linearizable}")
	code, output = tryStore(t, withClient, "client-ends", restart)
	trytest.ExpectJSON(t, code, output, cli.ExitStuck, "verdict: stuck")
	code, output = tryStore(t, withClient, "late-invoke", restart)
	trytest.Expect(t, code, output, cli.ExitUsage, "client-1", "invoke")
}

func TestAnIsolationOutlastsTimeoutsAndIncludesTheWatchers(t *testing.T) {
	t.Parallel()
	watched := strings.Replace(withClient, "promises:", "  watcher: {command: STORE watcher, replicas: 2}\npromises:", 1)
	code, output := tryStore(t, watched, "demoted-late", "--situations=store: store-1 is isolated")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: not-linearizable, events: [{kind: fault, fault: '~store-3, watcher-1, watcher-2 for'}]}")
}

func TestADefaultScenarioWatchesARestartedStoreForMinutes(t *testing.T) {
	t.Parallel()
	code, output := tryStore(t, withClient, "recovers-late", "--situations=minutes of work after a restart")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: not-linearizable}")
}

func TestAConflictEndsTheRunDuringItsFault(t *testing.T) {
	t.Parallel()
	code, output := tryStore(t, withClient, "stale-reads", "--faults=1s cut store-3 | store-1, store-2 for 10m; 9m kill store-2 for 1s")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: not-linearizable}, faults: ['~cut']", "faults: {not: ['~kill']}")
}

func TestAPassSaysWhatTheHistoryLacks(t *testing.T) {
	t.Parallel()
	code, output := tryStore(t, withClient, "never-rejoins", "--faults=1s kill store-2 for 1s")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: client-stopped-succeeding, text: '~process 1'}]")
	code, output = tryStore(t, withClient, "loses-a-key", "--faults=1s kill store-1 for 1s")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: client-stopped-succeeding, text: '~on k1'}]")
	code, output = tryStore(t, withClient, "omits-results", "--faults=1s kill store-2 for 1s")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: result-missing}]")
	code, output = tryStore(t, withClient, "overwrites", "--faults=1s power store-1 after ack for 1s")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{level: gap, code: writes-not-read}, {level: note, code: instance-not-called, text: '~store-2 or store-3'}]")
}

func TestEachComparesTheFieldsThatAgreeWithoutFaults(t *testing.T) {
	t.Parallel()
	const isolation = "--faults=1s cut store-3 | store-1, store-2 for 5s"
	code, output := tryStore(t, withRows, "prints-its-name", isolation)
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "shortfalls: [], remarks: [{code: fields-not-compared, text: '~column 3$'}]")
	unless := strings.Replace(withRows, "each: true", "each: true, unless: crashes", 1)
	code, output = tryStore(t, unless, "changes-values", isolation)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: wrong-result, replica: store-3}")
	code, output = tryStore(t, strings.Replace(unless, "crashes", "network", 1), "changes-values", isolation)
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{code: guarantee-suspended}]")
}

func TestAPowerFailureOfAllInstancesLosesAnUnsyncedWrite(t *testing.T) {
	t.Parallel()
	code, output := tryStore(t, withClient, "no-sync", "--situations=sequences")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: not-linearizable, events: [{kind: fault, fault: '~^power'}]}")
}

func TestAPowerFailureBeforeEachFsyncLosesAFileThatIsRewrittenInPlace(t *testing.T) {
	t.Parallel()
	code, output := tryStore(t, withClient, "rewrites-in-place", "--situations=store: each instance loses power before an fsync, and store-1 last")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: not-linearizable}")
}

// depends_on must not hide the bug by syncing the store's volume.
func TestAFailedRestartIsReportedWithTheFileAndTheError(t *testing.T) {
	t.Parallel()
	const explained = `broken: {kind: stopped, code: restart-fails, events: [{text: '~data/snapshot\.0'}, {text: '~cannot load the database'}]}`
	single := strings.NewReplacer("  store:", "  store-1:", "[store]", "[store-1]", "replicas: 3", "replicas: 1").Replace(withClient)
	code, output := tryStore(t, single, "unsynced-snapshot", "--faults=1s power store-1 for 1s")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, explained)
}

// No client of linearizable calls this store, so it is under test only because it is a cluster. The scenario must also strike before the
// kernel writes the snapshot back, however long a cluster gets to settle.
func TestAClusterMustSyncItsFirstFilesDespiteDependsOn(t *testing.T) {
	t.Parallel()
	needed := strings.Replace(withRows, "load:", "  watcher: {command: STORE watcher, replicas: 1, depends_on: [store]}\nload:", 1)
	code, output := tryStore(t, needed, "unsynced-snapshot", "--situations=store: power failure of all instances")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, `broken: {events: [{text: '~data/snapshot\.0'}]}`)
}

func TestEachChecksEveryInstanceSeparately(t *testing.T) {
	t.Parallel()
	const isolation = "--faults=1s cut store-3 | store-1, store-2 for 5s"
	code, output := tryStore(t, withRows, "", isolation)
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "shortfalls: []")
	code, output = tryStore(t, withRows, "stops-copying", isolation)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost, replica: store-3, code: null, facts: [{code: instance-differs}]}")
	code, output = tryStore(t, withRows, "cannot-list", isolation)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {code: rows-command-failed, replica: store-3}")
	code, output = tryStore(t, withRows, "applies-early", isolation)
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: wrong-result, replica: store-3}")
	code, output = tryStore(t, strings.Replace(withRows, "replicas: 3", "replicas: 1", 1), "")
	trytest.Expect(t, code, output, cli.ExitUsage, "each")
	joined := strings.NewReplacer(", each: true", "", "once:", "at-least-once:").Replace(withRows)
	code, output = tryStore(t, joined, "stops-copying", isolation)
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "remarks: [{code: rows-differ}]")
}
