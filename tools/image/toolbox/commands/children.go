package commands

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"sync"
	"syscall"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"
)

// children runs the commands of a shell. Unlike bash, the shell passes SIGTERM and SIGINT on to them, and waits
// until they have ended. So a broker stops cleanly also when a script has started it without exec.
type children struct {
	mu      sync.Mutex // stays locked after a signal, so that the script does not continue
	running map[*child]bool
}

// child is a running command.
type child struct {
	process *os.Process
	done    chan struct{}
	status  int // set before done is closed
}

// newChildren starts to handle signals. A terminal sends Ctrl-C to the commands itself.
func newChildren(interactive bool) *children {
	c := &children{running: map[*child]bool{}}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	go func() {
		for s := range signals {
			if !interactive || s != syscall.SIGINT {
				os.Exit(c.stop(s.(syscall.Signal)))
			}
		}
	}()
	return c
}

// stop sends the signal to all running commands, and returns the highest of their exit codes.
func (c *children) stop(s syscall.Signal) (status int) {
	c.mu.Lock()
	list := slices.Collect(maps.Keys(c.running))
	if len(list) == 0 {
		return 128 + int(s)
	}
	for _, child := range list {
		_ = child.process.Signal(s) // it may have ended
	}
	for _, child := range list {
		<-child.done
		status = max(status, child.status)
	}
	return status
}

// run runs a command and returns its exit status.
func (c *children) run(ctx context.Context, args []string) error {
	hc := interp.HandlerCtx(ctx)
	path, err := interp.LookPathDir(hc.Dir, hc.Env, args[0])
	if err != nil {
		fmt.Fprintln(hc.Stderr, "sh:", err)
		return interp.ExitStatus(127)
	}
	command := func(path string, args []string) *exec.Cmd {
		return &exec.Cmd{Path: path, Args: args, Env: exported(hc.Env), Dir: hc.Dir, Stdin: hc.Stdin, Stdout: hc.Stdout, Stderr: hc.Stderr}
	}
	cmd := command(path, args)
	c.mu.Lock()
	if err = cmd.Start(); errors.Is(err, syscall.ENOEXEC) { // a script without #!
		cmd = command("/bin/sh", append([]string{"sh", path}, args[1:]...))
		err = cmd.Start()
	}
	if err != nil {
		c.mu.Unlock()
		fmt.Fprintln(hc.Stderr, "sh:", err)
		return interp.ExitStatus(126)
	}
	started := &child{process: cmd.Process, done: make(chan struct{})}
	c.running[started] = true
	c.mu.Unlock()

	_ = cmd.Wait() // the exit code is in ProcessState
	started.status = cmd.ProcessState.ExitCode()
	if s, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && s.Signaled() {
		started.status = 128 + int(s.Signal())
	}
	close(started.done)
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.running, started)
	if started.status != 0 {
		return interp.ExitStatus(started.status)
	}
	return nil
}

// exported returns the environment of a command. It keeps names that are not valid in a script, such as
// KAFKA_LISTENER_NAME_SECURE_SCRAM-SHA-512_SASL_JAAS_CONFIG.
func exported(env expand.Environ) []string {
	values := map[string]string{}
	for name, v := range env.Each { // a later entry replaces an earlier one
		if delete(values, name); v.IsSet() && v.Exported && v.Kind == expand.String {
			values[name] = v.String()
		}
	}
	list := []string{}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		list = append(list, name+"="+values[name])
	}
	return list
}
