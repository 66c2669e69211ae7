package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
	"trial/internal/file/input"
	"trial/sim/brokers"
	simprogram "trial/sim/linux"
	"trial/sim/service/spec"
	"trial/try/internal/report"
	"trial/try/internal/runner"
)

// confirmingRelease is the release of Apache Kafka that Trial's brokers follow by default.
const confirmingRelease = "4.4.0"

// confirmFlag makes simrun try repeat a failure in other settings.
type confirmFlag struct {
	wanted  bool
	longest time.Duration // of the run in real time
}

func (c *confirmFlag) add(f *pflag.FlagSet) {
	f.DurationVar(&c.longest, "confirm", 0, "reproduce a failure against Apache Kafka, and then in real time unless that would take longer than this `time`")
	f.Lookup("confirm").NoOptDefVal = "30m"
}

// check refuses the flag unless the trial is one run.
func (c *confirmFlag) check(f *pflag.FlagSet, trial *spec.Spec) error {
	c.wanted = f.Changed("confirm")
	switch other := firstGiven(f, "at", "keep-going"); {
	case !c.wanted:
	case c.longest < 0:
		return input.Errorf("--confirm=%v: the time limit cannot be negative; --confirm=0 skips the real-time run", c.longest)
	case other != "":
		return input.Errorf("--confirm reproduces one complete run; leave out --%s", other)
	case trial.Schedule == nil && len(trial.Kinds) > 0:
		return input.Errorf("--confirm needs a specific run: add it to the replay: command of a report, or give faults as in --faults '3s kill %s for 1s'", trial.MachineNames()[0])
	}
	return nil
}

// confirmations returns the three settings without results. That of the replay is the first.
func (t *TryCommand) confirmations() []report.Confirmation {
	own, other := report.Setting{Engine: brokers.Own, RealTime: t.RealTime}, "kafka:"+cmp.Or(t.Trial.Release, confirmingRelease)
	if t.Trial.OtherEngine() {
		own.Engine, other = t.Trial.Engine, t.Trial.Engine
	}
	list := []report.Confirmation{
		{Setting: report.Setting{Engine: brokers.Own}, Where: "in the simulation"},
		{Setting: report.Setting{Engine: other}, Where: "beside " + other},
		{Setting: report.Setting{Engine: brokers.Own, RealTime: true}, Where: "in real time"},
	}
	i := slices.IndexFunc(list, func(c report.Confirmation) bool { return c.Setting == own })
	return slices.Concat(list[i:i+1], list[:i], list[i+1:])
}

// confirmFailure adds the results of all settings to the report of a replay. The standard error gets each result at once.
func (t *TryCommand) confirmFailure(ctx context.Context, cmd *cobra.Command, args []string, rep *report.Report) {
	if rep.Verdict != report.Pass && rep.Verdict != report.Fail { // the report says why there is no failure to confirm
		return
	}
	list, failed := t.confirmations(), rep.Failed()
	list[0].Result = report.OccurredAgain
	if failed == nil {
		list[0].Result = report.DidNotOccur
	}
	for i := 1; i < len(list); i++ {
		c, before := &list[i], list[i-1]
		var other *report.Report
		var err error
		switch {
		case failed == nil:
			err = errors.New("the replay passed, so there is no failure to confirm")
		case ctx.Err() == nil:
			fmt.Fprintf(cmd.ErrOrStderr(), "%s: %s\n", before.Where, before.Result)
			other, err = t.repeat(ctx, cmd, args, failed, c)
		}
		switch {
		case other != nil && err == nil:
			rep.ConfirmedBy(other, c)
		case failed != nil && ctx.Err() != nil:
			c.Result, c.Why = report.NotTried, "the command was interrupted"
		default: // the user has not given the flags that the error may name
			c.Result, c.Why = report.NotTried, strings.TrimPrefix(strings.TrimPrefix(err.Error(), "--engine: "), "--faults: ")
		}
	}
	rep.SetConfirmations(list)
}

// repeat runs the faults of a failure in the setting of c. An error says why that is not possible.
func (t *TryCommand) repeat(ctx context.Context, cmd *cobra.Command, args []string, failed *report.Run, c *report.Confirmation) (*report.Report, error) {
	if why := simprogram.VirtualTime(); why != nil && !c.RealTime {
		return nil, why
	} else if err := t.Trial.CheckFaultsOnKafka(c.Engine); err != nil && brokers.IsOther(c.Engine) {
		return nil, err
	}
	x := *t
	x.engine, x.RealTime, x.faults = c.Engine, c.RealTime, spec.FaultsText(failed.Schedule, failed.Brief)
	x.Recorded, x.Rerun = "", nil // both are about the replay
	trial, err := cli.UnlessInterrupted(ctx, func() (*spec.Spec, error) { return x.spec(cmd, args) })
	if err != nil {
		return nil, err
	}
	folder, plan := "simulation", "starting"
	if c.RealTime {
		takes := failed.Virtual.Round(time.Second)
		if err := t.checkRealTime(trial, failed, takes); err != nil {
			return nil, err
		}
		folder, plan = "real-time", fmt.Sprint("the run takes about ", takes)
		if failed.Rounds < len(failed.Schedule) {
			plan += ", or longer if the failure appears only in a later round of faults"
		}
		plan += ". It is not sandboxed, so it can reach your network and change your files"
	} else if trial.OtherEngine() {
		folder = "kafka"
	}
	if x.Artifacts != "" {
		x.Outputs, x.Artifacts = append(slices.Clone(x.Outputs), x.Artifacts), filepath.Join(x.Artifacts, folder)
	}
	x.Line.Flags = settingFlags(c.Setting, x.Line.Flags)
	rounds, _ := runner.Prepare(trial, &x.Options)
	fmt.Fprintf(cmd.ErrOrStderr(), "%s: %s\n", c.Where, plan)
	status := cli.StartStatus(cmd.ErrOrStderr(), rounds, "rounds")
	defer status.End()
	x.Progress = func(rounds int, doing string) {
		status.Set(rounds, c.Where)
		status.Does(doing)
	}
	return runner.Repeat(ctx, trial, x.Options, failed)
}

// checkRealTime returns why a failure is not repeated in real time, or nil.
func (t *TryCommand) checkRealTime(trial *spec.Spec, failed *report.Run, takes time.Duration) error {
	if trial.ComposeFiles != nil {
		return errors.New("host names from a Compose file work only in virtual time")
	} else if err := cmp.Or(trial.CheckRealTime(), failed.Fixed.CheckRealTime()); err != nil {
		return err
	} else if takes > t.confirm.longest {
		return fmt.Errorf("it would take about %v; --confirm=%dm allows that", takes, int(takes.Minutes())+1)
	}
	return nil
}

// settingFlags returns the flags of a replay line for another setting.
func settingFlags(s report.Setting, flags []report.Flag) []report.Flag {
	flags = slices.DeleteFunc(slices.Clone(flags), func(f report.Flag) bool { return f.Name == "engine" || f.Name == "real-time" })
	flags = append(flags, report.Flag{Name: "engine", Value: s.Engine})
	if s.RealTime {
		flags = append(flags, report.Flag{Name: "real-time", Form: report.Bare})
	}
	return flags
}
