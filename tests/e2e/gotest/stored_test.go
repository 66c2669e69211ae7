package gotest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"pgregory.net/rapid"

	"trial/internal/text/escape"
	"trial/sim/service/baseline"
	"trial/sim/service/coverage"
	"trial/sim/service/overview"
	"trial/sim/simtest"
	"trial/sim/simtest/gen"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/sketches"
	"trial/tests/internal/usertest"
)

// envCase makes the test binary play the test of a user. Its words select the code and the config.
const envCase = "USER_CASE"

func usersTest() (simtest.Config, func(*simtest.Cluster)) {
	has := func(word string) bool { return slices.Contains(strings.Fields(os.Getenv(envCase)), word) }
	cfg := sketches.Config
	cfg.RandomSeeds, cfg.ShrinkRuns = has("random"), 10
	if has("useless") {
		cfg.Faults = simtest.NoFaults
	}
	if has("wanted") {
		cfg.WantFailure = "AtMostOnce"
	}
	if has("refunds") {
		cfg.Topics = append(slices.Clip(cfg.Topics), simtest.Topic{Name: "refunds"})
	}
	return cfg, func(c *simtest.Cluster) {
		c.Check(!has("refunds") || c.Partitions("refunds") == 1, "the new topic is missing")
		if has("calm") {
			c.Calm()
		}
		if drafts, _ := filepath.Glob("testdata/*/*/*unshrunk*"); has("interrupt") && len(drafts) > 0 {
			syscall.Exit(130) // os.Exit would only fail the seed
		}
		if has("typo") {
			c.Fault("kil n1 for 1s")
		}
		sketches.Mistakes[1].Test(sketches.Variant{Wrong: has("wrong")}, c)
		if has("useless") {
			c.Fault("kill payments-1 before send for 1s")
			c.Effects("chrages").AtMostOnce(c.Acked("orders"))
		}
	}
}

// user runs the calling test again as that of a user, in a folder of its own.
type user struct {
	testing.TB
	dir string
}

func newUser(t *testing.T) (u user, isUser bool) {
	if os.Getenv(envCase) != "" {
		cfg, body := usersTest()
		simtest.Run(t, cfg, body)
		return u, true
	}
	return user{t, t.TempDir()}, false
}

// run returns the groups of a pattern that the output must have.
func (u user) run(words, pattern string, env ...string) []string {
	u.Helper()
	return usertest.Folder{Dir: u.dir}.Again(u.TB, append(env, envCase+"="+words)...).Match(u.TB, pattern)
}

// expect is run for a result with a finding.
func (u user) expect(words string, want usertest.Want, env ...string) usertest.Result {
	u.Helper()
	r := usertest.Folder{Dir: u.dir}.AgainWithArtifacts(u.TB, append(env, envCase+"="+words)...)
	r.Expect(u.TB, want)
	return r
}

func (u user) stored() []string {
	files, _ := filepath.Glob(filepath.Join(u.dir, "testdata", "simtest", "*", "*"))
	return files
}

func TestAFailureStaysATest(t *testing.T) {
	u, isUser := newUser(t)
	if isUser {
		return
	}
	m := u.run("wrong", `(charges.AtMostOnce: [^\n]*).*kept:   testdata\S+(0x\w+.plan) .*replay: (SIM_SEED=\S+) SIM_SHRUNK='?(.*?)'? go test`)
	failure, first := regexp.QuoteMeta(m[1]), `^=== RUN +\w+\n=== RUN +\w+/`+m[2]
	u.run("wrong", failure, m[3], "SIM_SHRUNK="+m[4])
	u.run("right", `names payments-9[^\n]*payments-1`+usertest.EndsRed, m[3], "SIM_SHRUNK=1s kill payments-9 for 1s")
	u.run("wrong random", first+`\n[^\n]*`+failure)
	u.run("right refunds", first+`.*\nPASS\n`, "SIM_RUNS=1")
	if len(u.stored()) != 1 {
		t.Fatalf("stored: %v", u.stored())
	}
	if err := os.WriteFile(u.stored()[0], []byte("<<<<<<< HEAD\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	u.run("right", `testdata\S+\.plan[^\n]*line 1.*\nFAIL\n`, "SIM_RUNS=1")
}

func TestAnInterruptLosesNoFailure(t *testing.T) {
	u, isUser := newUser(t)
	if isUser {
		return
	}
	u.interrupt(`SIM_SEED=\S+`)
	u.run("wrong", `charges.AtMostOnce: .*shrunk from.*--- FAIL: \w+/0x\w+\.unshrunk\.plan`)
	if files := u.stored(); len(files) != 1 || !regexp.MustCompile(`(?m)^ +\S+s +\w.* payments-\d`).MatchString(usertest.Read(t, files[0])) || strings.Contains(files[0], "unshrunk") {
		t.Errorf("want one shrunk case that names its instance: %v", files)
	}
}

func TestAnInterruptLosesNoFailureOfRapid(t *testing.T) {
	if os.Getenv(envCase) != "" {
		cfg, body := usersTest()
		usertest.BriefRapid(t)
		rapid.Check(t, func(t *rapid.T) { gen.Run(t, cfg, body) })
		return
	}
	u := user{t, t.TempDir()}
	u.interrupt(`-rapid.seed=\d+`)
	u.run("wrong", `failed after 0 tests: [^\n]*charges.AtMostOnce.*shrunk from.*kept: `)
}

// Trial shrinks the faults and rapid the draws. Each of the saved files, and the replay command, is enough to fail again.
func TestRapidSavesItsFaults(t *testing.T) {
	if words := os.Getenv(envCase); words != "" {
		cfg, body := usersTest()
		rapid.Check(t, func(t *rapid.T) {
			gen.Run(t, cfg, func(c *simtest.Cluster) {
				if !strings.Contains(words, "draws") || rapid.IntRange(0, 9).Draw(t, "n") > 2 {
					body(c)
				}
			})
		})
		return
	}
	const failure = `failed after 0 tests: [^\n]*charges.AtMostOnce.*`
	for remove, words := range map[string]string{"simtest": "wrong draws", "rapid": "wrong"} {
		u := user{t, t.TempDir()}
		m := u.run(words, `failed after.*\n +1 fault .*kept: .*replay: (SIM_SEED=\S+) SIM_SHRUNK='(.*?)' go test [^\n]* -rapid.seed=(\d+)`, "RAPID_SEED=1")
		usertest.Must(t, os.RemoveAll(filepath.Join(u.dir, "testdata", remove)))
		if remove == "simtest" {
			u.run(words, failure+`draw n: 3\n.*SIM_SHRUNK='`+regexp.QuoteMeta(m[2]), "RAPID_CHECKS=1")
			continue
		}
		u.run(words, failure+`SIM_SHRUNK='[^;\n]* payments-\d`, "RAPID_CHECKS=1")
		user{t, t.TempDir()}.run(words, failure+regexp.QuoteMeta(m[2]), m[1], "SIM_SHRUNK="+m[2], "RAPID_SEED="+m[3])
	}
}

// interrupt requires that a test which ends while it shrinks has printed its failure, and a replay command with a pattern.
func (u user) interrupt(replay string) {
	u.Helper()
	r := usertest.Folder{Dir: u.dir}.Again(u.TB, envCase+"=wrong interrupt")
	usertest.Result{Output: r.Progress}.Match(u.TB, `failed: [^\n]*charges.AtMostOnce: .*replay: [^\n]*`+replay)
}

func TestRegressionCasesWithoutATestGetAWarning(t *testing.T) {
	if os.Getenv(envCase) != "" {
		t.Run("kept", func(t *testing.T) { newUser(t) })
		return
	}
	u := user{t, t.TempDir()}
	u.run("wrong", `kept: `)
	stores := filepath.Join(u.dir, "testdata", "simtest")
	for _, name := range []string{"TestRenamed", "TestOfAnotherPlatform", t.Name() + "+renamed"} {
		usertest.Must(t, os.CopyFS(filepath.Join(stores, name), os.DirFS(filepath.Join(stores, t.Name()+"+kept"))))
	}
	source := "func TestOfAnotherPlatform(t *testing.T) {}\nfunc " + t.Name() + "(t *testing.T) {}\n"
	usertest.Must(t, os.WriteFile(filepath.Join(u.dir, "shop_test.go"), []byte(source), 0o666))
	usertest.Must(t, baseline.Add(filepath.Join(u.dir, baseline.FileName), baseline.Entry{Trial: "TestGone", Kind: "lost", Faults: "calm"}))
	output := u.run("right", `.*warning: [^\n]*TestGone.*warning: [^\n]*TestRenamed .*warning: [^\n]*\+renamed.*\nPASS\n`, "SIM_RUNS=1")[0]
	if n := strings.Count(output, "rename the folder"); n != 2 {
		t.Errorf("%d warnings:\n%s", n, output)
	}
}

func TestAWantedFailureRunsFirstFromThenOn(t *testing.T) {
	u, isUser := newUser(t)
	if isUser {
		return
	}
	m := u.run("wrong wanted", `the wanted failure: .*kept:   testdata\S+(0x\w+.plan) .*\nPASS\n`)
	u.run("wrong wanted random", `^=== RUN +\w+\n=== RUN +\w+/`+m[1]+`\n[^\n]*the wanted failure: .*\nPASS\n`)
	if len(u.stored()) != 1 {
		t.Errorf("stored: %v", u.stored())
	}
}

func TestPassesAndMisusesStoreNothing(t *testing.T) {
	u, isUser := newUser(t)
	if isUser {
		return
	}
	rows := u.expect("right", usertest.Pass, "SIM_RUNS=2").Page(t).Rows
	if len(rows) != 2 || !hasFault(rows, ` payments-\d`) || !hasFault(rows, `\bn\d`) {
		t.Errorf("want two runs, with faults of services and of brokers: %+v", rows)
	}
	u.run("wrong wanted", `the wanted failure: .*\nPASS\n`, "SIM_SEED=fixed")
	u.run("right wanted", `Config.WantFailure: [^\n]*"AtMostOnce"[^\n]*\b1 run.*\nFAIL\n`, "SIM_RUNS=1")
	u.expect("wrong calm", usertest.NothingChecked("^faults of clients$").Saying(`\b10 runs`), "SIM_RUNS=10")
	useless := u.expect("calm useless", usertest.NothingChecked("before send for 1s$"), "SIM_RUNS=1")
	useless.Expect(t, usertest.NothingChecked("chrages.AtMostOnce$").Saying(`chrages.AtMostOnce[^\n]*`+coverage.NoEffect))
	u.run("typo", `"kil".*\nFAIL\n`, "SIM_RUNS=1")
	if files, _ := os.ReadDir(u.dir); len(files) > 0 {
		t.Errorf("the test has written %v", files)
	}
}

func hasFault(rows []overview.Row, pattern string) bool {
	return slices.ContainsFunc(rows, func(r overview.Row) bool {
		return slices.ContainsFunc(r.Faults, func(f overview.Step) bool { return regexp.MustCompile(pattern).MatchString(f.Text) })
	})
}

func TestFreshSeeds(t *testing.T) {
	u, isUser := newUser(t)
	if isUser {
		return
	}
	seed := func(words string, env ...string) string {
		return u.run("calm "+words, `--- \w+: \w+/(0x\w+)`, append(env, "SIM_RUNS=1ms")...)[1]
	}
	all := []string{seed(""), seed("random"), seed("random"), seed("", "SIM_SEED=random")}
	if pinned := seed("random", "SIM_SEED=fixed"); pinned != all[0] || len(slices.Compact(slices.Sorted(slices.Values(all)))) != len(all) {
		t.Errorf("by name, fresh three times: %v; pinned: %s", all, pinned)
	}
	u.run("calm", `SIM_RUNS="soon"`+usertest.EndsRed, "SIM_RUNS=soon")
}

func FuzzSeedsFindAMistake(f *testing.F) {
	if words := os.Getenv(envCase); words != "" {
		cfg, body := usersTest()
		if words == "late" { // the built-in input passes
			first := simtest.Seeds(f, 1)[0]
			cfg.Seeds, body = 1, func(c *simtest.Cluster) { sketches.Mistakes[1].Test(sketches.Variant{Wrong: c.Seed() != first}, c) }
		}
		simtest.Fuzz(f, cfg, body)
		return
	}
	user{f, f.TempDir()}.run("wrong", `\n +stored_test.go:\d+: [^\n]*charges.AtMostOnce: .*kept: .*replay: SIM_SEED=`)
	// The input that the fuzzer saves fails by itself, even if an aimed repeat has run in its place.
	dir := usertest.Folder{Dir: f.TempDir(), Env: []string{envCase + "=late"}}
	run := escape.ShellWord(trytest.Must(os.Executable())) + " -test.run ^" + f.Name()
	fuzz := " -test.fuzz ^" + f.Name() + " -test.fuzztime 500x -test.parallel 1 -test.fuzzcachedir cache"
	found := dir.Run(f, run+"/none"+fuzz).Match(f, `Failing input written to testdata/fuzz/\w+/(\w+).*SIM_SHRUNK='(.*?)'`)
	usertest.Must(f, os.RemoveAll(filepath.Join(dir.Dir, "testdata", "simtest")))
	dir.Run(f, run+"/"+found[1]).Match(f, `charges.AtMostOnce: .*SIM_SHRUNK='`+regexp.QuoteMeta(found[2]))
	f.Fuzz(func(*testing.T, bool) {}) // package testing requires the call
}
