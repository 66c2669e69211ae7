// Package commands has the commands that start scripts, wait strategies and health checks run in a Kafka
// container. Each has only the common options, and rejects the others.
//
// Not here: the broker, which is simrun.
package commands

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"github.com/u-root/u-root/pkg/core"
	"github.com/u-root/u-root/pkg/core/cat"
	"github.com/u-root/u-root/pkg/core/chmod"
	"github.com/u-root/u-root/pkg/core/cp"
	"github.com/u-root/u-root/pkg/core/ls"
	"github.com/u-root/u-root/pkg/core/mkdir"
	"github.com/u-root/u-root/pkg/core/mv"
	"github.com/u-root/u-root/pkg/core/rm"
	"github.com/u-root/u-root/pkg/core/touch"
	"mvdan.cc/sh/v3/interp"
)

// Command runs with the arguments after its name. An interp.ExitStatus sets the exit code without a message.
type Command func(args []string) error

// System are the commands of a Unix system.
var System = map[string]Command{
	"sh": shell, "bash": shell,
	"echo": builtin("echo"), "printf": builtin("printf"), "test": builtin("test"), "true": builtin("true"), "false": builtin("false"),
	"cat": coreutil(cat.New), "chmod": coreutil(chmod.New), "cp": coreutil(cp.New), "ls": coreutil(ls.New),
	"mkdir": coreutil(mkdir.New), "mv": coreutil(mv.New), "rm": coreutil(rm.New), "touch": coreutil(touch.New),
	"cut": cut, "grep": grep, "sed": sed,
	"env": env, "hostname": hostname, "nc": nc, "sleep": sleep,
}

// Kafka are the commands that have the names of Kafka's scripts, with or without .sh.
var Kafka = map[string]Command{
	"kafka-broker-api-versions": apiVersions, "kafka-cluster": cluster, "kafka-configs": configs, "kafka-topics": topics,
	"kafka-storage": storage, "zookeeper-server-start": zooKeeperPort,
}

// Run runs the command that argv[0] names, and returns its exit code.
func Run(argv []string) int {
	name := strings.TrimSuffix(filepath.Base(argv[0]), ".sh")
	command := System[name]
	if command == nil {
		command = Kafka[name]
	}
	if command == nil {
		names := slices.Concat(slices.Sorted(maps.Keys(System)), slices.Sorted(maps.Keys(Kafka)))
		fmt.Fprintf(os.Stderr, "%s: start this program by one of the names %s\n", name, strings.Join(names, ", "))
		return 127
	}
	err := command(argv[1:])
	var status interp.ExitStatus
	switch {
	case err == nil, errors.Is(err, pflag.ErrHelp):
		return 0
	case errors.As(err, &status):
		return int(status)
	}
	fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
	return 1
}

// coreutil returns a command of u-root.
func coreutil(create func() core.Command) Command {
	return func(args []string) error { return create().Run(args...) }
}

// builtin returns a builtin of the shell as a command.
func builtin(name string) Command {
	return func(args []string) error { return shell(append([]string{"-c", name + ` "$@"`, name}, args...)) }
}

// flagSet has the options of a command.
type flagSet struct{ *pflag.FlagSet }

func newFlags(name string) flagSet { return flagSet{pflag.NewFlagSet(name, pflag.ContinueOnError)} }

// parse reads the arguments. The error lists the options that exist.
func (f flagSet) parse(args []string) error {
	err := f.Parse(args)
	if err != nil && !errors.Is(err, pflag.ErrHelp) {
		return fmt.Errorf("%w\nIn this image the command has only these options:\n%s", err, strings.TrimRight(f.FlagUsages(), "\n"))
	}
	return err
}

// inputs calls read with each file, or with the standard input if there is none.
func inputs(files []string, read func(io.Reader) error) error {
	if len(files) == 0 {
		return read(os.Stdin)
	}
	for _, name := range files {
		f, err := os.Open(name)
		if err != nil {
			return err
		}
		if err := errors.Join(read(f), f.Close()); err != nil {
			return err
		}
	}
	return nil
}
