// Package example builds the example services, and tries them with simrun.
//
// # Invariants
//
//   - only Go's examples run in the project, and they write no file there
//   - no function changes a variable of the test's process, so tests can run in parallel
//
// Not here: the build of simrun (suite).
package example

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"trial/tests/internal/suite"
)

// These commands install or build an example. Pip needs further arguments.
const (
	Maven = "MAVEN_OPTS=\"$MAVEN_OPTS -XX:TieredStopAtLevel=1 -XX:+UseSerialGC\" mvn -q -B package"
	Pip   = "python3 -m venv venv && venv/bin/pip install -q "
	Npm   = "npm install --no-audit --no-fund"
)

// Must returns a value, and panics at an error.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// PathWithPostgres returns PATH with the programs of Debian's PostgreSQL.
func PathWithPostgres() string {
	return strings.Join(append(Must(filepath.Glob("/usr/lib/postgresql/*/bin")), os.Getenv("PATH")), ":")
}

// Command returns a shell command that has simrun and PostgreSQL in its PATH.
func Command(ctx context.Context, t testing.TB, dir, command string) *exec.Cmd {
	t.Helper()
	simrun := suite.Simrun(t)
	if filepath.Base(simrun) != "simrun" {
		t.Fatalf("%s must have the name simrun, because a shell looks for it", simrun)
	}
	cmd := exec.CommandContext(ctx, "sh", "-c", command)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "PATH="+filepath.Dir(simrun)+":"+PathWithPostgres())
	return cmd
}

// Shell runs a command in a folder, and returns its standard output.
func Shell(t testing.TB, dir, command string) (string, error) {
	t.Helper()
	status, stdout, stderr := suite.Run(t, Command(t.Context(), t, dir, command))
	if status != 0 {
		t.Logf("%s:\n%s", command, stderr)
		return stdout, fmt.Errorf("exit status %d", status)
	}
	return stdout, nil
}

// Build copies a folder of the project, runs a command in the copy, and returns the copy's path.
func Build(t testing.TB, folder, command string) string {
	t.Helper()
	dir := t.TempDir()
	Must(0, os.CopyFS(dir, os.DirFS(suite.Path(folder))))
	suite.Must(t, Command(t.Context(), t, dir, command))
	return dir
}
