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
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/file/input"
	"trial/internal/text/escape"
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
	stderr := os.Stderr
	if shard := newShardLog(args, stderr); shard != nil { // builds and downloads report their progress to os.Stderr
		if r, w, err := os.Pipe(); err == nil {
			os.Stderr = w
			go io.Copy(shard, r)
		}
	}
	log.SetOutput(escape.NewWriter(os.Stderr)) // net/http logs there
	os.Exit(Execute(root, args, os.Stdout, stderr))
}

// Execute runs the command line and returns the exit code. All output passes writers that escape control
// characters, so no command needs to escape the text of files and clients itself.
func Execute(root *cobra.Command, args []string, rawOut, rawErr io.Writer) int {
	shard := newShardLog(args, rawErr)
	if shard != nil {
		rawErr = shard
	}
	stdout, stderr := escape.NewWriter(rawOut), escape.NewWriter(rawErr)
	defer stdout.Flush()
	defer stderr.Flush()
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	cmd, err := root.ExecuteContextC(context.WithValue(context.Background(), argsKey{}, args))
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
	case shard != nil:
		_ = shard.print("error", err.Error()) // there is no other place to report it
	default:
		NewScreen(stderr).Say(2, fmt.Sprintf("simrun: %v", err))
	}
	if errors.As(err, new(input.Error)) {
		fmt.Fprintf(stderr, "Run '%s --help' for usage.\n", Command(cmd.CommandPath()))
		return ExitUsage
	}
	return ExitFail
}

// shardLog writes a shard's standard error as JSON lines, because kubectl logs mixes it into the input of simrun collect.
type shardLog struct {
	to             io.Writer
	command, shard string
}

// newShardLog returns nil without --shard and --json, or if a person reads the text: on a terminal, or through a test framework.
// It parses the flags itself, so that it also covers the error for a wrong one.
func newShardLog(args []string, to io.Writer) *shardLog {
	f := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.Usage, f.ParseErrorsAllowlist.UnknownFlags = func() {}, true
	shard, isJSON, isAttached := f.String("shard", "", ""), f.Bool("json", false, ""), f.Bool("attached", false, "")
	_ = f.Parse(args) // the command reports wrong flags
	if *shard == "" || !*isJSON || *isAttached || terminalOf(escape.NewWriter(to)) != nil {
		return nil
	}
	return &shardLog{to, f.Arg(0), *shard}
}

func (l *shardLog) Write(p []byte) (int, error) { return len(p), l.print("log", string(p)) }

func (l *shardLog) print(kind, text string) error {
	return json.NewEncoder(l.to).Encode(map[string]string{"type": kind, "command": l.command, "shard": l.shard, "text": escape.Text(strings.TrimSpace(text))})
}
