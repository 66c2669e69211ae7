package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"trial/cmd/simrun/internal/input"
	"trial/internal/detruntime"
)

func newTest() *cobra.Command {
	return &cobra.Command{
		Use:   "test [go test flags and packages]",
		Short: "Run go test so that a seed gives the same run in every process",
		Long: `test runs go test with a deterministic Go runtime. Tests that use simtest.Live
or sim/bubble then give the same run for a seed in every process. So
simtest.Live shrinks a failure, and the line that it prints gives the failure
again. All arguments are those of go test; so are the output and the exit
status.

simrun edits copies of some files of the installed Go and keeps them in the
user's cache directory. The first run compiles the standard library again.
Unlike go test, it runs go vet only if you set -vet, and it compiles debug
information only if you set -gcflags. If simrun does not support this Go
version, the tests run in virtual time as with go test.`,
		Example:            "  simrun test ./...\n  simrun test -run TestPayments -count 1 -v ./payments\n  SIM_RUNS=500 simrun test -run TestPayments ./payments",
		DisableFlagParsing: true, // the flags belong to go test
		RunE: func(cmd *cobra.Command, args []string) error {
			if wantsHelp(args) {
				return cmd.Help()
			}
			run, first, err := detruntime.Test(args)
			var unsupported *detruntime.UnsupportedError
			switch {
			case errors.As(err, &unsupported):
				fmt.Fprintf(cmd.ErrOrStderr(), "simrun: no deterministic runtime for this Go version: %d of %d edits do not fit ('simrun overlay' lists them). The tests run in virtual time, but a seed may give another run each time.\n", len(unsupported.Missing), unsupported.Edits)
				run = exec.Command("go", append([]string{"test"}, args...)...)
			case err != nil:
				return asUsage(err)
			case first:
				fmt.Fprintln(cmd.ErrOrStderr(), "simrun: compiling the standard library with the deterministic runtime. This happens once for each Go version and takes a minute or two.")
			}
			return become(run)
		},
	}
}

func newOverlay() *cobra.Command {
	return &cobra.Command{
		Use:   "overlay [-tags list] [-overlay file]",
		Short: "Print the flags that give any go command the deterministic runtime",
		Long: `overlay prints the flags that select the runtime of 'simrun test', for IDEs and
test runners. Your own -tags and -overlay, as arguments or in GOFLAGS, are
combined with them, because the go command uses only the last flag of each name.`,
		Example:            "  go test $(simrun overlay) ./...\n  GOFLAGS=\"$(simrun overlay -tags integration)\" gotestsum ./...",
		DisableFlagParsing: true, // -tags is written as for the go command
		RunE: func(cmd *cobra.Command, args []string) error {
			if wantsHelp(args) {
				return cmd.Help()
			}
			flags, err := detruntime.TestArgs(args)
			if err != nil {
				return asUsage(err)
			}
			if len(flags) != 2 {
				return usagef("%s takes only -tags and -overlay, got %q", cmd.CommandPath(), args)
			}
			for i, f := range flags {
				if strings.Contains(f, " ") { // the go command and shells accept this in GOFLAGS
					flags[i] = "'" + f + "'"
				}
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), strings.Join(flags, " "))
			return err
		},
	}
}

func wantsHelp(args []string) bool {
	return len(args) > 0 && (args[0] == "-h" || args[0] == "--help" || args[0] == "-help")
}

// asUsage marks errors in the arguments of go test.
func asUsage(err error) error {
	if wrong := (*detruntime.FlagError)(nil); errors.As(err, &wrong) {
		return input.Wrong(err)
	}
	return err
}

// errExit ends simrun with the exit status of a command that it ran.
type errExit int

func (e errExit) Error() string { return fmt.Sprintf("exit status %d", int(e)) }

// become replaces this process by a command, so that signals, output and exit status are those of
// the command. Where the system cannot do that, simrun waits for the command.
func become(cmd *exec.Cmd) error {
	if cmd.Err != nil {
		return cmd.Err
	}
	err := syscall.Exec(cmd.Path, cmd.Args, cmd.Environ())
	if !errors.Is(err, errors.ErrUnsupported) {
		return fmt.Errorf("%s: %w", cmd.Path, err)
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err = cmd.Run()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return errExit(exit.ExitCode())
	}
	return err
}
