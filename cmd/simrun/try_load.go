package main

import (
	"os"

	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/spec"
)

// loadCommandFlag is the flag that makes a program of the user the load. Unlike the flags of oneLine, it also goes with a file.
const loadCommandFlag = "load-command"

// setLoadCommand lets that flag replace the loads of a trial.
func (t *tryCommand) setLoadCommand(f *pflag.FlagSet, trial *spec.Spec) (err error) {
	if !f.Changed(loadCommandFlag) {
		return nil
	}
	if name := firstGiven(f, "key", "value", "load", "schema"); name != "" {
		return usagef("--%s describes generated records, and --load-command replaces them; give one of the two", name)
	}
	l := &spec.Load{Place: "--" + loadCommandFlag, Command: []string{t.loadCommand}}
	if !exists(t.loadCommand) {
		l.Command, err = spec.SplitCommand(t.loadCommand)
	}
	if err != nil {
		return usagef("--load-command: %v", err)
	} else if len(l.Command) == 0 {
		return usagef("--load-command is empty; name a program, as in --load-command ./smoke-test.sh")
	}
	if f.Changed("rate") {
		l.Rate = t.load.Rate
	}
	l.Dir, err = os.Getwd()
	trial.Loads = []*spec.Load{l}
	return err
}
