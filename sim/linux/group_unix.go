//go:build unix

package linux

import (
	"os/exec"
	"strconv"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// group is a process with all that it starts.
type group struct {
	id      int
	dismiss func()
	*groupState
}

type groupState struct {
	sync.Mutex
	released bool // another process may have the id now
}

func startGroup(cmd *exec.Cmd) (group, error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return group{}, err
	}
	id := cmd.Process.Pid
	return group{id, afterCrash(`kill -9 "-$1"`, strconv.Itoa(id)), &groupState{}}, nil
}

func (g group) send(id int, sig syscall.Signal) {
	g.Lock()
	defer g.Unlock()
	if !g.released {
		_ = syscall.Kill(id, sig) // it may have ended
	}
}

func (g group) signal(sig syscall.Signal)    { g.send(g.id, sig) }
func (g group) signalAll(sig syscall.Signal) { g.send(-g.id, sig) }

func signalName(sig syscall.Signal) string { return unix.SignalName(sig) }

func (g group) pause(on bool) {
	g.signalAll(map[bool]syscall.Signal{true: syscall.SIGSTOP, false: syscall.SIGCONT}[on])
}

// release kills the rest of the group after its first process has ended.
func (g group) release() {
	g.signalAll(syscall.SIGKILL)
	g.Lock()
	defer g.Unlock()
	g.released = true
	g.dismiss()
}

func removeAfterCrash(dir string) (dismiss func()) { return afterCrash(`sleep 1; rm -rf "$1"`, dir) }

// afterCrash starts a shell that runs a command when this process has ended, also by SIGKILL, unless it was dismissed.
func afterCrash(command, argument string) (dismiss func()) {
	cmd := exec.Command("/bin/sh", "-c", "read line || { "+command+"; }", "sh", argument)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // Ctrl-C must not reach it
	in, err := cmd.StdinPipe()
	if err != nil || cmd.Start() != nil {
		return func() {} // only the cleanup after a crash is missing
	}
	return func() {
		_, _ = in.Write([]byte("\n"))
		_ = cmd.Wait()
	}
}
