package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
)

const tryExamples = `  simrun try --in orders --out invoices -- java -jar billing.jar
  simrun try --in orders --out invoices --promise once -- go run ./cmd/billing

  # A required check in CI: it fails on warnings, too, and ends in 3 minutes.
  simrun try --strict --budget 3m --in orders --out invoices -- python app.py
  # Or divide it among four jobs, and merge their folders in a last job.
  simrun try --strict --shard 1/4 --artifacts shards/1 trial.yaml
  simrun collect shards`

const tryDetails = `The service finds the brokers in KAFKA_BOOTSTRAP_SERVERS and
SPRING_KAFKA_BOOTSTRAP_SERVERS, in place of {{brokers}} in its command, and at
localhost:9092. It has your environment and reads your files.

On Linux the service runs in virtual time: a failure repeats exactly, and none
of your files change. Elsewhere it runs in real time, unless all services are
container images.

A file describes several services, such as yours and its database
(docs/guide/programs.md). Flags change its values. Without arguments, try reads
trial.yaml, or else the Compose file of the project (docs/guide/compose.md).

The report of a failure has the commands that repeat it, open a shell in it, or
attach a debugger to it (docs/guide/failures.md). simrun accept lets a check
pass in spite of a mistake that you know (docs/guide/ci.md).

The exit code is 0 for a pass, 1 for a failure, 2 for wrong input, 3 if the
simulation cannot continue, and 130 after an interrupt.`

// flagGroup has the flags for one task, in the order of the help.
type flagGroup struct{ title, names string }

// tryFlagGroups has each flag of simrun try and of simrun why try.
var tryFlagGroups = []flagGroup{
	{"Common flags", "futures in out promise value env replicas faults strict budget verbose"},
	{"The records that Trial sends", "key load schema rate load-command"},
	{"What must happen to each record", "calls lines dead-letter within unless by as"},
	{"Your service", "file port volume response previous code init"},
	{"Kafka", "topic partitions group-config schema-registry engine"},
	{"Which faults to try, and for how long", "situations list shard for corpus keep-going rounds seed jobs shrink-runs"},
	{"Examine a failure (add these to its replay line, or to --recorded FILE)", "debug confirm at on exec shell exec-timeout recorded"},
	{"Results, CI and test frameworks", "artifacts keep-output json junit summary test test-command attached help"},
	{"The simulation", "real-time date patience no-shortcuts verify cold"},
}

// ungroupedFlags is the title of the flags that no group has.
const ungroupedFlags = "Other flags"

// groupFlags makes the help of a command list its flags under the titles of groups. The details follow the first group, so that
// the help begins with what most users need.
func groupFlags(cmd *cobra.Command, groups []flagGroup, details string) {
	cmd.SetUsageFunc(func(cmd *cobra.Command) error {
		cmd.Printf("Usage:\n  %s\n\nExamples:\n%s\n", cmd.UseLine(), cmd.Example)
		var listed, rest []string
		for i, g := range groups {
			names := strings.Fields(g.names)
			printFlags(cmd, g.title, names)
			if i == 0 && details != "" {
				cmd.Printf("\n%s\n", details)
			}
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
			shown := *f
			if shown.DefValue == "0s" { // A time that is not set has no default to show.
				shown.DefValue = "0"
			}
			set.AddFlag(&shown)
		}
	}
	if set.HasAvailableFlags() {
		cmd.Printf("\n%s:\n%s", title, set.FlagUsagesWrapped(cli.LineWidth))
	}
}
