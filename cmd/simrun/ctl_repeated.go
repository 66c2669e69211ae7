package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// countedValue counts how often a flag is given.
type countedValue struct {
	pflag.Value
	times int
}

// Set implements pflag.Value.
func (v *countedValue) Set(text string) error {
	v.times++
	return v.Value.Set(text)
}

// refuseRepeatedFlags makes it an error to repeat a flag of cmd that has one value. Otherwise only
// the last value would count.
func refuseRepeatedFlags(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if _, list := f.Value.(pflag.SliceValue); !list && f.Value.Type() != "bool" {
			f.Value = &countedValue{Value: f.Value}
		}
	})
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		cmd.Flags().Visit(func(f *pflag.Flag) {
			if v, ok := f.Value.(*countedValue); ok && v.times > 1 {
				err = usagef("--%s is given %d times, but takes one value; run the command once for each value", f.Name, v.times)
			}
		})
		return err
	}
}
