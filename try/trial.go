package try

import (
	"errors"
	"io"
	"slices"
)

// Trial describes a service and its promises. At most one of Package, Command and File may be set. With none of them, the
// services are those of trial.yaml, or else of the Compose file.
type Trial struct {
	// Package is a main package, as go build takes it: "." or "../cmd/billing". A path into another module is built there,
	// with the versions of that module. The build has the tags of the test, and its code is watched.
	Package string
	// Command is any program, such as "python3" or "./billing".
	Command string
	// Args are the arguments of Package or Command. {{brokers}} stands for the addresses of the brokers, which are also in
	// $KAFKA_BOOTSTRAP_SERVERS.
	Args []string
	// File is a trial.yaml or a Compose file. The fields below change its values.
	File string

	// In is the topic to which Trial sends records, and Out the topic in which each must have its effect. For a program with
	// one topic of each kind, short runs find them.
	In, Out string
	// Promises are names such as "once" or "in-order-by-key". The default for a program is "at-least-once".
	Promises []string
	// Env has variables for the service, as NAME=VALUE. It also has those of this process.
	Env []string
	// Flags are further flags of simrun try, such as "--replicas=3" or "--faults=crashes". "simrun try --help" lists them.
	Flags []string

	// Dir is the directory in which the service runs, and at which all paths begin. The default is the current one.
	Dir string
	// Progress gets a line now and then. By default Test logs those lines, and Run drops them.
	Progress io.Writer
}

func (t Trial) check() error {
	switch isProgram := t.Package != "" || t.Command != ""; {
	case t.Package != "" && t.Command != "", isProgram && t.File != "":
		return errors.New("set only one of Package, Command and File")
	case !isProgram && len(t.Args) > 0:
		return errors.New("the Args need a Package or a Command; flags of simrun try belong to Flags")
	case slices.Contains(t.Flags, "--"):
		return errors.New("the Flags have --; the program belongs to Command, and its arguments to Args")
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
