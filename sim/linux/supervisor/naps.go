//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// Go's runtime has a monitor thread, whose sleeps would be two fifths of the stops of a program. They last from shortestNap to
// longestNap. With the shortcut they take idleNap, unless the monitor has work: it lets other goroutines run while a thread
// waits in a call of the user.
const shortestNap, longestNap = 20 * micro, 10 * milli

// lengthenNap may move the deadline of a sleep that begins.
func (t *thread) lengthenNap() {
	p, now := t.p, t.s.now
	if !p.m.slowsLoops() || !t.sleepsInGoRuntime() {
		return
	}
	if t.deadline == now+shortestNap { // the runtime has no other sleep of this length
		p.monitor = t
	}
	if t == p.monitor && t.deadline < now+longestNap && !slices.ContainsFunc(p.threads, (*thread).needsMonitor) {
		t.due, t.deadline, p.cpuAtNap = t.deadline, now+idleNap, p.cpu
	}
}

// idleNap is the length of a nap while the process computes for less than busyAfter. Only a goroutine that computes needs preemption.
const idleNap, busyAfter = 2 * second, 2 * milli

// endLongNap is called when a thread has used processor time, or spins.
func (p *Process) endLongNap(spins bool) {
	if p.monitor != nil && (spins || p.cpu > p.cpuAtNap+busyAfter) {
		p.monitor.restoreDeadline()
	}
}

// sleepsInGoRuntime recognizes runtime.usleep, which has its argument at the top of the stack. A sleep of the user passes the
// functions of a library first. Go handles SIGURG, which few other programs do.
func (t *thread) sleepsInGoRuntime() bool {
	const linkRegister = 8 // arm64 saves it there
	return t.nr == unix.SYS_NANOSLEEP && t.arg[1] == 0 && t.arg[0]-t.regs.sp() <= linkRegister && t.p.actions[unix.SIGURG].handler != sigDefault
}

// needsMonitor reports whether the thread waits in another call than those of Go's scheduler.
func (t *thread) needsMonitor() bool {
	isIdle := t.nr == unix.SYS_EPOLL_PWAIT || t.nr == unix.SYS_FUTEX && t.arg[1] == futexOpWait|futexPrivate
	return t.inCall && t != t.p.monitor && !isIdle
}

// alertMonitor is called when a thread begins to wait.
func (t *thread) alertMonitor() {
	if monitor := t.p.monitor; monitor != nil && t.needsMonitor() {
		monitor.restoreDeadline()
	}
}
