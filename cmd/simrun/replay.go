package main

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/internal/cli"
	"trial/internal/machine/lessgc"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/report"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/sim/service/failure"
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
	out, p, t := cli.NewScreen(w), &r.Plan, tallyOf(&r)
	isBrief, isLoss := stories != "" && !verbose, r.First() == run.LossRule
	if verbose {
		out.Plan(p.String() + "\n")
	} else if !isBrief || isLoss { // the story of any other failure begins with its rule
		out.Say(4, out.Verdict(headline(&r)))
	}
	var l report.Lines
	if isBrief {
		l.AddVerbatim("", stories)
	}
	if !verbose {
		l.Add("", fmt.Sprintf("seed %s, scenario %s, mode %s, %s; -v prints more", shortSeed(p.Seed), p.Scenario, p.Mode, times(len(p.Faults), "fault")))
	}
	l.Add("", fmt.Sprintf("hash %s, %s events, %v virtual", plan.SeedString(r.Hash), group(r.Events), r.Virtual), acknowledged(&r))
	if verbose || isWritten {
		l.Add("skipped", r.Missed...)
	} else if n := len(r.Missed); n > 0 && !isBrief { // a seed generates many that the fault budget skips
		l.Add("skipped", times(n, "fault"))
	}
	if !isBrief {
		l = slices.Concat(l, allowedLines(&r), t.waiverLines())
	}
	l = slices.Concat(l, t.engineLines(!isBrief), logLines(&r), t.durabilityLines())
	if !isBrief {
		l = append(l, violationLines(&r, stories)...)
	}
	show(out, 0, l)
	if !isBrief || !isLoss { // the story of a loss has told it
		out.Say(4, out.Verdict(r.Sentence()))
	}
	if r.Failed() {
		return cli.ErrVerdict
	}
	return nil
}

// allowedLines returns what has gone wrong in a run without failing it.
func allowedLines(r *run.Result) (l report.Lines) {
	if r.Lost+r.Duplicated > 0 {
		l.Add("", fmt.Sprintf("%d lost and %d duplicated within what Kafka allows", r.Lost, r.Duplicated))
	}
	for _, a := range r.Allowed {
		l.Add("allowed", fmt.Sprintf("%d %s, case %s: %s", a.Count, a.What, a.Case, a.Sentence))
	}
	l.Add("allowed loss", r.Ledger...)
	for _, x := range r.Restricted {
		l.Add("", x.String())
	}
	l.Add("not done before the end of the fault phase", r.Undone...)
	if rules := r.LogStates.Suspended(); rules != nil {
		l.Add("", fmt.Sprintf("%v, so these rules were not checked to the end: %s", r.LogStates, strings.Join(rules, " ")))
	}
	return l
}

func violationLines(r *run.Result, stories string) (l report.Lines) {
	for _, v := range r.Violations {
		l.Add("", fmt.Sprintf("%s at %v: %s", checks.RuleTitle(v.Rule), v.At, v.Reason))
		l.AddIndented(v.Events...)
		if v.Repeats > 0 {
			l.AddIndented(fmt.Sprintf("and %d more of this kind", v.Repeats))
		}
	}
	if stories != "" {
		l.AddVerbatim("", "\n"+stories+"\n")
	}
	return l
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
