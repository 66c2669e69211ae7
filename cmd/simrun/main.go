// Command simrun tests a simulated Kafka cluster: it runs seeds, and replays and
// shrinks failures. It also runs the same engine as a real cluster on sockets and
// files.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"trial/cmd/simrun/internal/bench"
	"trial/cmd/simrun/internal/input"
	"trial/internal/escape"
	"trial/internal/lessgc"
	"trial/sim/cluster/plan"
)

// Exit codes.
const (
	exitPass   = 0
	exitFail   = 1   // any verdict except pass
	exitUsage  = 2   // wrong usage or input
	exitSignal = 130 // Ctrl-C, as in shells
)

func main() {
	info, _ := debug.ReadBuildInfo()
	executable, _ := os.Executable() // empty if unknown
	program = startedAs(os.Args, parentArgs(), executable, os.Getenv("GOFLAGS"), info)
	log.SetOutput(escape.NewWriter(os.Stderr)) // net/http logs there
	os.Exit(execute(os.Args[1:], os.Stdout, os.Stderr))
}

// errVerdict ends a command whose verdict is not pass. The command has already printed
// the reason.
var errVerdict = errors.New("verdict is not pass")

// usagef returns an error in the command line or the input.
func usagef(format string, args ...any) error { return input.Errorf(format, args...) }

// execute runs the command line and returns the exit code. All output passes writers that escape control
// characters, so no command needs to escape the text of files and clients itself.
func execute(args []string, rawOut, rawErr io.Writer) int {
	stdout, stderr := escape.NewWriter(rawOut), escape.NewWriter(rawErr)
	defer stdout.Flush()
	defer stderr.Flush()
	root := newRoot()
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	cmd, err := root.ExecuteContextC(context.Background())
	var usage input.Error
	var status errExit
	switch {
	case err == nil:
		return exitPass
	case errors.Is(err, errVerdict):
		return exitFail
	case errors.Is(err, errInterrupted):
		fmt.Fprintln(stderr, "simrun: interrupted")
		return exitSignal
	case errors.As(err, &status):
		return int(status)
	case errors.As(err, &usage):
		newScreen(stderr).say(2, fmt.Sprintf("simrun: %v", err))
		fmt.Fprintf(stderr, "Run '%s --help' for usage.\n", command(cmd.CommandPath()))
		return exitUsage
	default:
		newScreen(stderr).say(2, fmt.Sprintf("simrun: %v", err))
		return exitFail
	}
}

func newRoot() *cobra.Command {
	r := &runCommand{}
	root := &cobra.Command{
		Use:   "simrun",
		Short: "Test a simulated Kafka cluster under faults",
		Long: `simrun runs a simulated Kafka cluster (controller quorum, brokers, clients)
from seeds, injects faults, and checks Kafka's guarantees. One command replays a
failure, another one reduces its plan to a few faults. Without a command it runs
the default: 3 brokers, a mixed workload and mixed faults, 100 seeds, and a
summary.`,
		Args:          noArgs,
		SilenceErrors: true,
		SilenceUsage:  true,
		RunE:          func(cmd *cobra.Command, _ []string) error { return r.run(cmd) },
		PersistentPreRun: func(cmd *cobra.Command, _ []string) {
			if cmd.Name() != "serve" && cmd.Name() != "container" && !cmd.Flags().Changed(bench.FloorFlag) {
				lessgc.Set()
				runtime.MemProfileRate = 0 // only real brokers have a heap profile, and sampling costs 1 % of a run
			}
		},
	}
	r.flags(root)
	root.SetFlagErrorFunc(flagError)
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), "Flags.FlagUsages ", fmt.Sprintf("Flags.FlagUsagesWrapped %d ", lineWidth)))
	addGroup(root, "Test your service", newTry(), newTest(), newOverlay())
	addGroup(root, "Check your cluster (for Strimzi files, see run --cluster)", newCheck(), newBench(), newMatrix(), newSize(), newDelivery())
	addGroup(root, "Search for failures", newRun(), newHunt(), newCollect(), newScenarios())
	addGroup(root, "Understand a failure", newReplay(), newExplain(), newShow(), newShrink(), newWhy(), newCompare())
	addGroup(root, "Run real brokers", newServe(), newCtl(), newWait(), newContainer())
	addGroup(root, "Learn Kafka", newStory(), newPlay())
	root.AddCommand(newVersion())
	for _, c := range root.Commands() {
		c.Long = paragraphs(c.Long)
	}
	return root
}

// addGroup adds the commands for one task, which the help lists under this title.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
	for _, c := range commands {
		c.GroupID = title
		root.AddCommand(c)
	}
}

// subcommands returns the names of the commands that users type.
func subcommands(root *cobra.Command) []string {
	var names []string
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() && c.Name() != "help" {
			names = append(names, c.Name())
		}
	}
	return names
}

// noArgs rejects arguments with a usage error that names them.
func noArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if cmd.HasSubCommands() {
		known := subcommands(cmd)
		return usagef("unknown command %q%s; known are %s", args[0], didYouMean(args[0], known), strings.Join(known, ", "))
	}
	if _, err := plan.ParseSeed(args[0]); err == nil && cmd.Name() == "run" {
		return usagef("%s takes no argument, got %q; to run one seed: simrun replay %s", cmd.CommandPath(), args, args[0])
	}
	return usagef("%s takes no argument, got %q", cmd.CommandPath(), args)
}

// oneArg accepts exactly one argument. name is used in the error.
func oneArg(name string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) != 1 {
			return usagef("%s takes one argument, %s, got %d", cmd.CommandPath(), name, len(args))
		}
		return nil
	}
}
