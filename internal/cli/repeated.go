package cli

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/data/xslices"
)

// argsKey is the context key of the command line.
type argsKey struct{}

// Args returns the command line that Execute runs.
func Args(cmd *cobra.Command) []string {
	args, _ := cmd.Context().Value(argsKey{}).([]string)
	return args
}

// Repeat is a flag for one value that was given several different ones. The flag has only the last of them.
type Repeat struct {
	Name   string
	Values []string
}

// String leaves out the values, which may be secrets.
func (r Repeat) String() string {
	return fmt.Sprintf("--%s was given %d times; only the last value is used", r.Name, len(r.Values))
}

// Repeats returns those of the command that Execute runs.
func Repeats(cmd *cobra.Command) []Repeat {
	again := pflag.NewFlagSet("", pflag.ContinueOnError)
	again.SetOutput(io.Discard)
	again.AddFlagSet(cmd.Flags())
	var all []Repeat
	_ = again.ParseAll(Args(cmd), func(f *pflag.Flag, value string) error { // the command has accepted them
		if _, isList := f.Value.(pflag.SliceValue); f.Changed && !isList {
			r := xslices.FindOrAdd(&all, Repeat{Name: f.Name}, func(r *Repeat) bool { return r.Name == f.Name })
			r.Values = xslices.AppendNew(r.Values, value)
		}
		return nil
	})
	return xslices.Filter(all, func(r Repeat) bool { return len(r.Values) > 1 })
}
