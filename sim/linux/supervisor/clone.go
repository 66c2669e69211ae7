//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

const newNamespaces = unix.CLONE_NEWNS | unix.CLONE_NEWUSER | unix.CLONE_NEWPID | unix.CLONE_NEWNET | unix.CLONE_NEWIPC |
	unix.CLONE_NEWUTS | unix.CLONE_NEWCGROUP

// cloning has the arguments of clone and its relatives.
type cloning struct {
	flags, stack, parentTID, childTID, tls uint64
	pidfd                                  uint64
	exitSignal                             unix.Signal
}

func (c cloning) has(flag uint64) bool { return c.flags&flag != 0 }

func (t *thread) cloneCall() int64 {
	a := t.arg
	return t.clone(cloning{flags: uint64(uint32(a[0])) &^ 0xff, exitSignal: unix.Signal(a[0] & 0xff), stack: a[1], parentTID: a[2], pidfd: a[2], childTID: a[cloneChildTID], tls: a[cloneTLS]})
}

// clone starts a thread or a process. The kernel's id is replaced wherever the program could see it.
func (t *thread) clone(c cloning) int64 {
	switch {
	case !t.first:
	case c.has(newNamespaces):
		t.isFree = true // in a container this call does not reach the supervisor, so it must not be an event
		return t.refuse("namespaces", unix.EPERM)
	case c.has(unix.CLONE_THREAD) != c.has(unix.CLONE_FILES):
		return t.refuse("descriptors that other than all threads of a process share (clone)", unix.EINVAL)
	case c.exitSignal > lastSignal || c.has(unix.CLONE_PIDFD) && c.has(unix.CLONE_THREAD):
		return fail(unix.EINVAL)
	case !t.mayStart(c.has(unix.CLONE_THREAD)):
		return fail(unix.EAGAIN)
	default:
		t.cloning = c
		ret := t.startChild(c)
		if ret < 0 {
			return ret
		}
	}
	if t.child.p.vforked == t {
		return blocked
	}
	t.result(1)
	if c.has(unix.CLONE_PIDFD) {
		t.store32(c.pidfd, uint32(t.openProcess(t.child.p, 0)))
	}
	return int64(t.child.id)
}

// startChild executes a clone up to the stop at which the child exists.
func (t *thread) startChild(c cloning) int64 {
	isThread := c.has(unix.CLONE_THREAD)
	// For the kernel each process is a child of the supervisor, so it sends no SIGCHLD to programs, and leaves no orphans.
	flags := c.flags&^(unix.CLONE_UNTRACED|unix.CLONE_PIDFD) | when[uint64](!isThread, unix.CLONE_PARENT|uint64(unix.SIGCHLD))
	args := [6]uint64{flags, c.stack, c.parentTID, cloneChildTID: c.childTID, cloneTLS: c.tls, 5: t.arg[5]}
	t.replace(unix.SYS_CLONE, args)
	status := t.advance(unix.PTRACE_SYSCALL, 0)
	if status.StopSignal() == syscallStop {
		var r registers
		t.getRegs(&r)
		return r.result()
	}
	real := t.newChild()
	if isThread {
		t.child = t.p.newThread(real)
	} else {
		t.child = t.p.m.newProcess(real, t.p)
		t.child.p.adopted(t, c)
		t.forked()
		t.child.p.inheritMemory()
	}
	child := t.child
	if args != t.arg {
		child.getRegs(&child.regs)
		child.regs.setCall(noCall, t.arg)
		child.regs.finish(0) // on arm64 the result has the register of the first argument
		child.changed = true
	}
	child.name, child.nice, child.policy = t.name, t.nice, t.policy
	if c.has(unix.CLONE_PARENT_SETTID) {
		t.store32(c.parentTID, uint32(child.id))
	}
	if c.has(unix.CLONE_CHILD_SETTID) {
		child.store32(c.childTID, uint32(child.id))
	}
	child.clearTID = when(c.has(unix.CLONE_CHILD_CLEARTID), c.childTID)
	return 0
}

// adopted sets how a new process relates to the thread that has started it.
func (p *Process) adopted(t *thread, c cloning) {
	p.creator, p.exitSignal, p.sharesMemory = t, c.exitSignal, c.has(unix.CLONE_VM)
	if c.has(unix.CLONE_PARENT) {
		p.parent, p.creator, p.exitSignal = t.p.parent, t.p.creator, t.p.exitSignal
	}
	if c.has(unix.CLONE_VFORK) {
		p.vforked = t
	}
}

func (t *thread) setTIDAddress() int64 {
	t.same()
	t.clearTID = t.arg[0]
	return int64(t.id)
}

func (p *Process) releaseParent() {
	if t := p.vforked; t != nil {
		p.vforked = nil
		t.wake()
	}
}
