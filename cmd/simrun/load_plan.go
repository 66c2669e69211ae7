package main

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"trial/cmd/simrun/internal/planfile"
	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
)

// loadPlan returns the plan of a seed or of a plan file, with the options applied. The
// argument "-" reads a plan from standard input.
func loadPlan(cmd *cobra.Command, arg string, flags *planFlags) (plan.Plan, error) {
	if seed, err := plan.ParseSeed(arg); err == nil {
		p, err := planOfSeed(cmd, seed, flags)
		if err == nil && !cmd.Flags().Changed("scenario") {
			sayScenario(cmd, arg, p.Scenario)
		}
		return p, err
	}
	text, err := planfile.Read(cmd.InOrStdin(), arg)
	if err != nil {
		return plan.Plan{}, usagef("%q is neither a seed nor a readable plan file: %w", arg, err)
	}
	p, err := plan.ParseFor(text, flags.engine)
	if err != nil {
		return p, usagef("%s: %w", arg, err)
	}
	if err := flags.override(cmd.Flags(), &p, arg); err != nil {
		return p, err
	}
	printNotes(cmd, slices.Concat(plan.OverriddenLines(text), plan.SettingNotes(&p)))
	return p, nil
}

// noteIgnoredFlags says which configs of --set aren't simulated. It leaves out those that a seed adds.
func noteIgnoredFlags(cmd *cobra.Command, o scenario.Options) {
	given := plan.Plan{Brokers: cmp.Or(o.Brokers, plan.DefaultBrokers), Settings: o.Set, Engine: o.Engine}
	printNotes(cmd, plan.SettingNotes(&given))
}

// printNotes uses standard error, because standard output may be JSON or a plan.
func printNotes(cmd *cobra.Command, notes []string) {
	for _, note := range notes {
		cli.NewScreen(cmd.ErrOrStderr()).Say(2, "simrun: note: "+note)
	}
}

// isPlanFile reports whether loadPlan reads its argument as a file.
func isPlanFile(arg string) bool {
	_, err := plan.ParseSeed(arg)
	return err != nil
}

// planOfSeed returns the plan whose result simrun run reports for a seed. In mode lossless it runs the seed, to aim the power failure.
func planOfSeed(cmd *cobra.Command, seed uint64, flags *planFlags) (plan.Plan, error) {
	opts, err := flags.options()
	if err != nil {
		return plan.Plan{}, err
	}
	p, err := scenario.Draw(seed, opts)
	if err != nil {
		return p, input.Wrong(err)
	}
	noteIgnoredFlags(cmd, opts)
	if p.Mode == plan.Lossless {
		p = run.Aimed(p).Plan
	}
	return p, nil
}

// sayScenario warns that a seed without --scenario is not the same run as in simrun run.
func sayScenario(cmd *cobra.Command, seed, used string) {
	out := cli.NewScreen(cmd.ErrOrStderr())
	out.Say(2, fmt.Sprintf("simrun: seed %s uses the scenario %s here, but simrun run defaults to %s", seed, used, plan.Core))
	out.Command(2, "that run", cli.Command(fmt.Sprintf("simrun %s %s --scenario %s", cmd.Name(), seed, plan.Core))+flagWords(cmd.Flags()))
}
