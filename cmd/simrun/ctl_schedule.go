package main

import (
	"io"
	"math/rand/v2"
	"net/http"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/textfile"
	"trial/sim/climate"
)

// ctlDraw has the options of a generated schedule, as the control API has them.
type ctlDraw struct {
	Seed     string   `json:"seed"`
	Duration string   `json:"duration"`
	Actions  []string `json:"actions"`
	Topic    string   `json:"topic"`
	Overlap  bool     `json:"overlap"`
}

// ctlScheduled is the part of the schedules that has not begun.
type ctlScheduled struct {
	Pending []string
	Running bool
}

// schedulePoll is the interval at which run --wait asks whether the schedule has ended.
const schedulePoll = 50 * time.Millisecond

func (d *ctlDraw) flags(f *pflag.FlagSet, seedUsage string) {
	f.StringVar(&d.Seed, "seed", "", seedUsage)
	f.StringVar(&d.Duration, "for", "1m", "`duration` after which all generated faults have ended")
	f.StringSliceVar(&d.Actions, "actions", nil, "generate only these `faults`, as in kill,pause (default: kill,stop,pause,cut,slow)")
	f.StringVar(&d.Topic, "topic", "", "also generate faults for the leaders and followers of this `topic`, and for the controller")
	f.BoolVar(&d.Overlap, "overlap", false, "generate several faults at the same time")
}

// draw sends the options of a schedule to a path of the control API, and prints the schedule.
func (c *ctlCommand) draw(out io.Writer, path string, d ctlDraw) error {
	seed, err := climate.ParseSeed(d.Seed)
	if err != nil {
		return usageError{err}
	}
	d.Seed = strconv.FormatUint(seed, 10)
	var got struct{ Schedule string }
	if err := c.call(http.MethodPost, path, d, &got); err != nil {
		return err
	}
	_, err = io.WriteString(out, got.Schedule)
	return err
}

func (c *ctlCommand) scheduleCommand() *cobra.Command {
	var d ctlDraw
	cmd := &cobra.Command{
		Use: "schedule", Short: "Print a fault schedule from a seed, without running it", Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !cmd.Flags().Changed("seed") {
				d.Seed = strconv.FormatUint(uint64(rand.Uint32()), 10)
			}
			return c.draw(cmd.OutOrStdout(), "schedule", d)
		},
	}
	d.flags(cmd.Flags(), "`seed` of the schedule (default: a random one)")
	return cmd
}

func (c *ctlCommand) runCommand() *cobra.Command {
	var d ctlDraw
	var wait bool
	cmd := &cobra.Command{
		Use: "run [FILE]", Short: "Inject the faults of a schedule from a file or a seed",
		Long: `run injects the faults of a schedule. FILE has one on each line, as in
"2.1s kill n2 for 3s"; - is the standard input. With --seed run generates the
schedule and prints it. simrun ctl heal ends a schedule early.`,
	}
	f := cmd.Flags()
	d.flags(f, "generate the schedule from this `seed`")
	f.BoolVar(&wait, "wait", false, "return when all faults with a duration have ended, and the brokers serve again")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		switch draws := f.Changed("seed") || f.Changed("for") || f.Changed("actions") || f.Changed("topic") || f.Changed("overlap"); {
		case len(args) == 1 && !draws:
			err = c.runFile(cmd.InOrStdin(), args[0])
		case len(args) == 0 && f.Changed("seed"):
			err = c.draw(cmd.OutOrStdout(), "faults", d)
		default:
			return usagef("%s takes either one file with a fault schedule, or --seed with its options, as in --seed 7 --for 1m", cmd.CommandPath())
		}
		for state := (ctlScheduled{Running: wait}); err == nil && state.Running; {
			time.Sleep(schedulePoll)
			err = c.call(http.MethodGet, "schedule", nil, &state)
		}
		return err
	}
	return cmd
}

func (c *ctlCommand) runFile(stdin io.Reader, name string) error {
	text, err := readPlanText(stdin, name)
	if err != nil {
		return usageError{err}
	}
	return c.inject(textfile.Text(text) + "\n") // an empty file is a schedule without faults
}
