package main

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"trial/checks/history"
	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/internal/machine/parallel"
	"trial/sim/cluster/plan"
	"trial/sim/report/explain"
	"trial/sim/report/recording"
	"trial/sim/report/why"
	"trial/sim/service/failure"
)

// explainFlags select what simrun explain tells. Without them it explains the verdict.
type explainFlags struct{ record, partition, group string }

func newExplain() *cobra.Command {
	var (
		flags planFlags
		about explainFlags
	)
	cmd := &cobra.Command{
		Use:   "explain SEED|PLAN",
		Short: "Explain in a few sentences what happened in a run",
		Long: `explain runs a seed or a plan, and prints the events that led to its verdict in
at most twenty lines. --record, --partition and --group follow one record,
partition or consumer group instead.`,
		Example: `  simrun explain 0x2a
  simrun explain failure.plan --record 1/33`,
		Args: oneArg("a seed or a plan file"),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := loadPlan(cmd, args[0], &flags)
			if err != nil {
				return err
			}
			story, r, err := about.story(cmd, p)
			if err != nil {
				return err
			}
			text := story.Text()
			if about == (explainFlags{}) {
				text = cmp.Or(failure.Stories(r, false), text)
			}
			fmt.Fprint(cmd.OutOrStdout(), text)
			printEngineOf(cli.NewScreen(cmd.OutOrStdout()), &r.Checked)
			return nil
		},
	}
	cmd.Flags().StringVar(&about.record, "record", "", "follow a record, as in `1/33`: record 33 of producer 1")
	cmd.Flags().StringVar(&about.partition, "partition", "", "follow a partition, as in `t-0`")
	cmd.Flags().StringVar(&about.group, "group", "", "follow a consumer group, as in `g1`")
	flags.register(cmd.Flags())
	return cmd
}

// story runs the plan and returns the selected story. A name that does not exist is a usage error.
func (f *explainFlags) story(cmd *cobra.Command, p plan.Plan) (s explain.Story, r *recording.Recording, err error) {
	if f.group != "" && p.Engine != nil {
		return s, nil, usagef("--group: the coordinators of %s do not show their state; simrun show displays what each member owned and committed", p.Engine.Name)
	}
	if f.record != "" && f.partition+f.group != "" || f.partition != "" && f.group != "" {
		return s, nil, usagef("explain follows one thing at a time: choose --record, --partition or --group")
	}
	var record history.RecordID
	if f.record != "" {
		if record, err = explain.ParseRecord(f.record); err != nil {
			return s, nil, usagef("--record: %w", err)
		}
	}
	r = recording.Run(p)
	switch {
	case f.record != "":
		s, err = explain.Record(r, record)
	case f.partition != "":
		s, err = explain.Partition(r, f.partition)
	case f.group != "":
		s, err = explain.Group(r, f.group)
	default:
		ctx, stop := cli.Interruptible(cmd)
		defer stop()
		s = verdictStory(ctx, r)
	}
	if err != nil {
		return s, nil, input.Wrong(err)
	}
	return s, r, nil
}

// verdictStory explains the verdict of a run. For a failure it says since when it was inevitable.
func verdictStory(ctx context.Context, r *recording.Recording) explain.Story {
	s := explain.Verdict(r)
	why.Mark(&s, r, why.Options{Each: parallel.Each, Stop: func() bool { return ctx.Err() != nil }})
	return s
}
