package command

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/internal/machine/parallel"
	simprogram "trial/sim/linux"
	"trial/sim/report/why"
	"trial/sim/service/promise"
	"trial/try/internal/report"
	"trial/try/internal/runner"
)

// serviceFutures is lower than the default for plans, because a run with programs takes seconds.
const serviceFutures = 4

// notForWhy are the flags of simrun try that say how to search and what to write.
var notForWhy = append([]string{"rounds", "situations", "list", "budget", "shard", "strict", "keep-going", "shrink-runs", "verify", "json", "junit", "summary", "test-command", "attached",
	"init", "for", "corpus", "confirm"}, lookFlagNames...)

// hiddenInWhy have no use in why, but a replay line may contain them.
var hiddenInWhy = []string{"real-time", "keep-output"}

// WhyTry returns the command why try.
func WhyTry() *cobra.Command {
	t, futures := &TryCommand{}, 0
	cmd := &cobra.Command{
		Use:   "try [flags] {-- COMMAND... | FILE}",
		Short: "Find when a failure of simrun try became inevitable",
		Long: `why try replays a failure of simrun try up to some point in time, and then runs
several alternative continuations ("futures") with different thread scheduling.
It reports the first point after which they all violate the same guarantee in
the same way, with any record.

Take the replay: command from the report, and replace "try" with "why" or
"why try".`,
		Example: `  simrun why --seed 1 --faults '3s kill app-1 for 1s' trial.yaml`,
		RunE:    func(cmd *cobra.Command, args []string) error { return t.why(cmd, args, futures) },
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().IntVar(&futures, "futures", serviceFutures, "number of alternative continuations to run from each point in time")
	t.Command().Flags().VisitAll(func(f *pflag.Flag) {
		if !slices.Contains(notForWhy, f.Name) {
			f.Hidden = f.Hidden || slices.Contains(hiddenInWhy, f.Name)
			cmd.Flags().AddFlag(f)
		}
	})
	groupFlags(cmd, tryFlagGroups, "")
	return cmd
}

// WithWhyTry adds the word try to a command line of why that has the arguments of simrun try. The two forms are separate
// commands, because flags such as --engine and --rounds have other meanings for plans.
func WithWhyTry(args []string) []string {
	ofTry := func(arg string) bool {
		name, _, _ := strings.Cut(arg, "=")
		return slices.Contains([]string{"--seed", "--faults", "--in", "--file", "--recorded"}, name)
	}
	if len(args) < 2 || args[0] != "why" || args[1] == "try" {
		return args
	} else if slices.ContainsFunc(args, ofTry) || strings.HasSuffix(args[1], ".yaml") {
		return slices.Concat([]string{"why", "try"}, args[1:])
	}
	return args
}

func (t *TryCommand) why(cmd *cobra.Command, args []string, futures int) error {
	if err := why.CheckFutures(futures); err != nil {
		return input.Wrong(err)
	}
	err := t.SettleRepeats(cmd)
	if err != nil {
		return err
	}
	args, err = t.takeRecorded(cmd.Flags(), args)
	if err != nil {
		return err
	}
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	if why := simprogram.VirtualTime(); why != nil { // read may start the service, to detect its topics
		return input.Errorf("why needs virtual time: %v", why)
	} else if err := t.read(ctx, cmd, args); err != nil {
		return err
	}
	_, _ = runner.Prepare(t.Trial, &t.Options) // it has virtual time
	status := cli.StartStatus(cmd.ErrOrStderr(), 0, "futures")
	t.Progress = func(_ int, doing string) { status.Does(doing) }
	search := why.Options{Futures: futures, Each: parallel.Each, Progress: func(runs int) { status.Set(runs, "") }, Stop: func() bool { return ctx.Err() != nil }}
	if t.Jobs == 1 {
		search.Each = nil
	}
	cause, err := runner.Why(ctx, t.Trial, t.Options, search)
	status.End()
	out := cli.NewScreen(cmd.OutOrStdout())
	switch {
	case ctx.Err() != nil:
		if err == nil && cause.Report.Verdict != report.Interrupted { // only the cause is not known
			fmt.Fprint(out.W, cause.Report.ForTerminal(cli.Columns(cmd.OutOrStdout())).Text())
		}
		return cli.ErrInterrupted
	case err != nil:
		return err
	case cause.Report.Verdict == report.Pass:
		out.Say(0, out.Verdict("pass: no failure to explain"))
		fmt.Fprint(out.W, cause.Report.RemarksText())
	case cause.Report.Verdict == report.Stuck:
		fmt.Fprint(out.W, cause.Report.Text())
	default:
		printCause(out, cause)
	}
	return statusOfReport(cause.Report)
}

func printCause(out *cli.Screen, c *runner.Cause) {
	rep, turn := c.Report.ForTerminal(out.Width), &c.Turn
	fmt.Fprintf(out.W, "FAIL: %s\n%s\n", rep.Failure, rep.RemarksText())
	if turn.After.At == 0 {
		out.Say(0, turn.FromTheStart()+" The cause is in the code or in the workload.")
		return
	}
	out.Say(0, turn.InevitableAfter())
	if n := len(c.Events); n > 0 && c.Events[0].At > turn.Before.At {
		fmt.Fprintf(out.W, "\nAt that time:%s\n", promise.Steps(c.Events))
	} else if n > 0 {
		fmt.Fprintf(out.W, "\nThe last events before that:%s\n", promise.Steps(c.Events))
	}
	out.Say(4, "\n"+turn.Tallies())
	fmt.Fprintf(out.W, "\nlook: %s\n", rep.Look)
}
