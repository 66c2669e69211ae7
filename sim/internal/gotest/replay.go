package gotest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"

	"trial/internal/mutant"
	"trial/internal/text/escape"
	"trial/sim/detruntime"
)

// Command returns the command that runs one test of this binary with some environment variables, which may be "".
func Command(variables, test string) string {
	command := "go test"
	if variables != "" {
		command = variables + " " + command
	}
	if mutant.Overlay != "" {
		command += " -overlay " + escape.ShellWord(mutant.Overlay)
	}
	return command + Tags() + " -run " + escape.ShellWord(Exactly(test)) + " " + testedPackage()
}

// SeedVariable returns the assignment of SIM_SEED.
func SeedVariable(seed uint64) string { return EnvSeed + "=" + seedString(seed) }

// ShrunkVariables returns the assignments of SIM_SEED and SIM_SHRUNK for a shell.
func ShrunkVariables(seed uint64, shrunk string) string {
	return SeedVariable(seed) + " " + EnvShrunk + "=" + escape.ShellWord(shrunk)
}

// GivenPlan returns the file in SIM_PLAN or "", and an assignment that selects this file from any folder.
func GivenPlan() (file, variable string) {
	if file = os.Getenv(EnvPlan); file == "" {
		return "", ""
	}
	abs, err := filepath.Abs(file)
	if err != nil {
		abs = file
	}
	return file, EnvPlan + "=" + escape.ShellWord(abs)
}

func seedString(seed uint64) string { return fmt.Sprintf("0x%016x", seed) }

// Exactly returns the value of -run that selects one test or subtest.
func Exactly(test string) string {
	var run []string
	for part := range strings.SplitSeq(test, "/") {
		run = append(run, "^"+regexp.QuoteMeta(part)+"$")
	}
	return strings.Join(run, "/")
}

// Tags returns the build tags of this binary, and -race if it has the race detector, as flags.
func Tags() (flags string) {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if own := withoutTag(s.Value, detruntime.Tag); s.Key == "-tags" && own != "" {
				flags = " -tags " + own + flags
			}
			if s.Key == "-race" && s.Value == "true" {
				flags += " -race"
			}
		}
	}
	return flags
}

func withoutTag(list, tag string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(list, ","), func(t string) bool { return t == tag }), ",")
}

// testedPackage returns the package that go test has built this binary for, as an argument for go test.
func testedPackage() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		if pkg, isTest := strings.CutSuffix(info.Path, ".test"); isTest && pkg != "command-line-arguments" {
			return pkg
		}
	}
	return "."
}
