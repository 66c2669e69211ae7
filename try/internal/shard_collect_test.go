package internal_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/verdict"
	"trial/try/internal/report"
	"trial/try/internal/shard"
)

// verdictOf returns the text of all trials, and whether they pass.
func verdictOf(c *shard.Collection) (text string, passes bool) {
	passes = true
	for _, t := range c.Trials(false) {
		text, passes = text+t.Text(), passes && t.Verdict == report.Pass
	}
	return text, passes
}

func TestATrialPassesOnlyWithAllItsShards(t *testing.T) {
	const line = `[pod] {"verdict":%q,"part":{"number":%s,"of":2,%s},"situations":[{"name":"s%[2]s","result":"occurred"}]}`
	parts := map[string]string{"old": `"checksum":"1"`, "older": `"checksum":"2"`, "void": `"checksum":""`,
		"a": `"checksum":"1","digest":{"read":{"app.py":"aa"}}`, "b": `"checksum":"1","digest":{"read":{"app.py":"bb"}}`}
	for shards, want := range map[string]string{
		"pass,1,a pass,2,a":                    "PASS; 2 of 2 fault scenarios",
		"pass,1,old pass,2,old":                "PASS; 2 of 2 fault scenarios",
		"pass,1,a pass,1,b pass,2,b pass,2,a":  "PASS; 2 of 2 fault scenarios",
		"pass,1,a pass,1,a":                    "shard 2/2 is missing",
		"pass,1,a pass,2,b":                    "FAIL: shard 2/2 differs from shard 1/2 in app.py",
		"pass,1,a fail,2,b":                    "shard 2/2 did not pass",
		"pass,1,a pass,2,a pass,2,b":           "in app.py; if its report is from an earlier run",
		"pass,1,old pass,2,older":              "their flags, files",
		"pass,1,old pass,2,a":                  "the version of Trial",
		"pass,1,a interrupted,2,a":             "shard 2/2 was interrupted",
		"pass,1,a stuck,2,a":                   "shard 2/2 did not pass",
		"pass,1,a pass,2,a fail,1,a":           "shard 1/2 did not pass",
		"pass,1,a pass,2,a interrupted,1,void": "log has no result for shard 1/2",
	} {
		var c shard.Collection
		for shard := range strings.FieldsSeq(shards) {
			x := strings.Split(shard, ",")
			c.Take("log", fmt.Sprintf(line, x[0], x[1], parts[x[2]]))
		}
		if text, passes := verdictOf(&c); !strings.Contains(text, want) || passes != strings.HasPrefix(want, "PASS") {
			t.Errorf("%s: %v:\n%s", shards, passes, text)
		}
	}
}

func TestAShardWithoutAVerdictLeavesNoneUnlessAnotherFails(t *testing.T) {
	const line = `{"verdict":%s,"part":{"number":%d,"of":2,"checksum":"1"},"roundsPassed":1,"situations":[{"name":"s","result":"occurred"}]}`
	for _, written := range []string{
		`"stuck"`, `"interrupted"`, `"stuck","undone":["a run is left"]`,
		`"pass","shortfalls":["the time budget has ended before 2 situations of the quick list"]`, // as earlier releases have written
		`"pass","shortfalls":["the budget has ended while a failure was being confirmed"]`,
		`"pass","shortfalls":["the kept failure \"a\" was not tried, because the trial has ended before"]`,
	} {
		for other, want := range map[string]report.Verdict{`"pass"`: report.Stuck, `"fail"`: report.Fail} {
			for number := range 2 { // the other report is of the same shard, or of the second one
				var c shard.Collection
				c.Take("log", fmt.Sprintf(line, written, 1))
				c.Take("log", fmt.Sprintf(line, other, number+1))
				c.Take("log", fmt.Sprintf(line, `"pass"`, 2))
				if got := c.Trials(false)[0]; got.Verdict != want {
					t.Errorf("%s and %s: %s, want %s:\n%s", written, other, got.Verdict, want, got.Text())
				}
			}
		}
	}
}

func TestOnlyTheWholeIsIncomplete(t *testing.T) {
	const line = `{"part":{"number":%d,"of":2,"checksum":"1","strict":true},"roundsPassed":1,"situations":[{"name":"s%[1]d","result":"occurred"}],
		"loadFiles":[{"file":"a","lines":9,"sent":%d}],
		"account":[{"promise":"p","rounds":{%[3]q:1},"entries":[{"situation":"s%[1]d","status":%[3]q,"rounds":1}]}]}`
	const judged = `{"verdict":"fail","strict":true,"shortfalls":["\"p\" was broken in each round that checked it"],` // as older shards have done
	for want, second := range map[string]string{
		"PASS":                      fmt.Sprintf(line, 2, 9, "checked"),
		"only the first 5 of the 9": fmt.Sprintf(line, 2, 5, "checked"),
		"1 coverage gap; no guarantee was violated\ngap:      \"p\" was violated": fmt.Sprintf(line, 2, 9, "broken"),
	} {
		var c shard.Collection
		c.Take("log", judged+fmt.Sprintf(line, 1, 3, "broken")[1:])
		c.Take("log", `{"verdict":"pass",`+second[1:])
		if text, passes := verdictOf(&c); !strings.Contains(text, want) || passes != (want == "PASS") {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}

func TestAnEmptyReportIsNoPass(t *testing.T) {
	var c shard.Collection
	c.Open(shard.File("a", service.Shard{Number: 1, Of: 1}))
	if text, passes := verdictOf(&c); passes || c.IsEmpty() {
		t.Error(text)
	}
	err := c.Trials(false)[0].WriteMerged(t.TempDir(), "a trial")
	if err != nil {
		t.Error(err)
	}
}

func TestVoidKeepsTheReportsOfOtherShards(t *testing.T) {
	for value, want := range map[string]string{"1/2": "shard-2-of-2.json notes.json", "0/2": "shard-1-of-2.json notes.json", "/2": "notes.json"} {
		dir, names := t.TempDir(), []string{"shard-1-of-2.json", "shard-2-of-2.json", "notes.json"}
		for _, name := range names {
			_ = os.WriteFile(filepath.Join(dir, name), []byte("old"), 0o666)
		}
		err := shard.Void(dir, value)
		for _, name := range names {
			if text, _ := os.ReadFile(filepath.Join(dir, name)); err != nil || (string(text) == "old") != strings.Contains(want, name) {
				t.Errorf("%s: %s has %s; %v", value, name, text, err)
			}
		}
	}
}

func TestAnOlderShardKeepsItsWarningsAndItsOffers(t *testing.T) {
	t.Chdir(t.TempDir())
	only := service.Shard{Number: 1, Of: 1}
	gap := baseline.OfShortfall("trial.yaml", verdict.Shortfall{Subject: "kills of app"})
	err := baseline.Offer{Folder: "billing", All: baseline.List{gap}}.Write(baseline.FileOfAll("s1", only))
	if err != nil {
		t.Fatal(err)
	}
	var c shard.Collection
	c.Take("log", `{"verdict":"pass","part":{"number":1,"of":1,"checksum":"1","strict":true,"folder":"s1"},"situations":[{"name":"s","result":"occurred"}],
		"warnings":["app-1 crashed\n  main.go:3\n  Replay: again","app-2 hangs"],"notes":["a note"]}`)
	merged := c.Trials(true)[0]
	merged.OfferMerged("trial.yaml", report.Options{Artifacts: "collected"})
	for _, want := range []string{"--strict: 2 new warnings", "app-1 crashed\n  main.go:3\n  replay: again\n", "app-2 hangs", "a note", "accept collected"} {
		if !strings.Contains(merged.Text(), want) {
			t.Errorf("no %q in:\n%s", want, merged.Text())
		}
	}
	offers, err := baseline.ReadOffers("collected")
	if err != nil || len(offers) != 1 || offers[0].Folder != "billing" || offers[0].All[0].ID() != gap.ID() {
		t.Errorf("%+v, %v", offers, err)
	}
}
