package main

import (
	"path/filepath"
	"strings"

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
