//go:build !wasm

package detruntime

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
)

// RunTests replaces this process by the command of Test, so that signals, output and exit status are those of go test.
// Where the system cannot do that, it waits and returns the exit status. note gets what the user should know first.
func RunTests(args []string, note func(string)) (status int, err error) {
	cmd, first, err := Test(args)
	var unsupported *UnsupportedError
	switch {
	case errors.As(err, &unsupported):
		note(fmt.Sprintf("no deterministic runtime for this Go version: %d of %d edits do not fit ('simrun overlay' lists them). The tests run in virtual time, but a seed may give another run each time.", len(unsupported.Missing), unsupported.Edits))
		cmd = exec.Command("go", append([]string{"test"}, args...)...)
	case err != nil:
		return 0, err
	case first:
		note("compiling the standard library with the deterministic runtime. This happens once for each Go version and takes a minute or two.")
	}
	if cmd.Err != nil {
		return 0, cmd.Err
	}
	if err := syscall.Exec(cmd.Path, cmd.Args, cmd.Environ()); !errors.Is(err, errors.ErrUnsupported) {
		return 0, fmt.Errorf("%s: %w", cmd.Path, err)
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err = cmd.Run()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return exit.ExitCode(), nil
	}
	return 0, err
}
