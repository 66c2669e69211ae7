package main

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// argument returns the argument of replay, shrink or show, a seed or the name of a plan file, for a
// shell.
func argument(arg string) string {
	if _, err := plan.ParseSeed(arg); err == nil {
		return arg
	}
	return planArg(arg)
}

// planArg returns the name of a plan file as an argument of replay and shrink. A name that looks like
// a seed or a flag gets its folder.
func planArg(file string) string {
	if _, err := plan.ParseSeed(file); err == nil || strings.HasPrefix(file, "-") {
		file = "." + string(filepath.Separator) + file
	}
	return scenario.ShellWord(file)
}

// flagWords returns the flags of the command line as a user types them, each after a space.
func flagWords(flags *pflag.FlagSet, without ...string) (line string) {
	flags.Visit(func(f *pflag.Flag) {
		switch list, isList := f.Value.(pflag.SliceValue); {
		case slices.Contains(without, f.Name):
		case isList:
			line += repeated("--"+f.Name, list.GetSlice())
		case f.NoOptDefVal == "":
			line += repeated("--"+f.Name, []string{f.Value.String()})
		case f.NoOptDefVal == f.Value.String():
			line += " --" + f.Name
		default:
			line += " --" + f.Name + "=" + f.Value.String()
		}
	})
	return line
}
