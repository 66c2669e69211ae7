// This setting lets the seed choose the random bytes of TLS to simulated brokers (sim/internal/tlsend).
//go:debug cryptocustomrand=1

package main

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"trial/cmd/simrun/bench"
	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/internal/machine/lessgc"
	"trial/sim/cluster/plan"
	"trial/try/command"
)

// The help lists commands in the order in which they are added, the most useful one first.
func init() { cobra.EnableCommandSorting = false }

func main() { cli.Main(newRoot(), command.WithWhyTry(os.Args[1:])) }

// usagef returns an error in the command line or the input.
func usagef(format string, args ...any) error { return input.Errorf(format, args...) }

func newRoot() *cobra.Command {
	r := &runCommand{}
	root := &cobra.Command{
		Use:   "simrun",
		Short: "A deterministic Kafka cluster simulator",
		Long: `Trial is a deterministic Kafka cluster simulator: it injects faults, checks the
results, and replays any failure. Test simulated clusters, or your own service:
  simrun run
  simrun try --in orders --out invoices -- java -jar billing.jar`,
		Args:          noArgs,
		SilenceErrors: true,
		SilenceUsage:  true,
		RunE:          func(cmd *cobra.Command, _ []string) error { return r.run(cmd) },
		PersistentPreRun: func(cmd *cobra.Command, _ []string) {
			warnOfRepeats(cmd)
			if cmd.Name() != "serve" && cmd.Name() != "container" && !cmd.Flags().Changed(bench.FloorFlag) {
				lessgc.Set()
				runtime.MemProfileRate = 0 // only brokers on sockets have a heap profile, and sampling costs 1 % of a run
			}
		},
	}
	r.flags(root)
	root.SetFlagErrorFunc(cli.FlagError)
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), "Flags.FlagUsages ", fmt.Sprintf("Flags.FlagUsagesWrapped %d ", cli.LineWidth)))
	addGroup(root, "Search for failures", newRun(), newHunt(), newCollect(), newScenarios())
	addGroup(root, "Test your service", command.Try(), command.Keep(), command.Accept(), newTest(), newOverlay())
	addGroup(root, "Check your cluster", newMatrix(), newDelivery(), newCheck(), newBench(), newSize())
	addGroup(root, "Replace a Kafka container", newServe(), newCtl(), newWait(), newContainer())
	addGroup(root, "Understand a failure", newExplain(), newShow(), newShrink(), newWhy(), newReplay(), newCompare())
	addGroup(root, "Learn Kafka", newStory(), newPlay())
	root.AddCommand(newVersion())
	useOverview(root)
	for _, c := range root.Commands() {
		c.Long = cli.Paragraphs(c.Long)
	}
	return root
}

// warnOfRepeats names the flags that lose a value. A trial has its own rules for them.
func warnOfRepeats(cmd *cobra.Command) {
	if cmd.Name() == "try" {
		return
	}
	for _, r := range cli.Repeats(cmd) {
		fmt.Fprintln(cmd.ErrOrStderr(), "simrun: warning:", r)
	}
}

// addGroup adds the commands for one task, which the help lists under this title.
func addGroup(root *cobra.Command, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
	for _, c := range commands {
		c.GroupID = title
		root.AddCommand(c)
	}
}

// subcommands returns the names of the commands that users type, in alphabetical order.
func subcommands(root *cobra.Command) []string {
	var names []string
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() && c.Name() != "help" {
			names = append(names, c.Name())
		}
	}
	slices.Sort(names)
	return names
}

// noArgs rejects arguments with a usage error that names them.
func noArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if cmd.HasSubCommands() {
		known := subcommands(cmd)
		return usagef("unknown command %q%s; choose from %s", args[0], cli.DidYouMean(args[0], known), strings.Join(known, ", "))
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
