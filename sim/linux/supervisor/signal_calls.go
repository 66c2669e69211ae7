//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

func (t *thread) sigaction() int64 {
	sig, next, size := unix.Signal(t.int(0)), t.arg[1], t.arg[3]
	if next == 0 || size != 8 || sig < 1 || sig > lastSignal || unblockable.has(sig) {
		return native
	}
	b := t.load(next, 16)
	if t.faulted {
		return native
	}
	t.p.actions[sig] = sigaction{le.Uint64(b), le.Uint64(b[8:])}
	if t.p.ignores(sig) {
		t.p.discard(bit(sig))
	}
	return native
}

func (t *thread) sigpending() int64 {
	t.store64(t.required(t.arg[0]), uint64(t.pending|t.p.signals.pending))
	return 0
}

func (t *thread) sigsuspend() int64 {
	t.maskWhileWaiting(t.required(t.arg[0]))
	return blocked
}

// takeSignal consumes a pending signal of a set.
func (t *thread) takeSignal(set sigset) (siginfo, bool) {
	info, ok := t.signalQueue.take(set)
	if !ok {
		info, ok = t.p.signals.take(set)
	}
	t.p.delivered(info)
	return info, ok
}

func (t *thread) sigtimedwait() int64 {
	set, to, timeout := sigset(t.load64(t.required(t.arg[0]))), t.arg[1], t.arg[2]
	t.waitAtMost(t.loadTime(timeout, 1))
	info, ok := t.takeSignal(set)
	switch {
	case ok:
		t.store(to, bytesOf(&info))
		return int64(info.signal)
	case t.expired():
		t.rest()
		return fail(unix.EAGAIN)
	}
	return blocked
}

// signalFile is a signalfd. It has the signals of the thread that reads it.
type signalFile struct {
	inert
	m   *Machine
	f   *file
	set sigset
}

func (t *thread) signalfd(flags uint64) int64 {
	m, fd, set := t.p.m, t.int(0), sigset(t.load64(t.required(t.arg[1])))
	s, exists := objectOf[*signalFile](t.file(0))
	switch {
	case fd != -1 && t.file(0) == nil:
		return fail(unix.EBADF)
	case t.faulted || flags&^(unix.SFD_CLOEXEC|unix.SFD_NONBLOCK) != 0 || fd != -1 && !exists:
		return fail(unix.EINVAL)
	case exists:
		s.set = set
		s.f.changed()
		return int64(fd)
	}
	s = &signalFile{m: m, set: set}
	s.f = &file{object: s}
	m.signalFiles = append(m.signalFiles, s.f)
	return t.descriptor(s.f, flags)
}

func (s *signalFile) close() { s.m.signalFiles = without(s.m.signalFiles, s.f) }

func (s *signalFile) events() uint32 {
	t := s.m.s.served
	return when[uint32]((t.pending|t.p.signals.pending)&s.set != 0, unix.POLLIN)
}

func (s *signalFile) read(n int, _ bool) (b []byte, no unix.Errno) {
	const size = 128
	if n < size {
		return nil, unix.EINVAL
	}
	for len(b)+size <= n {
		info, ok := s.m.s.served.takeSignal(s.set)
		if !ok {
			break
		}
		out := unix.SignalfdSiginfo{Signo: uint32(info.signal), Code: info.code, Pid: uint32(info.pid), Uid: uint32(info.uid),
			Status: int32(info.value), Int: int32(info.value), Ptr: info.value}
		b = append(b, bytesOf(&out)...)
	}
	return b, when(b == nil, unix.EAGAIN)
}

// sending returns the description of a signal that the thread sends.
func (t *thread) sending(sig int, code int32) siginfo {
	return siginfo{signal: int32(sig), code: code, pid: int32(t.p.id), uid: int32(t.p.uid())}
}

// loadSignal reads the description that a program gives to a signal.
func (t *thread) loadSignal(sig int, at uint64) (info siginfo) {
	copy(bytesOf(&info), t.load(t.required(at), 32))
	info.signal = int32(sig)
	return info
}

// kill sends a signal to a process or a group of processes. The ids of a program never reach the kernel.
func (t *thread) kill(id int, info siginfo) int64 {
	if of := t.p.m.thread(id); of != nil {
		id = of.p.id
	}
	var targets []*Process
	for _, p := range t.p.m.processes {
		if p.id == id || id == 0 && p.group == t.p.group || id == -1 && p != t.p && p.id != initID || id < -1 && p.group == -id {
			targets = append(targets, p)
		}
	}
	switch {
	case t.faulted || info.signal < 0 || info.signal > lastSignal:
		return fail(unix.EINVAL)
	case t.p.m.isHiddenInit(id):
		return fail(unix.EPERM)
	case len(targets) == 0:
		return fail(unix.ESRCH)
	}
	for _, p := range when(info.signal != 0, targets) {
		p.signal(info)
	}
	return 0
}

// killThread sends a signal to a thread of a process, with -1 of any process.
func (t *thread) killThread(process, id int, info siginfo) int64 {
	switch to := t.p.m.thread(id); {
	case t.faulted || id <= 0 || process == 0 || info.signal < 0 || info.signal > lastSignal:
		return fail(unix.EINVAL)
	case to == nil || process != -1 && process != to.p.id:
		return fail(unix.ESRCH)
	case info.signal != 0:
		to.signal(info)
	}
	return 0
}
