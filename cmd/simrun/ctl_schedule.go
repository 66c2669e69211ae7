package main

import (
	"io"
	"math/rand/v2"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/control"
	"trial/cmd/simrun/internal/planfile"
	"trial/internal/file/input"
)

func drawFlags(f *pflag.FlagSet, d *control.Draw, seedUsage string) {
	f.StringVar(&d.Seed, "seed", "", seedUsage)
	f.StringVar(&d.Duration, "for", "1m", "`duration` after which all generated faults have ended")
	f.StringSliceVar(&d.Actions, "actions", nil, "generate only these `faults`, as in kill,pause (default: kill,stop,pause,cut,slow)")
	f.StringVar(&d.Topic, "topic", "", "also generate faults for the leaders and followers of this `topic`, and for the controller")
	f.BoolVar(&d.Overlap, "overlap", false, "generate several faults at the same time")
}

// draw prints the schedule of a seed, and with inject also starts it.
func (c *ctlCommand) draw(out io.Writer, d control.Draw, inject bool) error {
	schedule, err := c.Generate(d, inject)
	if err == nil {
		_, err = io.WriteString(out, schedule)
	}
	return err
}

func (c *ctlCommand) scheduleCommand() *cobra.Command {
	var d control.Draw
	cmd := &cobra.Command{
		Use: "schedule", Short: "Print a fault schedule from a seed, without running it", Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("seed") {
				d.Seed = strconv.FormatUint(uint64(rand.Uint32()), 10)
			}
			return c.draw(cmd.OutOrStdout(), d, false)
		},
	}
	drawFlags(cmd.Flags(), &d, "`seed` of the schedule (default: a random one)")
	return cmd
}

func (c *ctlCommand) runCommand() *cobra.Command {
	var d control.Draw
	var wait bool
	cmd := &cobra.Command{
		Use: "run [FILE]", Short: "Inject the faults of a schedule from a file or a seed",
		Long: `run injects the faults of a schedule. FILE lists one fault per line, as in
"2.1s kill n2 for 3s"; - is standard input. With --seed, run generates the
schedule and prints it. simrun ctl heal ends a schedule early.`,
	}
	f := cmd.Flags()
	drawFlags(f, &d, "generate the schedule from this `seed`")
	f.BoolVar(&wait, "wait", false, "return when all faults with a duration have ended, and the brokers serve again")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		switch draws := f.Changed("seed") || f.Changed("for") || f.Changed("actions") || f.Changed("topic") || f.Changed("overlap"); {
		case len(args) == 1 && !draws:
			err = c.runFile(cmd.InOrStdin(), args[0])
		case len(args) == 0 && f.Changed("seed"):
			err = c.draw(cmd.OutOrStdout(), d, true)
		default:
			return usagef("%s takes either one file with a fault schedule, or --seed with its options, as in --seed 7 --for 1m", cmd.CommandPath())
		}
		if err == nil && wait {
			err = c.Wait()
		}
		return err
	}
	return cmd
}

func (c *ctlCommand) runFile(stdin io.Reader, name string) error {
	text, err := planfile.Read(stdin, name)
	if err != nil {
		return input.Wrong(err)
	}
	return c.Inject(text + "\n") // an empty file is a schedule without faults
}
