// Package unittest runs tests of the root module again, with more seeds or with mutants.
//
// # Invariants
//
//   - a named test that does not exist or that skips is a failure, although go test passes then
//
// Not here: the number of seeds inside a test (sim/testkit/sweep).
package unittest

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/tests/internal/suite"
)

// Package is a package of the root module, with flags of the go command for its tests.
type Package struct {
	path, binary string
	flags        []string
}

// Of returns a package such as "./faults". Its runs share one binary until t ends, so they must not overlap.
func Of(t testing.TB, path string, flags ...string) Package {
	return Package{path, filepath.Join(t.TempDir(), filepath.Base(path)+".test"), flags}
}

// Name returns the name of a package's subtest. It has no slash, because -run divides names there.
func Name(path string) string { return strings.ReplaceAll(strings.TrimPrefix(path, "./"), "/", "-") }

// Run runs the named tests on one core, with additional variables.
func (p Package) Run(t testing.TB, names []string, variables ...string) {
	t.Helper()
	pattern := "^(" + strings.Join(names, "|") + ")$"
	cmd := exec.Command("go", "test", "-C", p.path, "-json", "-count=1", "-parallel=1", "-timeout=1h", "-o", p.binary, "-run", pattern)
	cmd.Args = append(cmd.Args, p.flags...)
	cmd.Dir = suite.Path()
	cmd.Env = append(cmd.Environ(), variables...)
	status, events, stderr := suite.Run(t, cmd)
	missing, output := notPassed(names, events)
	if status != 0 || len(missing) > 0 {
		t.Errorf("exit status %d; failed, skipped or missing: %v\n%s%s\nrepeat: %s go test -C %s %s -run '%s'",
			status, missing, output, stderr, strings.Join(variables, " "), p.path, strings.Join(p.flags, " "), pattern)
	}
}

// notPassed reads the events of go test -json. It returns the names without a pass, and the output of all that has not passed.
func notPassed(names []string, events string) (missing []string, output string) {
	type event struct{ Action, Test, Output string }
	var all []event
	passed := map[string]bool{}
	for line := range strings.Lines(events) {
		var e event
		err := json.Unmarshal([]byte(line), &e)
		if err != nil {
			e = event{Output: line}
		}
		all = append(all, e)
		if e.Action == "pass" {
			passed[e.Test] = true
		}
	}
	var text strings.Builder
	for _, e := range all {
		if !passed[e.Test] {
			text.WriteString(e.Output)
		}
	}
	return xslices.Filter(names, func(name string) bool { return !passed[name] }), text.String()
}
