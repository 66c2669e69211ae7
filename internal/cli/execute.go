// Package cli has what all commands of simrun share: exit codes, signals, errors of flags, and output for people.
//
// # Invariants
//
//   - all output of Execute passes writers that escape control characters
//
// Not here: any command.
package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"runtime/debug"

	"github.com/spf13/cobra"

	"trial/internal/escape"
	"trial/internal/input"
)

// Exit codes.
const (
	ExitPass   = 0
	ExitFail   = 1   // any verdict except pass
	ExitUsage  = 2   // wrong usage or input
	ExitStuck  = 3   // no verdict
	ExitSignal = 130 // Ctrl-C, as in shells
)

// ErrVerdict ends a command whose verdict is not pass. The command has already printed
// the reason.
var ErrVerdict = errors.New("verdict is not pass")

// ExitError ends simrun with the exit status of a command that it ran.
type ExitError int

func (e ExitError) Error() string { return fmt.Sprintf("exit status %d", int(e)) }

// ProgramVariable replaces the words with which printed commands begin, as for the simrun in a container.
const ProgramVariable = "TRIAL_STARTED_AS"

// Main runs a command line as the whole work of this process, and exits.
func Main(root *cobra.Command, args []string) {
	info, _ := debug.ReadBuildInfo()
	executable, _ := os.Executable() // empty if unknown
	Program = cmp.Or(os.Getenv(ProgramVariable), startedAs(os.Args, parentArgs(), executable, os.Getenv("GOFLAGS"), info))
	log.SetOutput(escape.NewWriter(os.Stderr)) // net/http logs there
	os.Exit(Execute(root, args, os.Stdout, os.Stderr))
}

// Execute runs the command line and returns the exit code. All output passes writers that escape control
// characters, so no command needs to escape the text of files and clients itself.
func Execute(root *cobra.Command, args []string, rawOut, rawErr io.Writer) int {
	stdout, stderr := escape.NewWriter(rawOut), escape.NewWriter(rawErr)
	defer stdout.Flush()
	defer stderr.Flush()
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	cmd, err := root.ExecuteContextC(context.WithValue(context.Background(), argsKey{}, args))
	var usage input.Error
	var status ExitError
	switch {
	case err == nil:
		return ExitPass
	case errors.Is(err, ErrVerdict):
		return ExitFail
	case errors.Is(err, ErrInterrupted):
		fmt.Fprintln(stderr, "simrun: interrupted")
		return ExitSignal
	case errors.As(err, &status):
		return int(status)
	case errors.As(err, &usage):
		NewScreen(stderr).Say(2, fmt.Sprintf("simrun: %v", err))
		fmt.Fprintf(stderr, "Run '%s --help' for usage.\n", Command(cmd.CommandPath()))
		return ExitUsage
	default:
		NewScreen(stderr).Say(2, fmt.Sprintf("simrun: %v", err))
		return ExitFail
	}
}
