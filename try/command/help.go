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

  # A required check in CI: warnings fail too, and it ends within 3 minutes.
  simrun try --strict --budget 3m --in orders --out invoices -- python app.py
  # Or split it across four jobs, and merge their results in a final job.
  simrun try --strict --shard 1/4 --artifacts shards/1 trial.yaml
  simrun collect shards`

const tryDetails = `Trial passes the broker addresses in KAFKA_BOOTSTRAP_SERVERS and
SPRING_KAFKA_BOOTSTRAP_SERVERS, and substitutes them for {{brokers}} in the
command; localhost:9092 also works. The service inherits your environment and
can read your files.

On Linux the service runs in virtual time: a failure reproduces exactly, and
none of your files change. On other systems it runs in real time, unless all
services are container images.

To test several services, such as yours and its database, describe them in a
FILE (docs/reference/trial-file.md). Flags override its values. Without
arguments, try reads trial.yaml, or else the project's Compose file
(docs/guide/compose.md).

A failure report includes the command that replays it; -v adds those that open a
shell or attach a debugger (docs/guide/failures.md). simrun accept adds a known
failure to the baseline, so that the check passes (docs/guide/ci.md).

Exit status: 0 for a pass, 1 for a failure, 2 for invalid input, 3 for no
verdict (the test could not finish), and 130 after an interrupt.`

// flagGroup has the flags for one task, in the order of the help.
type flagGroup struct{ title, names string }

// tryFlagGroups has each flag of simrun try and of simrun why try.
var tryFlagGroups = []flagGroup{
	{"Common flags", "futures in out promise value env replicas faults strict budget verbose"},
	{"Input records", "key load schema rate load-command"},
	{"Outputs and guarantees", "calls lines dead-letter within unless by as"},
	{"Your service", "file port volume response previous code init"},
	{"Kafka", "topic partitions group-config schema-registry engine"},
	{"Fault scenarios and test duration", "situations list shard for corpus keep-going rounds seed jobs shrink-runs"},
	{"Debug a failure (add these to its replay: command, or to --recorded FILE)", "debug confirm at on exec shell exec-timeout recorded"},
	{"Results, CI and test frameworks", "artifacts keep-output json junit summary test test-command attached help"},
	{"The simulation", "real-time date patience no-shortcuts real-paths verify cold"},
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
