//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"

	"golang.org/x/sys/unix"
)

// Kinds of owners, as in struct f_owner_ex.
const ownerThread, ownerProcess, ownerGroup = 0, 1, 2

// fileOwner gets a signal when a file with O_ASYNC becomes ready.
type fileOwner struct {
	m        *Machine
	f        *file
	kind, id int
	signal   int // 0 for SIGIO without details
	fd       int // by which O_ASYNC was set
	writable bool
	// timer sends the signal. It may end a process, which must not happen in the middle of another's call.
	timer timer
}

func (t *thread) ownerOf(f *file) *fileOwner {
	if f.owner == nil {
		f.owner = &fileOwner{m: t.p.m, f: f}
		f.owner.timer.fire = f.owner.send
	}
	return f.owner
}

// setAsync sets or clears O_ASYNC. Only sockets, pipes and inotify have it.
func (t *thread) setAsync(f *file, on bool) (possible bool) {
	switch f.object.(type) {
	case *socket, *pipeEnd, *notifier, *console:
		o := t.ownerOf(f)
		f.status, o.fd, o.writable = f.status&^unix.O_ASYNC|when[uint64](on, unix.O_ASYNC), t.int(0), f.events()&unix.POLLOUT != 0
		return true
	}
	return false
}

func (o *fileOwner) changed() {
	if o.f.status&unix.O_ASYNC != 0 && o.id != 0 && o.timer.place == 0 {
		o.m.s.timers.set(&o.timer, o.m.s.now)
	}
}

func (o *fileOwner) send() {
	const pollIn, pollOut = 1, 2 // codes of the signal
	if o.f.refs == 0 {
		return
	}
	events, wasWritable := o.f.events(), o.writable
	o.writable = events&unix.POLLOUT != 0
	info := siginfo{signal: int32(cmp.Or(o.signal, int(unix.SIGIO))), code: pollIn, pid: unix.POLLIN | unix.EPOLLRDNORM, value: uint64(o.fd)}
	if events&^unix.POLLOUT == 0 && (wasWritable || !o.writable) {
		return
	} else if events == unix.POLLOUT {
		info.code, info.pid = pollOut, unix.POLLOUT|unix.EPOLLWRNORM|unix.EPOLLWRBAND // si_band is in the place of pid
	}
	if o.signal == 0 {
		info = siginfo{signal: info.signal, code: sentByKernel}
	}
	if t := o.m.thread(o.id); o.kind == ownerThread && t != nil {
		t.signal(info)
	}
	for _, p := range o.processes() {
		p.signal(info)
	}
}

func (o *fileOwner) processes() (all []*Process) {
	for _, p := range o.m.processes {
		if o.kind == ownerProcess && p.id == o.id || o.kind == ownerGroup && p.group == o.id {
			all = append(all, p)
		}
	}
	return all
}

func (t *thread) setOwner(f *file, kind, id int) int64 {
	to := fileOwner{m: t.p.m, kind: kind, id: id}
	if t.faulted || kind < ownerThread || kind > ownerGroup {
		return fail(unix.EINVAL)
	} else if id != 0 && t.p.m.thread(id) == nil && len(to.processes()) == 0 {
		return fail(unix.ESRCH)
	}
	o := t.ownerOf(f)
	o.kind, o.id = kind, id
	return 0
}

// setOwnerID takes a process, or a group as a negative number.
func (t *thread) setOwnerID(f *file, id int) int64 {
	return t.setOwner(f, ownerProcess+when(id < 0, 1), max(id, -id))
}

func (t *thread) ownerID(f *file) int64 {
	o := t.ownerOf(f)
	if o.kind == ownerGroup {
		return -int64(o.id)
	}
	return int64(o.id)
}

func (t *thread) setOwnerSignal(f *file) int64 {
	if t.int(2) < 0 || t.int(2) > lastSignal {
		return fail(unix.EINVAL)
	}
	t.ownerOf(f).signal = t.int(2)
	return 0
}
