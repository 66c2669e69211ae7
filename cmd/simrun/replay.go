package main

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/internal/cli"
	"trial/internal/lessgc"
	"trial/internal/report/explain"
	"trial/internal/report/failure"
	"trial/internal/report/recording"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

const replayHelp = `replay runs a seed or a plan file, and prints the result. To reproduce a seed,
pass the same flags as the original run, including --scenario: it defaults to
mixed here, but to core in simrun run. With -v the output starts with the plan,
up to the first empty line.

--trace writes one line per event. In it, client c1 is n101, n901 creates the
topics, and n902 does the final read. Typical lines:

  fault: kill leader of t-1 for 0.1s on [n2]
      a fault begins. Also "fault ends", "fault skipped", and "anchor:" when a
      trigger fires
  n3 fact lead {...}
      an event that the engine reports to the checkers. The prefix meta- means
      the metadata log; "broker" and "partition" are applied metadata records
  n1 log broker 2 is fenced
      a line from the broker's own log
  n1 frame c12 len=95 sum=... #N
      a request or response arrived on connection 12. --until N stops the run
      soon after this event
  n2 disk sync 29 pos=0 n=0 ok #N
      a disk operation on file 29 completed`

func newReplay() *cobra.Command {
	var (
		flags              planFlags
		trace, until, html string
		verbose            bool
	)
	cmd := &cobra.Command{
		Use:   "replay SEED|PLAN",
		Short: "Run one seed or plan again, with its trace",
		Long:  replayHelp,
		Example: `  simrun replay 0x2a --scenario core
  simrun replay 0x2a --scenario core -v | sed '/^$/q' > 0x2a.plan`,
		Args: oneArg("a seed or a plan file"),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := loadPlan(cmd, args[0], &flags)
			if err != nil {
				return err
			}
			var ro run.RunOptions
			if until != "" {
				if ro.Until, err = strconv.ParseInt(until, 10, 64); err != nil || ro.Until < 1 {
					return usagef("--until %q: write the number of an event, as the trace shows it", until)
				}
			}
			closeTrace, err := openTrace(&ro, trace, cmd.OutOrStdout())
			if err != nil {
				return err
			}
			if html != "" {
				return replayWithPage(cmd, p, ro, closeTrace, html, args[0], verbose)
			}
			watch := cli.StartProgress(cmd.ErrOrStderr(), int(p.For/clock.Second), "seconds simulated")
			now := clock.Instant(0)
			ro.OnFact = func(at clock.Instant, _ engine.NodeID, _ engine.Incarnation, _ engine.Fact) {
				if at >= now+clock.Instant(clock.Second) && at <= clock.Instant(p.For) {
					now = at
					watch.Set(int(at/clock.Instant(clock.Second)), "")
				}
			}
			if p.For >= longRun {
				lessgc.ForLongRuns(1)
			}
			res, stories := runAndTell(p, ro, verbose)
			watch.End()
			if err := closeTrace(); err != nil {
				return err
			}
			return describe(cmd.OutOrStdout(), res, stories, verbose, isPlanFile(args[0]))
		},
	}
	cmd.Flags().StringVar(&trace, "trace", "", "write the trace to `FILE`, - for standard output")
	cmd.Flags().StringVar(&until, "until", "", "stop after the event with this `NUMBER`")
	cmd.Flags().StringVar(&html, "html", "", "write the timeline of the run to `FILE`, a page for a browser")
	cmd.Flags().BoolVarP(&verbose, "verbose", "v", false, "also print the plan; for a failure of your own broker, all violations and the full event history")
	flags.register(cmd.Flags())
	return cmd
}

// runAndTell runs a plan. It also returns the story of a loss, and those of a described engine's failures.
func runAndTell(p plan.Plan, o run.RunOptions, whole bool) (run.Result, string) {
	if p.Engine == nil || !p.Engine.Described {
		res := run.Run(p, o)
		if res.First() != run.LossRule || p.Engine != nil { // recording is slow, so only a loss repeats the run for it
			return res, ""
		}
		story := explain.Verdict(recording.RunWith(p, run.RunOptions{}))
		return res, story.Text()
	}
	r := recording.RunWith(p, o)
	return r.Result, failure.Stories(r, whole)
}

func openTrace(ro *run.RunOptions, path string, stdout io.Writer) (func() error, error) {
	switch path {
	case "":
		return func() error { return nil }, nil
	case "-":
		ro.Trace = stdout
		return func() error { return nil }, nil
	}
	f, err := os.Create(path)
	if err != nil {
		return nil, usagef("--trace: %w", err)
	}
	ro.Trace = f
	return f.Close, nil
}

// describe prints the result of a run, after its plan if it is verbose. Otherwise stories replace most of the result.
func describe(w io.Writer, r run.Result, stories string, verbose, isWritten bool) error {
	if err := checkStallOfPlan(&r); err != nil {
		return err
	}
	out := cli.NewScreen(w)
	if stories != "" && !verbose {
		describeByStories(out, &r, stories, isWritten)
		return cli.ErrVerdict
	}
	if verbose {
		out.Plan(r.Plan.String() + "\n")
	} else {
		p := &r.Plan
		out.Say(4, fmt.Sprintf("%s\nseed %s, scenario %s, mode %s, %s; -v prints the plan",
			out.Verdict(headline(&r)), shortSeed(p.Seed), p.Scenario, p.Mode, times(len(p.Faults), "fault")))
	}
	out.Say(4, fmt.Sprintf("hash %s, %s events, %v virtual", plan.SeedString(r.Hash), group(r.Events), r.Virtual))
	out.Say(4, acknowledged(&r))
	for _, x := range r.Restricted {
		out.Say(8, "    "+x.String())
	}
	printMissed(out, r.Missed, verbose || isWritten)
	for _, u := range r.Undone {
		out.Say(8, "    not done before the end of the fault phase: "+u)
	}
	for _, a := range r.Allowed {
		out.Say(8, fmt.Sprintf("    %d %s, case %s: %s", a.Count, a.What, a.Case, a.Sentence))
	}
	for _, l := range r.Ledger {
		out.Say(8, "    allowed loss, "+l)
	}
	if rules := r.LogStates.Suspended(); rules != nil {
		out.Say(8, fmt.Sprintf("    %v, so these rules were not checked to the end: %s", r.LogStates, strings.Join(rules, " ")))
	}
	printExcused(out, "    ", r.Excused)
	if rules := checkedNothing(&r); rules != nil {
		out.Say(8, "    rules that checked nothing: "+strings.Join(rules, " "))
	}
	printEngineLimits(out, r.Notes, r.Unchecked)
	printDifferences(out, &r)
	printLogs(out, "", &r)
	if r.Plan.Mode == plan.Lossless {
		var d durability
		d.add(&r)
		d.print(out, "", r.Failed())
	}
	for _, v := range r.Violations {
		out.Say(4, fmt.Sprintf("%s at %v: %s", checks.RuleTitle(v.Rule), v.At, v.Reason))
		for _, e := range v.Events {
			out.Say(8, "    "+e)
		}
		if v.Repeats > 0 {
			out.Say(8, fmt.Sprintf("    and %d more of this kind", v.Repeats))
		}
	}
	if stories != "" {
		fmt.Fprint(out.W, "\n", stories, "\n")
	}
	out.Say(4, out.Verdict(r.Sentence()))
	if r.Failed() {
		return cli.ErrVerdict
	}
	return nil
}

// describeByStories prints a failure whose stories tell what happened.
func describeByStories(out *cli.Screen, r *run.Result, stories string, isWritten bool) {
	isLoss := r.First() == run.LossRule
	if isLoss {
		out.Say(4, out.Verdict(headline(r)))
	}
	fmt.Fprint(out.W, stories)
	out.Say(4, fmt.Sprintf("hash %s, %s records acknowledged; -v prints more", plan.SeedString(r.Hash), group(r.Acked)))
	if isWritten {
		printMissed(out, r.Missed, true)
	}
	_, notes := splitNotes(r.Notes)
	printEngineLimits(out, notes, nil)
	printLogs(out, "", r)
	if isLoss { // the story has told it
		printUnsafe(out, "", r.Risks)
	} else {
		out.Say(4, out.Verdict(r.Sentence()))
	}
}

// printMissed prints the faults and actions that had no effect, or only their number. A seed generates many that the
// fault budget skips.
func printMissed(out *cli.Screen, missed []string, inFull bool) {
	if !inFull && len(missed) > 0 {
		out.Say(8, "    skipped: "+times(len(missed), "fault")+", which -v lists")
		return
	}
	for _, m := range missed {
		out.Say(8, "    skipped: "+m)
	}
}

func newScenarios() *cobra.Command {
	return &cobra.Command{
		Use:   "scenarios",
		Short: "List the scenarios",
		Args:  noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			out := cli.NewScreen(cmd.OutOrStdout())
			for _, s := range scenario.Scenarios {
				out.Say(14, fmt.Sprintf("%-13s %s", s.Name, s.Doc))
			}
			return nil
		},
	}
}
