// Package simruntest runs the built simrun for the suites: alone, on described engines, and in the surroundings of a trial.
//
// Not here: the commands of the manual (reader).
package simruntest

import (
	"os/exec"
	"runtime"
	"testing"

	"trial/tests/internal/suite"
)

// Must returns v. It panics after an error, so it is for the preparation of a test.
func Must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// NeedVirtualTime skips a test on a system that runs programs only in real time.
func NeedVirtualTime(t *testing.T) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		t.Skip("virtual time needs Linux on amd64 or arm64")
	}
}

// App returns a program that is a service with the argument -service. Further words select what it does.
func App(t *testing.T) string { return suite.Build(t, "tests/internal/app") }

// Run runs simrun in the current folder.
func Run(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), suite.Simrun(t), args...)
	cmd.Args[0] = "simrun" // printed commands begin with this name
	return Timed(t, cmd)
}

// Timed is suite.Run, and logs the processor time.
func Timed(t *testing.T, cmd *exec.Cmd) (code int, stdout, stderr string) {
	t.Helper()
	code, stdout, stderr = suite.Run(t, cmd)
	t.Logf("%5.1f CPU s  %s", (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), cmd.Args[1:])
	return code, stdout, stderr
}
