//go:build !unix && !windows

package linux

import (
	"errors"
	"os/exec"
	"syscall"
)

// group is never started: WebAssembly has no processes.
type group struct{}

func startGroup(*exec.Cmd) (group, error)      { return group{}, errors.ErrUnsupported }
func (group) signal(syscall.Signal)            {}
func (group) signalAll(syscall.Signal)         {}
func (group) pause(bool)                       {}
func signalName(syscall.Signal) string         { return "" }
func (group) release()                         {}
func removeAfterCrash(string) (dismiss func()) { return func() {} }
