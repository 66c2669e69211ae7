//go:build unix

package board

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const (
	hangRow = "lib-hang | lib | 1.0 | 1.1 | main.py | | open | never|hangs.*close\n"

	hanging = `{"verdict":"fail","failure":"lost","hash":"1","others":[{"failure":"hangs","stacks":["close"],"hash":"2"}],
		"runs":[{"rounds":1,"situation":"kill","failed":true,"hash":"1"},{"rounds":1,"situation":"cut","failed":true,"hash":"2"}],
		"situations":[{"name":"kill"},{"name":"cut"}]}`
	hangingStop = `{"verdict":"pass","remarks":[{"level":"warning","scenario":"stop","text":"stop: hangs","details":["close"]}],"runs":[{"rounds":1,"situation":"stop"}],"situations":[{"name":"stop"}]}`
	hangingOdd  = `{"verdict":"pass","situations":[{"name":"tombstone","why":"hangs","story":"close","replay":"simrun try"}],
		"remarks":[{"level":"warning","scenario":"tombstone","replay":"simrun try"}]}`
)

func writeTable(t *testing.T, root, table string) {
	err := os.WriteFile(filepath.Join(root, "a set", "shop", bugTable), []byte(table), 0o666)
	if err != nil {
		t.Fatal(err)
	}
}

func TestOnlyASymptomThatTheFixRemovesCounts(t *testing.T) {
	for name, c := range map[string]struct {
		faulty, twin, want, lastFlags string
		status                        int
	}{
		"the second mistake":     {hanging, passing, `lib-hang +found +2 .*set open: 1 of 1`, "--situations cut", 0},
		"a window":               {strings.ReplaceAll(hanging, "cut", "app: kill in a window"), passing, `hang +found +2 `, "--artifacts ", 0},
		"a hanging stop":         {hangingStop, passing, `warned +1 .*0 of 1 found, 1 warned`, "--situations stop", 0},
		"an advisory run":        {hangingOdd, passing, `warned +- `, "--situations tombstone", 0},
		"another failure":        {failing, passing, `hang +missed .*without the symptom: lost`, "--faults none", 0},
		"a short budget":         {`{"verdict":"pass","budgetEnded":true}`, passing, `the budget has ended`, "--faults none", 0},
		"no fix":                 {hanging, hanging, `both fail .*0 of 1`, "cut", 1},
		"a further bug":          {hanging, failing, `hang +found .*other bug`, "cut", 0},
		"a twin that ends early": {hanging, `{"verdict":"fail","runs":[{"failed":true}]}`, `no verdict .*0 of 1`, "cut", 1},
		"a twin without a run":   {hanging, `{"verdict":"pass","shortfalls":["x"]}`, `no verdict .*0 of 1`, "cut", 1},
	} {
		root := printing(t, c.faulty, c.twin)
		writeTable(t, root, "# a comment\n"+hangRow+strings.Replace(hangRow, "lib-hang", "other", 1))
		out, status := board(t, "-run", "hang", root)
		if status != c.status || !regexp.MustCompile("(?s)"+c.want).MatchString(out) {
			t.Errorf("%s: status %d, want %d and %s in\n%s", name, status, c.status, c.want, out)
		}
		calls, _ := os.ReadFile(filepath.Join(root, "calls"))
		if !strings.HasPrefix(string(calls), "lib-hang ") || !strings.HasSuffix(string(calls), c.lastFlags+"\n") {
			t.Errorf("%s: want the name first and %q last in\n%s", name, c.lastFlags, calls)
		}
	}
}

func TestABugThatCannotRunIsNeitherFoundNorMissed(t *testing.T) {
	for name, c := range map[string]struct{ faulty, twin string }{
		"no report":                             {"", passing},
		"no record processed":                   {notWorking, passing},
		"a crash that matches the symptom":      {crashing, passing},
		"a budget that ends at start-up":        {cutAtStart, passing},
		"a simulation that can't start":         {`{"verdict":"stuck"}`, passing},
		"a find, and no report of the fix":      {hanging, ""},
		"a find, and a fix that doesn't work":   {hanging, notWorking},
		"a warning, and a fix that crashes":     {hangingStop, crashing},
		"a miss, and no report of the fix":      {passing, ""},
		"another bug, and a fix that crashes":   {failing, crashing},
		"a cut trial, and no report of the fix": {cutLater, ""},
	} {
		root, reports := printing(t, c.faulty, c.twin), t.TempDir()
		writeTable(t, root, hangRow)
		r, err := Score(t.Context(), "/bin/sh", root, "lib-hang", "")
		if err != nil || r.Mistake != string(cannotRun) || r.Decided || r.Cut {
			t.Errorf("%s: %+v, %v", name, r, err)
		}
		out, status := board(t, "-twins=false", "-out", reports, root)
		if status != 1 || !strings.Contains(out, "0 found, 0 warned of, 0 missed") || strings.Contains(out, "set open") || !strings.Contains(out, "1 of 1 can't run") {
			t.Errorf("%s: status %d\n%s", name, status, out)
		}
		kept, _ := os.ReadDir(reports)
		for _, file := range kept {
			stored, err := readTrial(filepath.Join(reports, file.Name()))
			if err != nil || !stored.report.works() {
				t.Errorf("%s: %s would be reused after the machine is repaired: %v", name, file.Name(), err)
			}
		}
	}
}

func TestASymptomCanBeThatTheServiceDoesNotWork(t *testing.T) {
	for symptom, want := range map[string]outcome{"<not-working>.*never": found, "<not-working>.*another error": cannotRun} {
		root := printing(t, crashing, passing)
		writeTable(t, root, "lib||||||open|"+symptom)
		r, err := Score(t.Context(), "/bin/sh", root, "lib", "", "--for", "1m")
		calls, _ := os.ReadFile(filepath.Join(root, "calls"))
		if err != nil || r.Mistake != string(want) || want == found && !strings.HasSuffix(string(calls), "--artifacts  --faults none\n") {
			t.Errorf("%s: %+v, %v\n%s", symptom, r, err, calls)
		}
	}
}

func TestASymptomMatchesCodesWhateverTheWording(t *testing.T) {
	const (
		lost = `{"verdict":"fail","failure":"words","runs":[{"rounds":1,"situation":"kill","failed":true}],"situations":[{"name":"kill"}],
			"broken":{"kind":"lost","code":"stalled","facts":[{"code":"no-progress"}],
			"events":[{"kind":"fault","fault":"kill n1"},{"kind":"error","api":"Heartbeat","count":3}]}}`
		stop = `{"verdict":"pass","runs":[{"rounds":1,"situation":"stop"}],"situations":[{"name":"stop"}],
			"remarks":[{"level":"warning","code":"exit","text":"other words"},
			{"level":"warning","code":"hanging-stop","scenario":"stop","text":"its title: words","details":["close"]}]}`
		advisory = `{"verdict":"pass","situations":[{"name":"odd","why":"words","replay":"simrun try"}],
			"remarks":[{"level":"warning","code":"lost","scenario":"odd","replay":"simrun try","facts":[{"code":"commit-then-stall"}]}]}`
	)
	for _, c := range []struct{ report, symptom, want, situation string }{
		{lost, `^<lost> <stall> <stalled> <no-progress> <fault kill n1> <error Heartbeat 3>\nwords`, "found", "kill"},
		{lost, "<repeated>", "missed", ""},
		{stop, "<hanging-stop> <stall>.*close", "warned", "stop"},
		{stop, "<exit>.*close", "missed", ""},
		{advisory, "<lost> <stall>", "warned", "odd"},
	} {
		root := printing(t, c.report, passing)
		writeTable(t, root, "lib||||||open|"+c.symptom)
		r, err := Score(t.Context(), "/bin/sh", root, "lib", "")
		if err != nil || r.Mistake != c.want || r.Situation != c.situation {
			t.Errorf("%s: %+v, %v", c.symptom, r, err)
		}
	}
}

func TestANewSymptomNeedsNoNewTrialButANewReleaseDoes(t *testing.T) {
	root, out := printing(t, passing, passing), t.TempDir()
	for _, c := range []struct {
		table, python string
		calls         int
	}{
		{hangRow, "3.11", 2}, {strings.Replace(hangRow, "never", "spins", 1), "3.11", 2}, {hangRow, "3.12", 4},
		{strings.Replace(hangRow, "1.0", "0.9", 1), "3.12", 6},
	} {
		writeTable(t, root, c.table)
		err := os.WriteFile(filepath.Join(root, "a set", "shop", ".python-version"), []byte(c.python), 0o666)
		if err != nil {
			t.Fatal(err)
		}
		board(t, "-out", out, root)
		calls, _ := os.ReadFile(filepath.Join(root, "calls"))
		if strings.Count(string(calls), "\n") != c.calls {
			t.Errorf("%s: want %d calls, got\n%s", c.table, c.calls, calls)
		}
	}
}

func TestWrongTables(t *testing.T) {
	for want, table := range map[string]string{
		"bugs.txt:1: a row needs 8":  "lib | 1.0",
		"a symptom in the last":      "lib|||||||",
		"a regular expression":       "lib|||||||(",
		"is no name":                 "../" + hangRow,
		"bugs.txt:2: an earlier row": hangRow + hangRow,
		"has no service":             "",
		"matches no name":            "other|||||||x",
	} {
		root := printing(t, "", "")
		writeTable(t, root, table)
		out, status := board(t, "-run", "lib", root)
		if status != 2 || !strings.Contains(out, want) {
			t.Errorf("%q: status %d, want 2 and %q in %s", table, status, want, out)
		}
	}
}

func TestScoreReturnsOneRow(t *testing.T) {
	for twin, decided := range map[string]bool{passing: true, notWorking: false} {
		root := printing(t, hanging, twin)
		writeTable(t, root, "lib-hang-2||||||first|other\n"+hangRow)
		r, err := Score(t.Context(), "/bin/sh", root, "lib-hang", "")
		if err != nil || r.Set != "open" || (r.Situation == "cut") != decided || r.Decided != decided || (r.Mistake == "found") != decided {
			t.Errorf("with the twin %s: %+v, %v", twin, r, err)
		}
	}
}

func TestEachFixedBugHasItsServiceAndItsRow(t *testing.T) {
	const fixes = "../../../examples/fixes"
	services, err := findServices([]string{fixes})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range services {
		_, noRow := Documented(fixes, s.name)
		_, noService := os.Stat(filepath.Join(fixes, s.bug.source))
		if noRow != nil || noService != nil {
			t.Error(noRow, noService)
		}
	}
}

func TestScoreTellsACutTrialFromAStuckOne(t *testing.T) {
	for report, isCut := range map[string]bool{cutLater: true, strings.Replace(cutLater, "true", "false", 1): false} {
		root := printing(t, report, passing)
		writeTable(t, root, hangRow)
		r, err := Score(t.Context(), "/bin/sh", root, "lib-hang", "")
		if err != nil || r.Decided || r.Cut != isCut {
			t.Errorf("%s: %+v, %v", report, r, err)
		}
	}
}
