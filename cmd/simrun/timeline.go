package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
	"trial/internal/file/atomicfile"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
	"trial/sim/report/timeline"
	"trial/sim/service/failure"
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
			_ = f.Close() // it only reserves the name
			rec := recording.Run(p)
			if err := writePage(cmd, f.Name(), rec, args[0]); err != nil {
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
	err := checkPage(path, arg)
	if err != nil {
		return errors.Join(err, closeTrace())
	}
	var rec *recording.Recording
	if o.Trace == nil && o.Until == 0 {
		rec = recording.Run(p)
	} else {
		rec = recording.RunWith(p, o)
	}
	if err := errors.Join(closeTrace(), writePage(cmd, path, rec, arg)); err != nil {
		return err
	}
	err = describe(cmd.OutOrStdout(), rec.Checked, failure.Stories(rec, verbose), verbose, isPlanFile(arg))
	fmt.Fprintf(cmd.OutOrStdout(), "timeline: %s\n", path)
	return err
}

// checkPage checks the path of a page before the run, so that a wrong one is reported at once.
func checkPage(path, plan string) error {
	if path == "-" {
		return usagef("--html -: the page needs a file, as in --html run.html")
	}
	if err := mayWrite("--html", path, "run.html"); err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		if err := atomicfile.Save(path, nil); err != nil {
			return usagef("--html: %w", err)
		}
		return os.Remove(path)
	}
	if other, err := os.Stat(plan); err == nil && os.SameFile(info, other) {
		return usagef("--html %s would overwrite the plan: name another file", path)
	}
	return nil
}

// writePage writes the timeline of a run.
func writePage(cmd *cobra.Command, path string, rec *recording.Recording, arg string) error {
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
	return atomicfile.SaveFrom(path, func(w io.Writer) error { return timeline.Write(w, d) })
}

// replayLine returns the command that repeats the run, with the options that determine its plan.
func replayLine(flags *pflag.FlagSet, arg string) string {
	if arg == "-" {
		arg = "run.plan"
	}
	return cli.Command("simrun replay "+argument(arg)) + flagWords(flags, "html", "trace", "until", "verbose")
}
