// Package suite has what the suites share: the paths of the project, one built simrun, and the tools of the machine.
//
// # Invariants
//
//   - a missing tool fails a test, and never skips it
//   - go test caches no result of a package that has used a program from here, because it does not see that program change
//
// Not here: stored results and tables of the detection suite (detect).
package suite

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"trial/internal/machine/testcache"
)

// Path returns the absolute path of a file of the project, such as Path("examples/programs").
func Path(names ...string) string {
	_, file, _, _ := runtime.Caller(0)
	return filepath.Join(file, "../../../..", filepath.Join(names...))
}

// Tool returns the path of a program that a test needs.
func Tool(t testing.TB, name string) string {
	t.Helper()
	testcache.Avoid()
	path, err := exec.LookPath(name)
	if err != nil {
		t.Fatalf("this test needs %s, which the scripts in .ci install: %v", name, err)
	}
	return path
}

// Run runs a command to its end. Only a command that cannot start fails the test.
func Run(t testing.TB, cmd *exec.Cmd) (status int, stdout, stderr string) {
	t.Helper()
	testcache.Avoid()
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	err := cmd.Run()
	if cmd.ProcessState == nil {
		t.Fatalf("%v: %v", cmd, err)
	}
	return cmd.ProcessState.ExitCode(), out.String(), errs.String()
}

// Must runs a command that must succeed, and returns its standard output.
func Must(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	status, stdout, stderr := Run(t, cmd)
	if status != 0 {
		t.Fatalf("%v: exit status %d\n%s%s", cmd, status, stdout, stderr)
	}
	return stdout
}

// CPU returns the CPU time of a command that has ended, with that of its children.
func CPU(cmd *exec.Cmd) time.Duration {
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}
