package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/report"
	"trial/cmd/simrun/internal/try"
	"trial/sim/service/promise"
)

// serviceFutures is lower than the default for plans, because a run with programs takes seconds.
const serviceFutures = 4

// notForWhy are the flags of simrun try that say how to search and what to write.
var notForWhy = append([]string{"rounds", "situations", "keep-going", "shrink-runs", "verify", "json", "junit", "summary", "test-command", "attached"}, lookFlagNames...)

// hiddenInWhy are the flags that why accepts, as earlier releases did, but that have no use there.
var hiddenInWhy = []string{"init", "real-time", "keep-output", "for", "corpus", "confirm"}

func newWhyTry() *cobra.Command {
	t, futures := &tryCommand{}, 0
	cmd := &cobra.Command{
		Use:   "try [flags] {-- COMMAND... | FILE}",
		Short: "Find that moment for the failure of a service",
		Long: `This form of why takes the replay line of simrun try. Write why in place of try,
or before it. The futures also have other orders of threads. A future fails in
the same way if it breaks the same promise in the same way, with any record.`,
		Example: `  simrun why --seed 1 --faults '3s kill app-1 for 1s' trial.yaml`,
		RunE:    func(cmd *cobra.Command, args []string) error { return t.why(cmd, args, futures) },
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().IntVar(&futures, "futures", serviceFutures, "futures to try for each time")
	t.command().Flags().VisitAll(func(f *pflag.Flag) {
		if !slices.Contains(notForWhy, f.Name) {
			f.Hidden = f.Hidden || slices.Contains(hiddenInWhy, f.Name)
			cmd.Flags().AddFlag(f)
		}
	})
	groupFlags(cmd, tryFlagGroups)
	return cmd
}

// withWhyTry adds the word try to a command line of why that has the arguments of simrun try. The two forms are separate
// commands, because flags such as --engine and --rounds have other meanings for plans.
func withWhyTry(args []string) []string {
	ofTry := func(arg string) bool {
		name, _, _ := strings.Cut(arg, "=")
		return slices.Contains([]string{"--seed", "--faults", "--in", "--file"}, name)
	}
	if len(args) < 2 || args[0] != "why" || args[1] == "try" {
		return args
	} else if slices.ContainsFunc(args, ofTry) || strings.HasSuffix(args[1], ".yaml") {
		return slices.Concat([]string{"why", "try"}, args[1:])
	}
	return args
}

func (t *tryCommand) why(cmd *cobra.Command, args []string, futures int) error {
	if err := checkFutures(futures); err != nil {
		return err
	}
	ctx, stop := interruptible(cmd)
	defer stop()
	if err := t.read(ctx, cmd, args); err != nil {
		return err
	}
	_, _ = try.Prepare(t.trial, &t.Options) // Why refuses real time
	status := startStatus(cmd.ErrOrStderr(), 0, "futures")
	t.Progress = func(_ int, doing string) { status.does(doing) }
	search := whyOptions(ctx, futures, func(runs int) { status.set(runs, "") })
	if t.Jobs == 1 {
		search.Each = nil
	}
	cause, err := try.Why(ctx, t.trial, t.Options, search)
	status.end()
	out := newScreen(cmd.OutOrStdout())
	switch {
	case ctx.Err() != nil:
		if err == nil && cause.Report.Verdict != report.Interrupted { // only the cause is not known
			fmt.Fprint(out.w, cause.Report.ForTerminal().Text())
		}
		return errInterrupted
	case err != nil:
		return err
	case cause.Report.Verdict == report.Pass:
		out.say(0, out.verdict("pass: no failure to explain"))
		fmt.Fprint(out.w, cause.Report.Remarks())
	case cause.Report.Verdict == report.Stuck:
		fmt.Fprint(out.w, cause.Report.Text())
	default:
		printCause(out, cause)
	}
	return tryErrors[cause.Report.Verdict]
}

func printCause(out *screen, c *try.Cause) {
	rep, turn := c.Report.ForTerminal(), &c.Turn
	fmt.Fprintf(out.w, "FAIL: %s\n%s\n", rep.Failure, rep.Remarks())
	if turn.After.At == 0 {
		out.say(0, fromTheStart(turn)+" The cause is in the code, or in the load.")
		return
	}
	out.say(0, inevitableAfter(turn))
	if n := len(c.Events); n > 0 && c.Events[0].At > turn.Before.At {
		fmt.Fprintf(out.w, "\nAt that time:%s\n", promise.Steps(c.Events))
	} else if n > 0 {
		fmt.Fprintf(out.w, "\nThe last events until then:%s\n", promise.Steps(c.Events))
	}
	printTallies(out, turn)
	fmt.Fprintf(out.w, "\nlook: %s\n", rep.Look)
}
