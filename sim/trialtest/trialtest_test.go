package trialtest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"trial/sim/trialrun"
	"trial/sim/trialtest"
	"trial/sim/trialtest/gen"
)

// The next three are the tests of a user. They pass, unless another test runs them with a BUG.

func userConfig() trialtest.Config {
	return trialtest.Config{Seeds: 10, WantFailure: os.Getenv("WANT"), Options: trialrun.Options{Mutant: os.Getenv("MUTANT")}}
}

func TestUser(t *testing.T) { trialtest.Run(t, userConfig(), trialtest.System(os.Getenv("BUG"))) }
func FuzzUser(f *testing.F) { trialtest.Fuzz(f, userConfig(), trialtest.System(os.Getenv("BUG"))) }

func TestUserWithRapid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { gen.Run(t, userConfig(), trialtest.System(os.Getenv("BUG"))) })
}

// user is a folder in which this binary stands for go test.
type user struct {
	*testing.T
	dir string
}

func newUser(t *testing.T) user { return user{t, t.TempDir()} }

var goTest = regexp.MustCompile(`go test( -tags \S+)?( -race)? -run (\S+)( trial/sim/trialtest$)?`)

var progress = regexp.MustCompile(`(?m)^simtest: .*\n`)

func (u user) run(line string, passes bool) string {
	u.Helper()
	cmd := exec.Command("sh", "-c", goTest.ReplaceAllString(line, `"$$SELF" -test.v -test.run $3`))
	self, _ := os.Executable() // the command fails without it
	cmd.Dir, cmd.Env = u.dir, append(os.Environ(), "SELF="+self, "SIM_SEED=", "SIM_RUNS=", "SIM_PLAN=", "SIM_SHRUNK=")
	out, err := cmd.CombinedOutput()
	if (err == nil) != passes || !strings.Contains(string(out), "=== RUN") {
		u.Fatalf("%s: %v, want a pass: %v\n%s", line, err, passes, out)
	}
	return progress.ReplaceAllString(string(out), "")
}

func (u user) find(out, pattern string) string {
	u.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(out)
	if m == nil {
		u.Fatalf("nothing matches %s in:\n%s", pattern, out)
	}
	return m[len(m)-1]
}

func (u user) stored() []string {
	files, _ := filepath.Glob(filepath.Join(u.dir, "testdata/simtest/*/*.plan")) // the pattern is valid
	return files
}

const (
	run      = " go test -run '^TestUser$'"
	story    = `(?s)rule LIN.*?1 fault`
	replay   = `replay: (.*)`
	subtests = "=== RUN   TestUser/"
)

func TestAFailureIsShrunkReplayedAndStored(t *testing.T) {
	u := newUser(t)
	out := u.run("BUG=forgets"+run, false)
	first, line := u.find(out, story), u.find(out, replay)
	u.find(out, `trialtest_test\.go:\d+: rule LIN`)
	u.find(out, `log: .* n1: starting empty`)
	u.find(line, `SIM_SHRUNK='for \ds; clients 1; .*kill n1`)
	if len(u.stored()) != 1 {
		t.Fatalf("stored: %v", u.stored())
	}
	withFiles := u.run("BUG=forgets"+run+" -test.artifacts -test.outputdir="+u.dir, false)
	u.find(withFiles, `--- FAIL: TestUser/0x\w+\.plan`)
	for label, content := range map[string]string{"see": "read -", "trace": "fault: kill", "plan": "system   memory"} {
		if text, err := os.ReadFile(u.find(withFiles, label+`: +(/.*)`)); err != nil || !strings.Contains(string(text), content) {
			t.Errorf("the file after %s lacks %q: %v", label, content, err)
		}
	}
	byPlan := u.run("BUG=forgets SIM_PLAN="+u.find(withFiles, `plan: +(/.*)`)+run, false)
	for _, again := range []string{withFiles, byPlan, u.run("BUG=forgets "+line, false), u.run("BUG=forgets "+u.find(byPlan, replay), false)} {
		if got := u.find(again, story); got != first || strings.Count(again, subtests) != 1 {
			t.Errorf("want only one run, with\n%s\ngot\n%s", first, again)
		}
	}
	u.run(line, true)
	if n := strings.Count(u.run(run, true), subtests); n != 11 {
		t.Errorf("%d runs after the fix, want the regression case and 10 seeds", n)
	}
	if err := os.WriteFile(u.stored()[0], []byte("damaged"), 0o666); err != nil {
		t.Fatal(err)
	}
	u.run(run, false)
}

// Commit f4e5b492 wrote the plan in testdata/stored.
func TestAStoredPlanShowsItsFailure(t *testing.T) {
	u := newUser(t)
	if err := os.CopyFS(filepath.Join(u.dir, "testdata/simtest/TestUser"), os.DirFS("testdata/stored")); err != nil {
		t.Fatal(err)
	}
	u.find(u.run("BUG=forgets"+run, false), `(?s)rule LIN.*--- FAIL: TestUser/0x254cb6a11ca24990\.plan`)
	u.find(u.run(run, true), `--- PASS: TestUser/0x254cb6a11ca24990\.plan`)
}

func TestOnlyACheckedRunPasses(t *testing.T) {
	for _, c := range []struct {
		line, want    string
		passes, store bool
	}{
		{"BUG=hangs" + run, "rule LIVENESS", false, true},
		{"BUG=wedges" + run, "rule LIVENESS", false, true},
		{"BUG=browses" + run, "10 runs", true, false},
		{"BUG=crashes" + run, "rule LIVENESS", false, true},
		{"BUG=quits" + run, "10 runs", true, false},
		{"BUG=idles" + run, string(trialrun.Empty) + ":", false, false},
		{"BUG=tires" + run, string(trialrun.Stuck) + ":", false, false},
		{"BUG=leaks" + run, string(trialrun.Nondeterministic) + ":", false, false},
		{run + " -test.timeout=1900ms", "NO VERDICT", false, false},
		{"BUG=forgets SIM_SEED=fixed" + run, "rule LIN", false, false},
		{"BUG=forgets MUTANT=none" + run, "rule LIN", false, false},
		{"BUG=forgets WANT='rule LIN'" + run, "rule LIN", true, true},
		{"BUG=hangs WANT='rule LIN'" + run, "rule LIVENESS", false, false},
		{"WANT='rule LIN'" + run, "WantFailure", false, false},
		{"MUTANT=typo" + run, "typo", false, false},
		{"SIM_RUNS=4 SIM_SEED=random" + run, "4 runs", true, false},
		{"SIM_RUNS=1ns" + run, "3 runs", true, false},
		{"BUG=forgets SIM_SEED=7 SIM_SHRUNK=calm" + run, "1 run, 0 faults", true, false},
		{"SIM_SHRUNK=calm" + run, "SIM_SEED", false, false},
		{"SIM_SEED=7 SIM_SHRUNK='1s kill n9 for 1s'" + run, "n9", false, false},
		{"SIM_PLAN=missing" + run, "missing", false, false},
	} {
		u := newUser(t)
		if out := u.run(c.line, c.passes); !strings.Contains(out, c.want) || len(u.stored()) > 0 != c.store {
			t.Errorf("%s: want %q and a stored failure: %v; stored %v\n%s", c.line, c.want, c.store, u.stored(), out)
		}
	}
}

func TestTheFuzzerAndRapidFindTheBug(t *testing.T) {
	const seeds = " go test -run '^FuzzUser$'"
	for _, line := range []string{seeds, " go test -run none -test.fuzz FuzzUser -test.fuzztime 500x -test.parallel 1 -test.fuzzcachedir cache"} {
		u := newUser(t)
		out := u.run("BUG=forgets"+line, false)
		for _, again := range []string{u.run("BUG=forgets "+u.find(out, replay), false), u.run("BUG=forgets"+seeds, false)} {
			if u.find(again, story) != u.find(out, story) || len(u.stored()) != 1 {
				t.Errorf("stored %v after\n%s\nand\n%s", u.stored(), out, again)
			}
		}
		u.run(u.find(out, replay), true)
	}
	u := newUser(t)
	u.find(u.run("BUG=forgets go test -run WithRapid -rapid.seed 1 -rapid.shrinktime 100ms", false), `(?s)rule LIN.*kill n1`)
}
