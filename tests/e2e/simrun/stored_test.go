package simrun

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

// testdata/stored has files in every format that Trial has read or written; its README says where each comes from. Timing changes
// with every edit of the engine, so a case that expects a failure uses a fault that causes it in any schedule.

// openStored returns a copy of a folder in testdata/stored, with the programs that its files name.
func openStored(t *testing.T, dir string) *simruntest.Folder {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	f := simruntest.NewFolder(t, suite.Simrun(t))
	f.Copy(filepath.Join("testdata/stored", dir))
	for name, program := range map[string]string{"app": trials.App(t), "billing": suite.Build(t, "examples/programs/billing")} {
		f.Link(name, program)
		f.Link(filepath.Join(f.Bin, name), program)
	}
	return f
}

// storedCase is a shell line that prints JSON, with its exit status and a pattern for trytest.ExpectJSON.
type storedCase struct {
	name, line string
	exit       int
	want       string
}

func runStored(t *testing.T, dir string, cases ...storedCase) {
	t.Parallel()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			code, stdout, stderr := openStored(t, dir).Shell(c.line)
			trytest.ExpectJSON(t, code, stderr+stdout, c.exit, c.want)
		})
	}
}

const tryJSON, lostRecord = "simrun try --json --jobs 1 --shrink-runs 0 ", "broken: {kind: lost}"

func TestStoredTrialFilesKeepTheirMeaning(t *testing.T) {
	passes := func(file, flags, promises string) storedCase {
		return storedCase{file, tryJSON + flags + " " + file, cli.ExitPass, "promises: [" + promises + "]"}
	}
	fails := func(file, faults, want string) storedCase {
		return storedCase{file, tryJSON + "--faults '" + faults + "' " + file, cli.ExitFail, want}
	}
	const copies, once = "at-least-once from orders to invoices", "once from orders to invoices"
	runStored(t, "trial-files",
		storedCase{"keys/trial.yaml", "RELEASED_VARIABLE=given " + tryJSON + "keys/trial.yaml", cli.ExitPass, "promises: [" + copies + ", " + once +
			", '~^at-most-once ', '~^in-order-by-key ', '~^within 2m0s ', no-crash-loop, no-endless-rebalancing]"},
		passes("keys/values.yaml", "", "'~^once '"),
		fails("keys/lines.yaml", "2s kill billing-1 before commit for 1s", "broken: {kind: repeated, promise: ~lines}"),
		fails("keys/calls.yaml", "2s kill billing-1 before commit for 1s", "broken: {kind: repeated, promise: ~/charge}"),
		fails("requests/trial.yaml", "2s kill api-1 before send for 1s", lostRecord),
		fails("rows/trial.yaml", "2s power db-1 after commit for 1s", "broken: {kind: lost, promise: ~rows}"),
		passes("share/trial.yaml", "", "'~^at-least-once '"),
		passes("services/trial.yaml", "", "'~^at-least-once ', '~^within 2m0s ', '~^once from orders to dead where '"),
		storedCase{"services/situations.yaml", tryJSON + "services/situations.yaml", cli.ExitFail, lostRecord},
		passes("loads/command.yaml", "", "once from requests to orders"),
		passes("loads/entities.yaml", "", "at-least-once from payments to orders"),
		passes("loads/schemas.yaml", "", once),
		storedCase{"loads/sql.yaml", tryJSON + "loads/sql.yaml", cli.ExitFail, "verdict: broken"}, // it has no database
		fails("loads/steps.yaml", "brief: 0s kill shop-1 before send for 1s", lostRecord),
		passes("results/sums.yaml", "", "~^sum, ~^count, ~^always, ~^judge"),
		fails("results/rows.yaml", "brief: 1s kill app-1 after commit for 1s", "broken: {promise: ~^same-result}"),
		fails("results/default.yaml", "brief: 1s kill app-1 before commit for 1s", "broken: {promise: ~^same-result}"),
		storedCase{"image", "cd image && sh pack.sh && TRIAL_CONTAINER_ENGINE=none TRIAL_CACHE=$PWD/cache " + tryJSON, cli.ExitPass, "promises: ['~^once ']"},
		storedCase{"x-trial", "cd compose && " + tryJSON, cli.ExitPass, "promises: [" + once + "]"},
		storedCase{"compose/included.yaml", tryJSON + "compose/included.yaml", cli.ExitFail, lostRecord},
		passes("pod/manifest.yaml", "--faults 'brief: 1s roll-forward'", "'~^at-least-once '"),
		passes("pod/keys.yaml", "--faults 'brief: 1s watch-liveness app for 10s'", "'~^at-least-once '"),
		passes("variants/trial.yaml", "--faults 'brief: 1s varied-record without note'", copies),
	)
}

func TestStoredBaselinesAcceptAndRejectWhatTheyDid(t *testing.T) {
	with := func(file string) string { return "cp " + file + " trial-mistakes.yaml && " + tryJSON }
	var cases []storedCase
	for _, format := range []string{"wide", "exact", "under", "version-3", "version-4", "version-5"} {
		accepted := with(format + "/accepted.yaml")
		cases = append(cases, storedCase{format + "/listed", accepted + "--situations 'app: kill after commit' billing.yaml", cli.ExitPass,
			"accepted: [{reason: the loss is known, runs: '>0'}]"})
		if format != "exact" { // one format suffices to show that a run with 8 brokers and 30 partitions hides nothing
			accepted = "echo 'kafka: {brokers: 3}' >>billing.yaml && " + accepted + "--partitions 4 "
		}
		other := storedCase{format + "/unlisted", accepted + "--situations 'app: power failure after commit' billing.yaml", cli.ExitFail, lostRecord}
		if format == "wide" { // it lists no scenarios
			other.exit, other.want = cli.ExitPass, "accepted: [{runs: '>0'}], remarks: [{code: old-baseline}]"
		}
		cases = append(cases, other)
		if format != "version-3" && format != "version-5" {
			cases = append(cases, storedCase{format + "/kept", with(format+"/kept.yaml") + "billing.yaml", cli.ExitFail, lostRecord + ", kept: [{result: failed}]"})
		}
	}
	runStored(t, "baselines", append(cases,
		// No scenario has the name in this entry, so it replays from its faults.
		storedCase{"kept-at-a-reaction", with("version-4/kept-at-a-reaction.yaml") + "--code off stumbles.yaml", cli.ExitFail, lostRecord + ", kept: [{result: failed}]"},
		storedCase{"offer-to-keep", "simrun keep wide/mistakes/offer.yaml && " + tryJSON + "billing.yaml", cli.ExitFail, "kept: [{result: failed}]"},
		storedCase{"artifacts-to-accept", "simrun accept exact/download 'the loss is known' && diff -I '^#' trial-mistakes.yaml exact/accepted.yaml && " +
			tryJSON + "--situations 'app: kill after commit' billing.yaml", cli.ExitPass, "accepted: [{runs: '>0'}]"},
	)...)
}

func TestAnOldBaselineGetsNoNoteAboutNewChecks(t *testing.T) {
	f := openStored(t, "baselines")
	f.Write("trial-mistakes.yaml", f.Read("exact/accepted.yaml"))
	f.Write("billing.yaml", strings.Replace(f.Read("billing.yaml"), "./billing", "./app -service quits-at-revoke", 1))
	code, stdout, stderr := f.Shell(tryJSON + "--strict --faults 'brief: 1s stop app-1 for 8s' billing.yaml")
	trytest.ExpectJSON(t, code, stderr+stdout, cli.ExitFail, "remarks: [{level: warning}]", "remarks: {not: [{code: new-check}]}")
}

func TestStoredShardsMerge(t *testing.T) {
	const unpack = "gunzip */*.gz && simrun collect --json "
	cases := []storedCase{
		{"one is missing", unpack + "checksum/shard-1-of-2.json", cli.ExitFail, "trials: [{missing: [2/2]}]"},
		{"without a digest and with one", unpack + "checksum/shard-1-of-2.json digest/shard-2-of-2.json", cli.ExitFail, "trials: [{differences: '>0'}]"},
		{"two versions", unpack + "windows/shard-1-of-2.json remarks/shard-2-of-2.json", cli.ExitFail, "trials: [{differences: '>0'}]"},
	}
	for format, more := range map[string]string{"checksum": "", "digest": "", "windows": ", windows: {commits: 91}", "remarks": ", windows: {commits: '>0'}"} {
		cases = append(cases, storedCase{format, unpack + format, cli.ExitPass,
			"trials: [{verdict: pass, shards: 2, situations: '>0', account: [{promise: at-least-once from orders to invoices}]" + more + "}]"})
	}
	runStored(t, "shards", cases...)
}

// A replay names what differs from its record. These records are from another version of Go.
func TestStoredRecordsOfRunsAreCompared(t *testing.T) {
	t.Parallel()
	for _, file := range []string{"format-1.json", "format-2.json", "format-2-with-line.json"} {
		t.Run(file, func(t *testing.T) {
			f := openStored(t, "runs")
			var record struct{ Faults string }
			trytest.Must(0, json.Unmarshal([]byte(f.Read(file)), &record))
			code, stdout, stderr := f.Shell(fmt.Sprintf("%s--in orders --out invoices --seed 1 --faults '%s' --recorded %s -- ./billing", tryJSON, record.Faults, file))
			trytest.ExpectJSON(t, code, stderr+stdout, cli.ExitFail, lostRecord, `remarks: [{code: replay-differs, text: '~ go1\.26\.8'}]`)
		})
	}
}

func TestStoredPlansRun(t *testing.T) {
	f := openStored(t, "plans")
	for _, file := range []string{"first.plan", "small.plan", "lag.plan"} {
		f.Expect("replay "+file, cli.ExitPass, `[1-9]\d* records acknowledged`)
	}
}

// The broker of forgets.yaml deletes its records at each start.
func TestStoredEngineDescriptionsRun(t *testing.T) {
	t.Parallel()
	t.Run("one node", func(t *testing.T) {
		openStored(t, "engines/serve").Expect("replay one.plan --engine forgets.yaml", cli.ExitFail, "L3")
	})
	t.Run("beside a service", func(t *testing.T) {
		code, stdout, stderr := openStored(t, "engines").Shell(tryJSON + "--within 90s serve/trial.yaml") // saves 15 virtual minutes
		trytest.ExpectJSON(t, code, stderr+stdout, cli.ExitFail, "engine: ~serve.yaml, promises: [~^at-least-once]", lostRecord)
	})
	t.Run("with services and a baseline", func(t *testing.T) {
		f := openStored(t, "engines/with-services")
		f.Expect("accept engine/offer.yaml 'it forgets'", cli.ExitPass, "engine/trial-mistakes.yaml")
		f.Expect("replay engine/one.plan --engine engine/forgets.yaml", cli.ExitFail, "L3") // the accepted failure needs a delay, which this plan lacks
	})
}

func TestStoredOutputOfHuntsIsCollected(t *testing.T) {
	runStored(t, "hunts",
		storedCase{"first", "simrun collect --json first/hunt.jsonl", cli.ExitPass, "runs: 2, seeds: 2, failures: []"},
		storedCase{"second", "simrun collect --json second/hunt.jsonl", cli.ExitPass, "runs: 2, seeds: 2, failures: []"},
		storedCase{"second with a service", "simrun collect --json second/hunt-try.jsonl", cli.ExitFail, "failures: [{try: {file: engine/trial.yaml}}]"},
		storedCase{"services", "simrun collect --json services/hunt-try.jsonl", cli.ExitFail, "runs: 4, failures: [{try: {faults: '~kill app-1 after commit'}}]"},
	)
}

func TestAHuntContinuesWithAStoredCorpus(t *testing.T) {
	t.Parallel()
	for _, dir := range []string{"first", "second"} {
		t.Run(dir, func(t *testing.T) {
			code, stdout, stderr := openStored(t, "hunts/"+dir).Shell("gunzip corpus/index.json.gz && simrun hunt --json --corpus corpus --jobs 1 --seeds 3 --virtual 4s")
			trytest.ExpectJSON(t, code, stderr+stdout, cli.ExitPass, "runs: 3, seeds: 1") // the other two runs are the plans of the corpus
		})
	}
	t.Run("services", func(t *testing.T) {
		f := openStored(t, "hunts/services")
		f.Write("corpus/situations/added.faults", "1s kill nobody")
		f.Expect("hunt --try billing.yaml --jobs 1 --seeds 1 --corpus corpus", cli.ExitFail, "skipped 1 file in the corpus") // only the added one
	})
}

func TestAStoredHistoryIsChecked(t *testing.T) {
	code, stdout, stderr := openStored(t, "results").Shell("simrun check --json --artifacts '' history.jsonl.gz")
	trytest.ExpectJSON(t, code, stderr+stdout, cli.ExitPass, "verdict: pass, acked: 152, lost: 0")
}

func TestAStoredBenchResultOpensWhole(t *testing.T) {
	f := openStored(t, "results")
	code, stdout, stderr := f.Shell("simrun bench bench.json --artifacts '' --json")
	trytest.ExpectJSON(t, code, stderr+stdout, cli.ExitPass, f.Read("bench.json"))
	f.Expect("size --write 1MB/s --no-simulation --costs bench.json --costs-of trial", cli.ExitPass, "those of trial in simrun bench")
}
