package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
	"trial/internal/phrase"
	"trial/internal/report/failure"
	"trial/internal/report/recording"
	"trial/internal/report/timeline"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

func newShow() *cobra.Command {
	var flags planFlags
	cmd := &cobra.Command{
		Use:   "show SEED|PLAN",
		Short: "Show the timeline of one run in the browser",
		Long: `show runs a seed or a plan and opens its timeline in the browser: who led when,
which nodes were down or partitioned, what clients sent and received, and what led
to a failure. It prints the path of the page, a temporary file. To keep it:
simrun replay --html FILE.`,
		Args: oneArg("a seed or a plan file"),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := loadPlan(cmd, args[0], &flags)
			if err != nil {
				return err
			}
			f, err := os.CreateTemp("", "simrun-*.html")
			if err != nil {
				return err
			}
			rec := recording.Run(p)
			if err := writePage(cmd, f, rec, args[0]); err != nil {
				return err
			}
			out := cli.NewScreen(cmd.OutOrStdout())
			out.Say(4, out.Verdict(rec.Checked.Sentence()))
			printEngineOf(out, &rec.Checked)
			out.Say(0, f.Name())
			openBrowser("file://" + filepath.ToSlash(f.Name()))
			return nil
		},
	}
	flags.register(cmd.Flags())
	return cmd
}

// replayWithPage runs a plan, describes the result, and writes its timeline.
func replayWithPage(cmd *cobra.Command, p plan.Plan, o run.RunOptions, closeTrace func() error, path, arg string, verbose bool) error {
	f, err := openPage(path, arg)
	if err != nil {
		return errors.Join(err, closeTrace())
	}
	var rec *recording.Recording
	if o.Trace == nil && o.Until == 0 {
		rec = recording.Run(p)
	} else {
		rec = recording.RunWith(p, o)
	}
	if err := errors.Join(closeTrace(), writePage(cmd, f, rec, arg)); err != nil {
		return err
	}
	err = describe(cmd.OutOrStdout(), rec.Checked, failure.Stories(rec, verbose), verbose, isPlanFile(arg))
	fmt.Fprintf(cmd.OutOrStdout(), "timeline: %s\n", path)
	return err
}

// openPage opens the file of a page before the run, so that a wrong path is reported at once.
func openPage(path, plan string) (*os.File, error) {
	if path == "-" {
		return nil, usagef("--html -: the page needs a file, as in --html run.html")
	}
	if err := mayWrite("--html", path, "run.html"); err != nil {
		return nil, err
	}
	if info, err := os.Stat(path); err == nil {
		if other, err := os.Stat(plan); err == nil && os.SameFile(info, other) {
			return nil, usagef("--html %s would overwrite the plan: name another file", path)
		}
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o644)
	if err != nil {
		return nil, usagef("--html: %w", err)
	}
	return f, nil
}

// writePage writes the timeline of a run and closes the file.
func writePage(cmd *cobra.Command, f *os.File, rec *recording.Recording, arg string) error {
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	d := timeline.OfTest(rec, timeline.Extra{Story: verdictStory(ctx, rec)})
	d.Run.Title, d.Run.Replay = filepath.Base(arg), replayLine(cmd.Flags(), arg)
	if _, err := plan.ParseSeed(arg); err == nil {
		d.Run.Title = "seed " + arg
	}
	if e := rec.Plan.Engine; e != nil {
		d.Run.Title += " on " + e.Name
		d.Run.Plan = "# not checked on this engine: " + phrase.Ranges(rec.Checked.Unchecked) + "\n" + d.Run.Plan
	}
	return errors.Join(f.Truncate(0), timeline.Write(f, d), f.Close())
}

// replayLine returns the command that repeats the run, with the options that determine its plan.
func replayLine(flags *pflag.FlagSet, arg string) string {
	if arg == "-" {
		arg = "run.plan"
	}
	return cli.Command("simrun replay "+argument(arg)) + flagWords(flags, "html", "trace", "until", "verbose")
}
