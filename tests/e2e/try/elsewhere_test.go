package try

import (
	"encoding/json"
	"os"
	"runtime"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTryReplaysAFailureFromAnotherProcessorByItsSituation(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	code, output := trials.Service(t, "--out,invoices,--artifacts,"+dir, "commit-first")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, foundBy("app: kill after commit"))
	record := readRecord(dir + "/run.json")
	origin := record.object("origin")
	shrunk, found, kind := record["faults"].(string), origin["faults"].(string), origin["kind"].(string)
	if origin["architecture"] != runtime.GOARCH {
		t.Errorf("%+v", origin)
	}
	const harmless = "brief: 1s pause app-1 for 0.1s"
	for _, c := range []struct {
		given, found, kind string
		code               int
		want               string
	}{
		{shrunk, harmless, kind, cli.ExitFail, "occurredAgain: true, remarks: [{level: note, code: other-architecture, text: '~given faults$'}]"},
		{harmless, found, kind, cli.ExitFail, `occurredAgain: true, remarks: [{level: note, code: other-architecture, text: '~\(app: kill after commit\) with seed 1$'}]`},
		{shrunk, harmless, "fail once", cli.ExitFail, "occurredAgain: false, broken: {kind: lost}, remarks: [{level: note, code: other-architecture, text: '~differently'}]"},
		{harmless, harmless, kind, cli.ExitPass, "occurredAgain: false, remarks: [{level: gap, code: other-architecture}, {level: note, code: other-architecture, text: '~4 seeds'}]"},
	} {
		record["faults"], origin["architecture"], origin["kind"], origin["faults"] = c.given, "s390x", c.kind, c.found
		trytest.Must(0, os.WriteFile(dir+"/run.json", trytest.Must(json.Marshal(record)), 0o666))
		code, output = trials.Service(t, "--out,invoices,--recorded,"+dir+"/run.json,--faults,"+c.given, "commit-first")
		trytest.ExpectJSON(t, code, output, c.code, c.want, "recordedOn: s390x")
	}
}

// savedRun is a run.json. A map keeps the fields that a test does not change.
type savedRun map[string]any

func (r savedRun) object(name string) map[string]any { return r[name].(map[string]any) }

func readRecord(file string) (r savedRun) {
	trytest.Must(0, json.Unmarshal(trytest.Must(os.ReadFile(file)), &r))
	return r
}
