package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"trial/checks"
	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/internal/machine/parallel"
	"trial/sim/cluster/scenario"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/sim/report/why"
	"trial/try/command"
)

func newWhy() *cobra.Command {
	var (
		flags   planFlags
		futures int
	)
	cmd := &cobra.Command{
		Use:   "why SEED|PLAN",
		Short: "Find the moment after which a failure was inevitable",
		Long: `why finds the point in a failing run after which the failure was inevitable. It
reruns the seed or plan many times. Each rerun (a "future") is identical up to
some time, and then uses different latencies and random choices. Half of the
futures inject no further faults. why prints the earliest time after which every
future violates the same rule first, and what happened at that time.

Shrink the plan first (simrun shrink): a small plan gives a faster and clearer
answer.

For a service, take the replay line of simrun try and replace "try" with "why".`,
		Example: `  simrun why failure.plan
  simrun why 0x2a --futures 32
  simrun why --seed 1 --faults '3s kill app-1 for 1s' trial.yaml`,
		Args: oneArg("a seed or a plan file"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := why.CheckFutures(futures); err != nil {
				return input.Wrong(err)
			}
			p, err := loadPlan(cmd, args[0], &flags)
			if err != nil {
				return err
			}
			if p.Engine != nil {
				return usagef("why needs hundreds of runs, so it works only with Trial's own engine (--engine trial); on %s use simrun shrink and simrun explain", p.Engine.Name)
			}
			rec := recording.Run(p)
			out := cli.NewScreen(cmd.OutOrStdout())
			if !rec.Checked.Failed() {
				out.Say(0, out.Verdict("pass: no failure to explain"))
				return nil
			}
			ctx, stop := cli.Interruptible(cmd)
			defer stop()
			watch := cli.StartProgress(cmd.ErrOrStderr(), 0, "futures")
			turn := why.Search(rec, why.Options{Futures: futures, Each: parallel.Each, Progress: func(runs int) { watch.Set(runs, "") }, Stop: func() bool { return ctx.Err() != nil }})
			watch.End()
			if !turn.Whole {
				return cli.ErrInterrupted
			}
			printTurn(out, rec, &turn)
			if len(p.Faults) > fewFaults {
				out.Say(0, fmt.Sprintf("\nThe plan has %d faults. With a smaller plan the answer is clearer:", len(p.Faults)))
				line := "simrun shrink " + argument(args[0])
				for _, f := range given(cmd.Flags(), []string{"futures"}) {
					line += " " + scenario.ShellWord(f)
				}
				out.Command(0, "shrink", cli.Command(line+" -o small.plan"))
				out.Command(0, "why", cli.Command("simrun why small.plan"))
			}
			return cli.ErrVerdict
		},
	}
	cmd.Flags().IntVar(&futures, "futures", why.Futures, "reruns to try from each point in time")
	flags.register(cmd.Flags())
	cmd.AddCommand(command.WhyTry())
	return cmd
}

// fewFaults is the largest number of faults of a plan that needs no shrinking.
const fewFaults = 3

// printTurn prints when a failure became inevitable, and what happened then.
func printTurn(out *cli.Screen, rec *recording.Recording, t *why.Turn) {
	out.Say(4, out.Verdict(rec.Checked.Sentence()))
	printAtOnce(out, &rec.Checked)
	out.Say(0, "")
	if t.After.At == 0 {
		out.Say(0, t.FromTheStart()+" The cause is in the rest of the plan, or in the code.")
		return
	}
	out.Say(0, t.InevitableAfter())
	var steps []explain.Step
	if v := rec.Result.Violations; len(v) > 0 {
		steps = explain.Happened(rec, v[0], t.After.At)
	} else {
		steps = explain.Happened(rec, checks.Violation{Seq: -1, Offset: -1, At: t.After.At}, t.After.At)
	}
	if len(steps) > 0 {
		out.Say(0, "\nAt that time:")
		for _, s := range steps {
			out.Say(4, "  "+s.Text)
		}
	}
	out.Say(4, "\n"+t.Tallies())
}
