package try

import (
	"errors"
	"io"
	"slices"
)

// Trial describes a service and the guarantees to check. Set at most one of Package, Command and File. If none is set,
// the services come from trial.yaml, or else from the Compose file.
type Trial struct {
	// Package is a main package, as passed to go build: "." or "../cmd/billing". A package in another module is built
	// with that module's dependency versions. The build uses the test's build tags, and the code is instrumented.
	Package string
	// Command is any program, such as "python3" or "./billing".
	Command string
	// Args are the arguments for Package or Command. {{brokers}} expands to the broker addresses, which are also in
	// $KAFKA_BOOTSTRAP_SERVERS.
	Args []string
	// File is a trial.yaml or a Compose file. The fields below override its values.
	File string

	// In is the topic that Trial sends input records to. Out is the topic in which each record's output must appear. If
	// a program uses one topic of each kind, Trial can detect them in short probe runs.
	In, Out string
	// Promises are the guarantees to check, such as "once" or "in-order-by-key". The default for a program is
	// "at-least-once".
	Promises []string
	// Env adds NAME=VALUE variables to the environment that the service inherits from this process.
	Env []string
	// Flags are further flags of simrun try, such as "--replicas=3" or "--faults=crashes". "simrun try --help" lists them.
	Flags []string

	// Dir is the service's working directory, and the base for all relative paths. The default is the current
	// directory.
	Dir string
	// Progress receives occasional progress lines. By default, Test logs them and Run discards them.
	Progress io.Writer
}

func (t Trial) check() error {
	switch isProgram := t.Package != "" || t.Command != ""; {
	case t.Package != "" && t.Command != "", isProgram && t.File != "":
		return errors.New("set only one of Package, Command and File")
	case !isProgram && len(t.Args) > 0:
		return errors.New("the field Args requires Package or Command; put flags for simrun try in Flags")
	case slices.Contains(t.Flags, "--"):
		return errors.New("the field Flags must not contain --; put the program in Command and its arguments in Args")
	}
	return nil
}

// arguments returns those of simrun.
func (t Trial) arguments() []string {
	args := []string{"try", "--attached", "--json"}
	add := func(flag string, values ...string) {
		for _, value := range values {
			if value != "" {
				args = append(args, "--"+flag+"="+value)
			}
		}
	}
	add("file", t.File)
	add("in", t.In)
	add("out", t.Out)
	add("promise", t.Promises...)
	add("env", t.Env...)
	args = append(args, t.Flags...)
	if t.Package != "" {
		return slices.Concat(args, []string{"--", "go", "run"}, tagFlags(), []string{t.Package}, t.Args)
	} else if t.Command == "" {
		return args
	}
	return slices.Concat(args, []string{"--", t.Command}, t.Args)
}
