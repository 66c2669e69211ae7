package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/sim/detruntime"
)

func newTest() *cobra.Command {
	return &cobra.Command{
		Use:   "test [go test flags and packages]",
		Short: "Run go test so that a seed gives the same run in every process",
		Long: `test runs go test with a deterministic Go runtime. Tests that use sim/bubble
then give the same run for a seed in every process. simtest.Live builds that
runtime by itself, so there this command only saves one build. All arguments
are those of go test; so are the output and the exit status.

simrun edits copies of some files of the installed Go and keeps them in the
user's cache directory. The first run compiles the standard library again.
Unlike go test, it runs go vet only if you set -vet. Unless you set -gcflags, it
leaves out debug information, and inlining in Trial and large Kafka clients. If
simrun does not support this Go version, the tests run in virtual time as with
go test.`,
		Example:            "  simrun test ./...\n  simrun test -run TestPayments -count 1 -v ./payments\n  SIM_RUNS=500 simrun test -run TestPayments ./payments",
		DisableFlagParsing: true, // the flags belong to go test
		RunE: func(cmd *cobra.Command, args []string) error {
			if wantsHelp(args) {
				return cmd.Help()
			}
			status, err := detruntime.RunTests(args, func(note string) { fmt.Fprintln(cmd.ErrOrStderr(), "simrun:", note) })
			if status != 0 {
				return cli.ExitError(status)
			}
			return asUsage(err)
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
