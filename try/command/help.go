package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
)

// flagGroup has the flags for one task, in the order of the help.
type flagGroup struct{ title, names string }

// tryFlagGroups has each flag of simrun try and of simrun why try.
var tryFlagGroups = []flagGroup{
	{"Common flags", "futures in out promise value env replicas file help"},
	{"The records that Trial sends", "key load schema rate load-command"},
	{"What must happen to each record", "calls lines dead-letter within unless by as"},
	{"Your service", "port volume previous code init"},
	{"Kafka", "topic partitions group-config schema-registry engine"},
	{"Which faults to try, and for how long", "situations list budget shard for corpus keep-going faults rounds seed jobs shrink-runs"},
	{"Examine a failure (add these to its replay line, or to --recorded FILE)", "debug confirm at on exec shell exec-timeout recorded"},
	{"Results, CI and test frameworks", "verbose strict artifacts keep-output json junit summary test test-command attached"},
	{"The simulation", "real-time date patience no-shortcuts verify cold"},
}

// ungroupedFlags is the title of the flags that no group has.
const ungroupedFlags = "Other flags"

// groupFlags makes the help of a command list its flags under the titles of groups.
func groupFlags(cmd *cobra.Command, groups []flagGroup) {
	cmd.SetUsageFunc(func(cmd *cobra.Command) error {
		cmd.Printf("Usage:\n  %s\n\nExamples:\n%s\n", cmd.UseLine(), cmd.Example)
		var listed, rest []string
		for _, g := range groups {
			names := strings.Fields(g.names)
			printFlags(cmd, g.title, names)
			listed = append(listed, names...)
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if !slices.Contains(listed, f.Name) {
				rest = append(rest, f.Name)
			}
		})
		printFlags(cmd, ungroupedFlags, rest)
		return nil
	})
}

// printFlags prints nothing if the command has none of the flags, or hides them.
func printFlags(cmd *cobra.Command, title string, names []string) {
	set := pflag.NewFlagSet(title, pflag.ContinueOnError)
	set.SortFlags = false
	for _, name := range names {
		if f := cmd.Flags().Lookup(name); f != nil {
			set.AddFlag(f)
		}
	}
	if set.HasAvailableFlags() {
		cmd.Printf("\n%s:\n%s", title, set.FlagUsagesWrapped(cli.LineWidth))
	}
}
