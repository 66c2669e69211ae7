// Package relaunch runs a command of simrun in Trial's own image, under Docker or Podman. That gives macOS and Windows virtual time.
//
// # Invariants
//
//   - the container has no network and no socket of the engine, so the caller gets the images of services
//   - paths keep their places relative to each other
//   - the files that the container writes belong to the user
//   - no value of the user's variables is in a command line
//
// Not here: which engine works (oci), which trials need this, and which files they read (try/command).
package relaunch

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Launch describes a container. Its paths are absolute paths of the host.
type Launch struct {
	Engine, Image string
	Args          []string // of simrun
	Dir           string
	Mounts        []Mount
	// Inherited are the variables of this process, as NAME=VALUE. Set has priority, and must have no secrets.
	Inherited, Set []string
	Terminal       bool
}

var (
	variableName = regexp.MustCompile(`^[A-Za-z]\w*$`)
	// ofHost matches the variables that name programs and folders of the host.
	ofHost = regexp.MustCompile(`^(?i:PATH|TMPDIR|TE?MP|SHELL|JAVA_HOME|(LD|XDG)_\w+)$`)
)

// arguments returns the command line of the engine. The container starts as root; see BecomeUser. Older
// seccomp profiles allow process_vm_readv only with SYS_PTRACE, and SELinux in Podman's machine would forbid the mounts.
func (l Launch) arguments() []string {
	args := []string{"run", "--rm", "--init", "--interactive", "--network=none", "--user=0", "--cap-add=SYS_PTRACE", "--security-opt=label=disable",
		"--entrypoint=simrun", "--workdir=" + Path(l.Dir)}
	if l.Terminal {
		args = append(args, "--tty")
	}
	for _, m := range needed(l.Mounts) {
		args = append(args, "--mount="+m.option())
	}
	for _, v := range slices.Sorted(slices.Values(l.Inherited)) {
		name, _, _ := strings.Cut(v, "=")
		isSet := slices.ContainsFunc(l.Set, func(own string) bool { return strings.HasPrefix(own, name+"=") })
		if variableName.MatchString(name) && !ofHost.MatchString(name) && !isSet {
			args = append(args, "--env="+name)
		}
	}
	for _, v := range l.Set {
		args = append(args, "--env="+v)
	}
	return slices.Concat(args, []string{l.Image}, l.Args)
}

// stopTakes is the time that simrun gets for its report after an interrupt.
const stopTakes = 30 * time.Second

// Run returns the exit status of simrun. If stdin is nil, simrun gets a pipe that closes when ctx or this process ends.
func (l Launch) Run(ctx context.Context, stdin io.Reader, stdout, stderr io.Writer) (status int, err error) {
	cmd := exec.CommandContext(ctx, l.Engine, l.arguments()...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = stdin, stdout, stderr, stopTakes
	if stdin == nil {
		pipe, err := cmd.StdinPipe()
		if err != nil {
			return 0, err
		}
		cmd.Cancel = pipe.Close
	}
	err = cmd.Run()
	const ofEngine, killed = 125, 137
	switch status = cmd.ProcessState.ExitCode(); status {
	case -1, ofEngine:
		return 0, fmt.Errorf("%s could not run the image %s: %w", l.Engine, l.Image, err)
	case killed:
		return 0, fmt.Errorf("the container was killed; give the virtual machine of %s more memory, or try fewer --jobs", l.Engine)
	}
	return status, nil
}
