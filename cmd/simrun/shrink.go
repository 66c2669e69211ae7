package main

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"trial/checks"
	"trial/cmd/simrun/internal/hunt"
	"trial/internal/cli"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/shrink"
)

func newShrink() *cobra.Command {
	var (
		flags           planFlags
		out             string
		budget          int
		keepTimes, cold bool
		show            shrinkGoal
	)
	cmd := &cobra.Command{
		Use:   "shrink SEED|PLAN",
		Short: "Find the smallest plan that violates the same rule",
		Long: `shrink finds the smallest plan that violates the same rule. -o saves it as a
regression case for seeds/, with a one-sentence summary, room for a description,
and the expected result. With --loses or --reaches it shrinks a passing plan,
and preserves that loss case or rare code path.

It stops when no single fault can be removed, or when --budget runs out.
On another engine the defaults are --keep-times and --budget ` + fmt.Sprint(hunt.EngineShrinkBudget) + ".",
		Args: oneArg("a seed or a plan file"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if budget < 1 {
				return usagef("--budget %d: at least one run is needed", budget)
			}
			p, err := loadPlan(cmd, args[0], &flags)
			if err != nil {
				return err
			}
			f := cmd.Flags()
			if p.Engine != nil {
				if keepTimes = keepTimes || !f.Changed("keep-times"); !f.Changed("budget") {
					budget = hunt.EngineShrinkBudget
				}
			}
			ctx, stop := cli.Interruptible(cmd)
			defer stop()
			watch := cli.StartProgress(cmd.ErrOrStderr(), 0, "runs")
			o := shrink.Options{Budget: budget, Minimal: p.Engine == nil && !f.Changed("budget"), KeepTimes: keepTimes, Stop: func() bool { return ctx.Err() != nil }}
			if !o.Minimal {
				watch.Expect(budget)
			}
			var series brokers.Series
			defer series.Close()
			if cold {
				series.Close()
			}
			if p.Engine != nil {
				o.Run = func(p plan.Plan) run.Result { return hunt.RunUntil(ctx, &series, p) }
			}
			o.Progress = func(used int, best plan.Plan) {
				watch.Set(used, fmt.Sprintf("%d of %d faults left", len(best.Faults), len(p.Faults)))
			}
			err = shrinkPlan(cli.NewScreen(cmd.OutOrStdout()), p, o, show, out, watch.End)
			if shared, why := series.Shared(); why != nil {
				fmt.Fprintf(cmd.ErrOrStderr(), "only %d of the runs started from a snapshot of the brokers: %v\n", shared, why)
			}
			if ctx.Err() != nil && (err == nil || errors.Is(err, cli.ErrVerdict)) {
				return cli.ErrInterrupted
			}
			return err
		},
	}
	cmd.Flags().StringVarP(&out, "output", "o", "", "write the shrunk plan to `FILE`")
	cmd.Flags().IntVar(&budget, "budget", shrink.DefaultBudget, "maximum number of candidate runs; without this flag, single faults are removed beyond it")
	cmd.Flags().BoolVar(&keepTimes, "keep-times", false, "keep the times of the faults: no triggers such as \"after 3 acks of t-0\"")
	cmd.Flags().BoolVar(&cold, "cold", false, "with --engine: start the brokers afresh for each run, not from a snapshot")
	cmd.Flags().StringVar(&show.row, "loses", "", "shrink a plan that passes and shows this loss `CASE`, as in C2")
	cmd.Flags().StringVar(&show.probe, "reaches", "", "shrink a plan that passes and reaches this `PROBE`, a rare code path (see simrun hunt --unreached)")
	flags.register(cmd.Flags())
	return cmd
}

// shrinkGoal is the property that a passing plan must keep while it is shrunk: a loss case
// or a probe.
type shrinkGoal struct{ row, probe string }

func (s shrinkGoal) set() bool { return s.row != "" || s.probe != "" }

func (s shrinkGoal) by(r *run.Result) bool {
	return (s.row == "" || r.Shows(s.row)) && (s.probe == "" || r.Reached(s.probe))
}

// String describes the property for the comment at the top of a plan file.
func (s shrinkGoal) String() string {
	var list []string
	if s.row != "" {
		list = append(list, "loss case "+s.row)
	}
	if s.probe != "" {
		list = append(list, "probe "+s.probe)
	}
	return strings.Join(list, " and ")
}

// directives returns the comment lines that the test of seeds/ checks.
func (s shrinkGoal) directives() string {
	text := "# expect pass\n"
	if s.row != "" {
		text += "# loses " + s.row + "\n"
	}
	if s.probe != "" {
		text += "# reaches " + s.probe + "\n"
	}
	return text
}

// shrinkPlan looks for a smaller plan and prints it. It calls searched when the search has ended.
func shrinkPlan(w *cli.Screen, p plan.Plan, o shrink.Options, show shrinkGoal, out string, searched func()) error {
	if show.set() {
		o.Showing = show.by
	}
	best, res, used := shrink.Plan(p, o)
	if searched(); res.Verdict == hunt.Interrupted {
		return cli.ErrInterrupted
	}
	printEngineOf(w, &res)
	if show.set() {
		if res.Failed() || !show.by(&res) {
			w.Say(4, fmt.Sprintf("%s: nothing to shrink: the plan must pass and show %s", w.Verdict(res.Sentence()), show))
			return cli.ErrVerdict
		}
		w.Say(4, fmt.Sprintf("%d faults shrunk to %d in %d runs; the plan still passes and shows %s:\n", len(p.Faults), len(best.Faults), used, show))
		w.Plan(faultLines(&best))
		printLimit(w, used, o)
		return keep(w, best, "It shows "+show.String()+": "+sample(&res, show)+"\n", show.directives(), out)
	}
	if !res.Failed() {
		w.Say(0, w.Verdict("pass: nothing to shrink"))
		return nil
	}
	w.Say(4, w.Verdict(res.Sentence()))
	also := printAtOnce(w, &res)
	w.Say(4, fmt.Sprintf("%d faults shrunk to %d in %d runs, with a violation of the same rule (%s):\n", len(p.Faults), len(best.Faults), used, res.First()))
	w.Plan(faultLines(&best))
	printLimit(w, used, o)
	if err := keep(w, best, strings.Join(append([]string{res.Sentence()}, also...), "\n"), "# expect "+res.First()+"\n", out); err != nil {
		return err
	}
	if out != "" && p.Engine == nil {
		w.Command(0, "why", cli.Command("simrun why "+planArg(out)))
	}
	return cli.ErrVerdict
}

// printLimit says if the search has used all its runs.
func printLimit(w *cli.Screen, used int, o shrink.Options) {
	if used >= o.Budget && !o.Minimal {
		w.Say(4, fmt.Sprintf("shrinking reached its limit (--budget %d): there may be a smaller plan", o.Budget))
	}
}

// printAtOnce prints the other rules that were violated at the same time as the first one, and returns the lines.
func printAtOnce(w *cli.Screen, r *run.Result) (lines []string) {
	for _, v := range r.AtOnce() {
		lines = append(lines, fmt.Sprintf("at the same time: rule %s: %s", checks.RuleTitle(v.Rule), v.Reason))
		w.Say(4, lines[len(lines)-1])
	}
	return lines
}

// sample returns the result of the run for the loss case.
func sample(r *run.Result, show shrinkGoal) string {
	for _, a := range r.Allowed {
		if a.Case == show.row {
			return fmt.Sprintf("%d %s, %s.", a.Count, a.What, a.Sentence)
		}
	}
	for _, l := range r.AllowedLosses {
		if l.Case == show.row {
			return l.String() + "."
		}
	}
	return "(describe what happens)"
}

// keep prints the plan, or writes it as a file for seeds/: description, expected
// result, and plan.
func keep(w *cli.Screen, p plan.Plan, sentence, expect, out string) error {
	w.Say(0, "")
	if out == "" {
		w.Plan(p.String())
		return nil
	}
	story := "# " + strings.ReplaceAll(strings.TrimSpace(sentence), "\n", "\n# ") + "\n" +
		"# (Describe here each step, the cause - engine, client, checker or plan - and the fix.)\n"
	if err := writeOutput(out, story+expect+p.String()); err != nil {
		return err
	}
	w.Command(0, "replay", replayFile(out, p.Engine))
	return nil
}

// faultLines returns all faults of a plan, in the order in which they happen.
func faultLines(p *plan.Plan) string {
	if p.Minority.Action == "" {
		return p.Faults.String()
	}
	return p.Faults.String() + "  minority " + p.Minority.String() + "\n"
}
