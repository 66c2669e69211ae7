//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// controlJob does what a signal does at once, even if it is blocked or has a handler.
func (p *Process) controlJob(sig unix.Signal) {
	if stopping.has(sig) {
		p.discard(bit(unix.SIGCONT))
	} else if sig == unix.SIGCONT {
		p.discard(stopping)
		p.proceed()
	}
}

// stop keeps the threads of the process from running until SIGCONT.
func (p *Process) stop(sig unix.Signal) {
	if !p.stopped && (sig == unix.SIGSTOP || !p.isOrphaned()) {
		p.stopped = true
		p.changeState(unix.WaitStatus(sig)<<8 | 0x7f)
	}
}

func (p *Process) proceed() {
	if !p.stopped {
		return
	}
	p.stopped = false
	for _, t := range p.held {
		t.wake()
	}
	p.held = nil
	p.changeState(0xffff)
}

// isOrphaned reports whether the group of the process has no parent in its session that could continue it.
func (p *Process) isOrphaned() bool {
	return !slices.ContainsFunc(p.m.processes, func(o *Process) bool {
		return !o.ended && o.group == p.group && o.parent != nil && o.parent.group != o.group && o.parent.session == o.session
	})
}

// about returns a value of the process that the first argument names.
func (t *thread) about(value func(*Process) int) int64 {
	if p := t.process(t.int(0)); p != nil {
		return int64(value(p))
	}
	return fail(unix.ESRCH)
}

func (t *thread) setpgid() int64 {
	p, group := t.process(t.int(0)), t.int(1)
	if p != nil && group == 0 {
		group = p.id
	}
	switch {
	case group < 0:
		return fail(unix.EINVAL)
	case p == nil || p != t.p && p.parent != t.p:
		return fail(unix.ESRCH)
	case p.session != t.p.session || p.session == p.id:
		return fail(unix.EPERM)
	case p != t.p && p.hasExecuted:
		return fail(unix.EACCES)
	case group != p.id && !slices.ContainsFunc(p.m.processes, func(o *Process) bool { return o.group == group && o.session == p.session }):
		return fail(unix.EPERM)
	}
	p.group = group
	return 0
}

func (t *thread) setsid() int64 {
	p := t.p
	if slices.ContainsFunc(p.m.processes, func(o *Process) bool { return o.group == p.id }) {
		return fail(unix.EPERM)
	}
	p.group, p.session = p.id, p.id
	return int64(p.id)
}
