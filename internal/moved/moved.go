// Package moved starts a tool for a command that a released manual has under another path.
//
// Not here: the tools (tools).
package moved

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
)

// Go runs the go command with words and then the arguments of this process, and exits with its status.
func Go(words ...string) {
	signal.Notify(make(chan os.Signal, 1), os.Interrupt) // the tool gets Ctrl-C, too, and may still print its result
	os.Exit(status(exec.Command("go", append(words, os.Args[1:]...)...)))
}

func status(cmd *exec.Cmd) int {
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err := cmd.Run()
	if err == nil {
		return 0
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return exit.ExitCode()
	}
	fmt.Fprintln(os.Stderr, err)
	return 1
}
