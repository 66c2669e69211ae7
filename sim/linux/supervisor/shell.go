//go:build linux && (amd64 || arm64)

package supervisor

import (
	"path"
	"slices"
	"syscall"
)

// shells are the programs that pass no signal on to the commands for which they wait.
var shells = []string{"sh", "dash", "bash", "ash", "zsh"}

// SignalService sends a signal to the process. If that is a shell without a trap for it, the commands of the shell get it
// first, and the shell only when they have ended. Otherwise it would die, and its machine with it, before they could stop cleanly.
// A shell that is process 1 ignores the signal, as in a container.
func (p *Process) SignalService(sig syscall.Signal) {
	p.m.Progress()
	_ = p.m.s.guard(func() { p.signalService(siginfo{signal: int32(sig), code: sentByKill, pid: initID, uid: userID}) }) // Step reports a failure
}

func (p *Process) signalService(info siginfo) {
	commands := slices.DeleteFunc(slices.Clone(p.m.processes), func(c *Process) bool { return c.parent != p || c.ended })
	if len(commands) == 0 || p.id == initID || !slices.Contains(shells, path.Base(p.exe)) || p.actions[info.signal].handler != sigDefault {
		p.signal(info)
		return
	}
	left := len(commands)
	for _, c := range commands {
		c.atEnd = append(c.atEnd, func() {
			left--
			if left == 0 {
				p.signal(info)
			}
		})
	}
	for _, c := range commands {
		c.signalService(info)
	}
}
