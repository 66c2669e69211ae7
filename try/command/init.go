package command

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"trial/internal/cli"
	"trial/internal/file/atomicfile"
	"trial/internal/file/input"
	"trial/sim/service/spec"
	"trial/try/internal/runner"
)

// writeDraft is simrun try --init. It also writes the file if the project does not run yet, because the remedy belongs there.
func (t *TryCommand) writeDraft(ctx context.Context, cmd *cobra.Command, args []string) error {
	files := args
	if t.file != "" {
		files = append([]string{t.file}, args...)
	} else if len(args) == 0 {
		files = spec.ComposeFiles()
	}
	switch {
	case exists(defaultTrial):
		return input.Errorf("%s already exists; move or delete it to generate a new one", defaultTrial)
	case len(files) == 0 || cmd.ArgsLenAtDash() >= 0:
		return input.Errorf("--init needs a Compose file; run it in that file's folder, or name the file, as in: simrun try --init deploy/compose.yaml")
	case t.RealTime:
		return input.Errorf("--init needs virtual time; leave out --real-time")
	}
	unwritten := slices.DeleteFunc(append([]string{"faults", "rounds", "situations", "engine"}, t.trialFlags.names...), func(name string) bool { return name == "load-command" })
	if name := firstGiven(cmd.Flags(), unwritten...); name != "" {
		return input.Errorf("--init does not write --%s into the file; leave it out here, and pass it when you run the test", name)
	}
	trial, err := spec.ReadProject(files...)
	if err != nil {
		return err
	}
	err = cmp.Or(t.trialFlags.apply(cmd.Flags(), trial), t.options(cmd, args))
	if err != nil {
		return err
	}
	var load []string
	if t.LoadCommand != "" {
		load = trial.Loads[0].Command
	}
	seen, early := runner.Survey(ctx, trial, t.Options)
	if ctx.Err() != nil {
		return cli.ErrInterrupted
	}
	err = atomicfile.Save(defaultTrial, []byte(trial.Draft(seen, load)))
	if err != nil {
		return err
	}
	out := cmd.OutOrStdout()
	fmt.Fprint(out, trial.DescribeProject())
	if early != nil {
		fmt.Fprintf(out, "the first run did not show what every service reads and writes: %s\n", strings.TrimSpace(early.Error()))
	}
	fmt.Fprintf(out, "wrote %s; follow its comments, and then run: %s\n", defaultTrial, t.Line.Command)
	return nil
}
