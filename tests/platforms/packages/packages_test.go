// Package packages installs a release as its users do: with the go command, from an archive, and as packages for Python, Node and
// Java. Run it after a change of tools/release or of the folder packages.
package packages

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/tests/internal/suite"
)

// release runs tools/release in a repository.
func release(t *testing.T, dir string, args ...string) {
	t.Helper()
	cmd := exec.Command(suite.Build(t, "tools/release"), args...)
	cmd.Dir = dir
	suite.Must(t, cmd)
}

// Maven has a repository of its own, so that the user's gets no artifact of a test.
const (
	mavenInstall = `mkdir -p "$M2" && cp -r "$DIST"/maven/* "$M2"`
	mavenTest    = `mvn -B -Dmaven.repo.local="$M2" test "-Dtest=*#$TEST"`
)

// userProjects have their tests in testdata. The commands copy the example, install the package, and run the test $TEST.
var userProjects = []struct{ name, example, install, test, passed string }{
	{
		name:    "python",
		example: `cp "$EXAMPLES"/programs/python/*.* "$EXAMPLES"/languages/python/round_trip.py . && python3 -m venv venv`,
		install: `venv/bin/pip install -q "$DIST"/python/*.whl pytest==9.2.0 -r requirements.txt && venv/bin/simrun version`,
		test:    `venv/bin/pytest -k "test_$TEST"`,
		passed:  "1 passed",
	},
	{
		name:    "node",
		example: `cp "$EXAMPLES"/programs/node/*.* "$EXAMPLES"/languages/node/round-trip.mjs .`,
		install: `npm install --no-audit --no-fund --save-dev "$DIST"/npm/*.tgz && npx --no simrun version`,
		test:    `node --test --test-reporter=spec --test-name-pattern="$TEST"`,
		passed:  "pass 1",
	},
	{
		name:    "java",
		example: `cp -r "$EXAMPLES"/programs/java/src . && cp "$EXAMPLES"/languages/java/src/test/java/RoundTrip.java src/test/java`,
		install: mavenInstall,
		test:    mavenTest,
		passed:  "Tests run: 1",
	},
	{name: "spring", install: mavenInstall, test: mavenTest, passed: "Tests run: 1"},
}

// TRIAL_DIST may name the result of an earlier -local. The verbose output has the times.
func TestUsersTestWithThePackages(t *testing.T) {
	dist := os.Getenv("TRIAL_DIST")
	if dist == "" {
		dist = t.TempDir()
		release(t, suite.Path(), "-local", "-packages", "python,npm,maven", "-o", dist)
	}
	for _, c := range userProjects {
		t.Run(c.name, func(t *testing.T) {
			p := newProject(t, c.name, dist)
			p.expect(t, c.example, 0, "")
			p.expect(t, c.install, 0, "")
			if c.example != "" {
				t.Run("mistake", func(t *testing.T) {
					found := p.expect(t, c.test, 1, `(?s)FAIL: (?:at-least-)?once.*?FAULT: .*?TRIAL_REPLAY='(.*?)'.*report: +[^\n]*\.html`, "TEST=mistake")
					p.expect(t, c.test, 1, "bit for bit", "TEST=mistake", "TRIAL_REPLAY="+found[1])
				})
				t.Run("correction", func(t *testing.T) {
					p.expect(t, c.test, 0, `PASS; [1-9]\d* of \d+ fault scenarios passed`, "TEST=correction")
				})
			}
			t.Run("broker", func(t *testing.T) { p.expect(t, c.test, 0, c.passed, "TEST=broker") })
		})
	}
}

// project is a directory outside the checkout, whose user has neither Go nor simrun.
type project struct {
	dir string
	env []string
}

func newProject(t *testing.T, name, dist string) project {
	dir := filepath.Join(t.TempDir(), "my project")
	if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", name))); err != nil {
		t.Fatal(err)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	return project{dir, append(os.Environ(), "PATH="+pathWithout(t, "go", "simrun"), "TRIAL_SIMRUN=",
		"DIST="+dist, "EXAMPLES="+suite.Path("examples"), "M2="+filepath.Join(cache, "trial", "test-repository"))}
}

// pathWithout returns the PATH without some programs. Links replace a directory that has one, because it may be /usr/bin.
func pathWithout(t *testing.T, programs ...string) string {
	unwanted := func(e os.DirEntry) bool { return slices.Contains(programs, e.Name()) }
	dirs := filepath.SplitList(os.Getenv("PATH"))
	for i, dir := range dirs {
		entries, _ := os.ReadDir(dir) // a PATH may name what does not exist
		if !slices.ContainsFunc(entries, unwanted) {
			continue
		}
		dirs[i] = t.TempDir()
		for _, e := range slices.DeleteFunc(entries, unwanted) {
			if err := os.Symlink(filepath.Join(dir, e.Name()), filepath.Join(dirs[i], e.Name())); err != nil {
				t.Fatal(err)
			}
		}
	}
	return strings.Join(dirs, string(os.PathListSeparator))
}

// expect runs a script, and returns the match of a pattern in its output.
func (p project) expect(t *testing.T, script string, status int, pattern string, env ...string) []string {
	t.Helper()
	cmd := exec.Command("sh", "-c", script)
	cmd.Dir, cmd.Env = p.dir, slices.Concat(p.env, env)
	begun := time.Now()
	out, err := cmd.CombinedOutput()
	match := regexp.MustCompile(pattern).FindStringSubmatch(string(out))
	if cmd.ProcessState.ExitCode() != status || match == nil {
		t.Fatalf("%s: %v, want status %d and %q:\n%s", script, err, status, pattern, out)
	}
	cpu := suite.CPU(cmd)
	t.Logf("%.0f s, %.0f CPU s: %s\n%s", time.Since(begun).Seconds(), cpu.Seconds(), script, out)
	return match
}
