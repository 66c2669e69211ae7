// Package usertest runs Go tests as a user does: from a shell, and in another module. Most tests of testdata/user are wrong on
// purpose, and variables select their mistakes.
//
// # Invariants
//
//   - the variables SIM_* that select runs do not pass from the caller to a command
//   - a command that selects no test fails the caller, although go test passes then
//
// Not here: services on simulated clients (sketches).
package usertest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/text/escape"
	"trial/tests/internal/suite"
)

// These patterns match the last line of a test binary.
const (
	EndsGreen = `(^|\n)PASS\n`
	EndsRed   = `.*\nFAIL\n`
)

// Folder is a place in which a user types commands.
type Folder struct {
	Dir string
	Env []string // additional variables
}

// Result is what a command has done.
type Result struct {
	Output   string
	Progress string // the lines that precede a report while its failure is shrunk; Output lacks them
	Failed   bool
	CPU      time.Duration

	artifacts string // the folder in which the test kept them, or ""
}

var progress = regexp.MustCompile(`(?m)^simtest: (\S+ failed:|its report|shrinking) .*\n`)

// Run runs a command line as a user would paste it.
func (f Folder) Run(t testing.TB, line string) Result {
	t.Helper()
	cmd := exec.Command("sh", "-c", "exec 2>&1; "+line)
	cmd.Dir = f.Dir
	cmd.Env = slices.Concat(cmd.Environ(), []string{"GOWORK=off", "SIM_SEED=", "SIM_SHRUNK=", "SIM_RUNS=", "SIM_PLAN=", "SIM_PROCESS="}, f.Env)
	status, output, syntaxError := suite.Run(t, cmd)
	r := Result{Output: progress.ReplaceAllString(output, "") + syntaxError, Progress: strings.Join(progress.FindAllString(output, -1), ""), Failed: status != 0, CPU: suite.CPU(cmd)}
	t.Logf("%.1f CPU s: %s", r.CPU.Seconds(), line)
	if !r.Failed && strings.Contains(r.Output, "no tests to run") {
		t.Fatalf("the command selects no test:\n%s", r.Output)
	}
	return r
}

// Match returns the groups of a pattern that the output must have. A dot also matches a line feed.
func (r Result) Match(t testing.TB, pattern string) []string {
	t.Helper()
	groups := regexp.MustCompile("(?s)" + pattern).FindStringSubmatch(r.Output)
	if groups == nil {
		t.Fatalf("nothing matches %s in:\n%s", pattern, r.Output)
	}
	return groups
}

// Says runs a command, and returns the groups of a pattern that its output must have.
func (f Folder) Says(t testing.TB, line, pattern string) []string {
	t.Helper()
	return f.Run(t, line).Match(t, pattern)
}

// Passes runs a command that must succeed.
func (f Folder) Passes(t testing.TB, line string) Result {
	t.Helper()
	r := f.Run(t, line)
	if r.Failed {
		t.Fatalf("the command has failed:\n%s", r.Output)
	}
	return r
}

// Fails returns the output of a test that must fail. If the default seeds find nothing, it runs more.
func (f Folder) Fails(t testing.TB, line string) string {
	t.Helper()
	r := f.Run(t, line)
	if !r.Failed {
		r = f.Run(t, "SIM_RUNS=200 "+line)
	}
	if !r.Failed {
		t.Fatalf("nothing was found:\n%s", r.Output)
	}
	return r.Output
}

// Again runs the calling test in another process, where the variables let it play the test of a user. Live has Go's own runtime
// there, so it needs no second build.
func (f Folder) Again(t testing.TB, variables ...string) Result {
	t.Helper()
	return f.Run(t, again(t, variables))
}

// AgainWithArtifacts is Again with the flag -artifacts.
func (f Folder) AgainWithArtifacts(t testing.TB, variables ...string) Result {
	t.Helper()
	return f.RunWithArtifacts(t, again(t, variables), t.TempDir())
}

func again(t testing.TB, variables []string) (line string) {
	t.Helper()
	exe, err := os.Executable()
	Must(t, err)
	return escape.ShellLine(slices.Concat([]string{"env", "SIM_PROCESS=plain"}, variables, []string{exe, "-test.v", "-test.run=^" + t.Name() + "$"}))
}

// Forget removes the failures that tests have kept.
func (f Folder) Forget(t testing.TB) {
	t.Helper()
	Must(t, os.RemoveAll(filepath.Join(f.Dir, "testdata")))
}

// Subtest runs a subtest in this folder, and then forgets its failures.
func (f Folder) Subtest(t *testing.T, name string, test func(*testing.T, Folder)) {
	t.Run(name, func(t *testing.T) {
		defer f.Forget(t)
		test(t, f)
	})
}

// Temp returns an empty folder.
func Temp(t testing.TB) Folder { return Folder{Dir: t.TempDir()} }

// Read returns the text of a file.
func Read(t testing.TB, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	Must(t, err)
	return string(b)
}

// Must ends the test after an error.
func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
