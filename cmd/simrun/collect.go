package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"trial/cmd/simrun/internal/hunt"
	"trial/internal/cli"
	"trial/internal/text/phrase"
	"trial/try/command"
)

func newCollect() *cobra.Command {
	var asJSON, verbose bool
	var output string
	cmd := &cobra.Command{
		Use:   "collect FILE|FOLDER|- ...",
		Short: "Merge the shards of simrun try or a hunt into one report",
		Long: `collect merges the output of "simrun hunt --json" and "simrun run --json" from
any number of machines into one report. It groups failures by rule, lists the
fastest found first, and shows the smallest plan for each. It ignores lines from
other programs and the prefixes of kubectl logs --prefix. Exit status: 1 if a
run failed, or a shard is missing, incomplete or from a different hunt; 3 if a
shard didn't finish its required runs.

For "simrun try --shard" it reads the artifact folders or the --json output, and
prints the report for the whole test. It fails if a shard is missing or ran with
different code or settings, and says what differs.`,
		Example: `  kubectl logs -l batch.kubernetes.io/job-name=simrun-hunt-x7b2f --tail=-1 \
    --ignore-errors | simrun collect -
  simrun collect shard-*.jsonl -o failures
  simrun collect simrun-try`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return usagef("collect needs at least one file, folder or - for standard input")
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			shards := &command.Shards{JSON: asJSON, Verbose: verbose, Output: output}
			r, err := hunt.Collect(args, cmd.InOrStdin(), shards)
			if err == nil && !shards.IsEmpty() {
				if r != nil {
					return usagef("these are shards of simrun try; collect them separately from hunts")
				}
				return shards.Print(cmd.OutOrStdout())
			} else if err == nil && r == nil {
				return usagef("no shard of simrun try has printed a report; were they killed, or are they still running?")
			}
			if err == nil && output != "" {
				err = r.WritePlans(output)
			}
			if err != nil {
				return err
			}
			if asJSON {
				b, _ := json.Marshal(r) // cannot fail: it has only strings and numbers
				fmt.Fprintf(cmd.OutOrStdout(), "%s\n", b)
			} else {
				printCollected(cli.NewScreen(cmd.OutOrStdout()), r)
			}
			return conclude(cmd, r.Facts())
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.Flags().StringVarP(&output, "output", "o", "", "write the plan of each failure into `directory`, or the HTML report of simrun try (default: simrun-try/collected)")
	cmd.Flags().BoolVarP(&verbose, "verbose", "v", false, "for simrun try, also print coverage and assumptions")
	return cmd
}

func printCollected(out *cli.Screen, r *hunt.Report) {
	where := ""
	if n := r.Shards; n > 0 {
		where = " in " + times(n, "shard")
	}
	if !r.Complete() {
		where += ", but the hunt is incomplete"
	}
	out.Say(0, fmt.Sprintf("%s in %s%s.", capital(kinds(len(r.Failures))), times(r.Runs, "run"), where))
	out.Say(0, boundText(r.Failed, r.Seeds))
	for _, name := range slices.Sorted(maps.Keys(r.Engines)) {
		line := "engine " + name
		if rules := r.Engines[name]; len(rules) > 0 {
			line += "; rules not checked on it: " + phrase.Ranges(rules)
		}
		out.Say(4, line)
	}
	for _, f := range r.Failures {
		out.Say(4, "\n"+out.Verdict(cmp.Or(f.Reason, "fail: "+f.Kind)))
		out.Say(4, fmt.Sprintf("  %s failed in this way, the first after %.0f CPU seconds", times(f.Runs, "run"), f.CPUSeconds))
		if f.Tier != nil {
			out.Say(4, "  "+tierText(f.Tier))
		}
		if f.Problem != "" {
			out.Say(4, "  The plan needs a different simrun build: "+f.Problem)
		}
		switch {
		case f.Try != nil:
			out.Command(2, "replay", command.HuntReplay(f.Try.File, f.Try.Engine, f.Try.Seed, f.Try.Faults))
		case f.File != "":
			out.Command(2, "replay", replayFile(f.File, f.Engine))
		case f.Plan != "":
			out.Plan(f.Plan)
		}
		if f.Logs != "" {
			out.Say(4, "  logs, on the shard's machine: "+f.Logs)
		}
	}
	if r.Summaries > 0 {
		out.Say(0, fmt.Sprintf("\n%.0f CPU seconds", r.CPUSeconds))
	}
	if n := r.AbsentRuns; n > 0 {
		out.Say(4, fmt.Sprintf("incomplete: the output of %s is missing, and may include failures. Was the start of a log rotated away?", times(n, "run")))
	}
	if len(r.Unfinished) > 0 {
		out.Say(4, "did not finish: "+strings.Join(r.Unfinished, ", "))
	}
	for _, text := range r.Errors {
		out.Say(4, text)
	}
	if len(r.Differences) > 0 {
		out.Say(4, strings.Join(r.Differences, "\n")+"\nremove the output of earlier hunts, or run all shards again with the same build and flags")
	}
	if len(r.Missing) > 0 {
		out.Say(4, "no output from: "+strings.Join(r.Missing, ", "))
	}
	if n := len(r.Unreached); r.Summaries > 0 && n > 0 {
		out.Say(4, fmt.Sprintf("%s not reached by any shard (--json lists them)", times(n, "rare code path")))
	}
	if r.Skipped > 0 {
		out.Say(4, times(r.Skipped, "line")+" skipped (not simrun output, or truncated)")
	}
}

// boundText says how many seeds failed, and how many can fail at most.
func boundText(failed, seeds int) string {
	if seeds == 0 {
		return "No new seeds ran."
	}
	return fmt.Sprintf("%s of %s failed. With 95 %% confidence, at most %s %% of all seeds fail.", group(int64(failed)), times(seeds, "seed"), percent(hunt.UpperBound(failed, seeds)))
}

// capital begins a sentence.
func capital(s string) string { return strings.ToUpper(s[:1]) + s[1:] }

// percent writes an upper bound with two significant digits. It rounds up, so that the result is still a bound.
func percent(share float64) string {
	decimals := max(0, 1-int(math.Floor(math.Log10(100*share))))
	unit := math.Pow10(decimals)
	return strconv.FormatFloat(math.Ceil(100*share*unit)/unit, 'f', decimals, 64)
}

// times returns 1 run, 2 runs.
func times(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return group(int64(n)) + " " + what + "s"
}

// group formats 81204 as 81,204.
func group(n int64) string {
	s := fmt.Sprint(n)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}
