//go:build linux && amd64

package supervisor

import (
	"os"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// file is an open file that the supervisor must know: a socket, a pipe, an epoll instance, a file of the machine.
type file struct {
	object
	refs     int
	nonblock bool
	waiters  []*thread
	watches  []*watched
}

// object is the content of a file. read and write return EAGAIN if they would wait.
type object interface {
	events() uint32
	read(n int, peek bool) ([]byte, unix.Errno)
	// room returns how many of n bytes write takes now.
	room(n int) (int, unix.Errno)
	write(b []byte) unix.Errno
	close()
}

// inert has the methods that an object does not need.
type inert struct{}

func (inert) events() uint32                      { return unix.POLLIN | unix.POLLOUT }
func (inert) read(int, bool) ([]byte, unix.Errno) { return nil, unix.EINVAL }
func (inert) room(n int) (int, unix.Errno)        { return min(n, 1<<20), 0 }
func (inert) write([]byte) unix.Errno             { return unix.EINVAL }
func (inert) close()                              {}

func objectOf[T object](f *file) (o T, ok bool) {
	if f != nil {
		o, ok = f.object.(T)
	}
	return o, ok
}

// inKernel reports whether the kernel has the data of a file, which may be nil.
func (f *file) inKernel() bool {
	d, onDisk := objectOf[*diskFile](f)
	return f == nil || onDisk && d.inode.kind() != unix.S_IFDIR
}

// changed wakes all that wait for the file. They check again what they wait for.
func (f *file) changed() {
	for _, t := range f.waiters {
		if t.inCall {
			t.wake()
		}
	}
	f.waiters = f.waiters[:0]
	for _, w := range f.watches {
		w.fresh = true
		w.in.f.changed()
	}
}

func (t *thread) waitFor(f *file) int64 {
	if !slices.Contains(f.waiters, t) {
		f.waiters = append(f.waiters, t)
	}
	return blocked
}

func (f *file) unref() {
	if f.refs--; f.refs == 0 {
		for _, w := range f.watches {
			w.in.watches = without(w.in.watches, w)
		}
		f.watches = nil
		f.close()
	}
}

func (p *Process) install(fd int, f *file) {
	if f != nil {
		f.refs++
	}
	if p.close(fd); f != nil {
		p.files[fd] = f
	}
}

func (p *Process) close(fd int) {
	if f := p.files[fd]; f != nil {
		delete(p.files, fd)
		f.unref()
	}
}

// file returns the file that an argument names. It is nil for a file of the host, and if there is none.
func (t *thread) file(arg int) *file { return t.p.files[t.int(arg)] }

// descriptors returns all open descriptors of the process.
func (t *thread) descriptors() (fds []int) {
	entries, _ := os.ReadDir(t.proc("fd"))
	for _, e := range entries {
		fd, _ := strconv.Atoi(e.Name())
		fds = append(fds, fd)
	}
	slices.Sort(fds)
	return fds
}

// opened installs a file under the descriptor that a system call has returned.
func (t *thread) opened(fd int64, f *file) int64 {
	if fd >= 0 {
		t.p.install(int(fd), f)
	}
	return fd
}

// descriptor gives a new file to the program. The kernel gets a socket in its place that is never bound or connected.
func (t *thread) descriptor(f *file, flags uint64) int64 {
	f.nonblock = flags&unix.O_NONBLOCK != 0
	return t.opened(t.syscall(unix.SYS_SOCKET, unix.AF_UNIX, unix.SOCK_STREAM|flags&(unix.O_NONBLOCK|unix.O_CLOEXEC)), f)
}

func (t *thread) closeCall() int64 {
	t.p.close(t.int(0))
	return native
}

func (t *thread) dup() int64 { return t.opened(t.same(), t.file(0)) }

func (t *thread) fcntl() int64 {
	switch f, command := t.file(0), t.int(1); command {
	case unix.F_DUPFD, unix.F_DUPFD_CLOEXEC:
		return t.dup()
	case unix.F_SETFL:
		if f != nil {
			f.nonblock = t.arg[2]&unix.O_NONBLOCK != 0
		}
		return t.syscall(t.nr, t.arg[0], t.arg[1], t.arg[2]&^(unix.O_ASYNC|unix.O_DIRECT))
	case unix.F_GETFD, unix.F_SETFD, unix.F_GETFL, unix.F_GETPIPE_SZ, unix.F_SETPIPE_SZ, unix.F_ADD_SEALS, unix.F_GET_SEALS:
		return native
	case unix.F_GETLK, unix.F_OFD_GETLK:
		ret := t.same()
		t.store32(t.arg[2]+24, firstID) // in place of the real id of the owner
		return ret
	case unix.F_SETLK, unix.F_OFD_SETLK:
		return t.lock(false, t.arg[1])
	case unix.F_SETLKW, unix.F_OFD_SETLKW:
		return t.lock(true, t.arg[1]-1) // the same command without waiting
	case unix.F_SETOWN, unix.F_SETOWN_EX, unix.F_SETSIG:
		return t.refuse("signals for input (SIGIO)", 0)
	}
	return fail(unix.EINVAL)
}

// lock tries a call for a lock of a file, whose second argument is replaced. If it waits, it tries again each millisecond.
// Locks of the host's files and of directories always succeed, because other machines must not see them.
func (t *thread) lock(waits bool, operation uint64) int64 {
	if d, ok := objectOf[*diskFile](t.file(0)); !ok || d.inode.data == nil {
		return 0
	}
	ret := t.syscall(t.nr, t.arg[0], operation, t.arg[2])
	if waits && (ret == fail(unix.EAGAIN) || ret == fail(unix.EACCES)) {
		t.deadline = t.s.now + milli
		return blocked
	}
	return ret
}

func (t *thread) ioctl() int64 {
	const fionbio, fionread, fioclex, fionclex = 0x5421, 0x541b, 0x5451, 0x5450
	f, request := t.file(0), uint32(t.arg[1])
	s, isSocket := objectOf[*socket](f)
	switch {
	case request == fioclex || request == fionclex || request == fionread && f.inKernel():
		return native
	case request == fionbio:
		if f != nil {
			f.nonblock = t.load32(t.arg[2]) != 0
		}
		return native
	case isSocket && request == fionread:
		t.store32(t.arg[2], uint32(s.readable()))
		return 0
	case isSocket && request == unix.SIOCOUTQ:
		t.store32(t.arg[2], uint32(s.unsent()))
		return 0
	case isSocket:
		return t.interfaceCall(request)
	}
	return fail(unix.ENOTTY)
}

// incomplete returns the result of a read or write that cannot move more data now.
func (t *thread) incomplete(f *file, no unix.Errno, flags uint64, timeout int) int64 {
	if no == unix.EAGAIN && !f.nonblock && flags&unix.MSG_DONTWAIT == 0 {
		if s, ok := f.object.(*socket); ok {
			t.waitAtMost(s.timeout(timeout))
		}
		if !t.expired() {
			return t.waitFor(f)
		}
	}
	switch {
	case t.done > 0:
		return int64(t.done)
	case no == unix.EAGAIN:
		t.rest()
	case no == unix.EPIPE && flags&unix.MSG_NOSIGNAL == 0:
		t.signal(siginfo{signal: int32(unix.SIGPIPE), pid: int32(t.p.id)})
	}
	return fail(no)
}

func (t *thread) read(flags uint64, spans ...span) int64 {
	f := t.file(0)
	if t.isFree = f.inKernel(); t.isFree {
		return t.readFile(-1, spans...)
	}
	for want := size(spans); ; {
		b, no := f.read(want-t.done, flags&unix.MSG_PEEK != 0)
		if no != 0 {
			return t.incomplete(f, no, flags, unix.SO_RCVTIMEO)
		}
		if len(b) == 0 {
			t.rest() // a loop that reads at the end of the data is a poll
			return int64(t.done)
		}
		n := t.scatter(b, after(spans, t.done)...)
		if n == 0 && want > 0 {
			return fail(unix.EFAULT)
		}
		t.done, t.idle, t.timeouts = t.done+n, 0, 0
		if t.done == want || flags&(unix.MSG_WAITALL|unix.MSG_PEEK) != unix.MSG_WAITALL {
			return int64(t.done)
		}
	}
}

func (t *thread) write(flags uint64, spans ...span) int64 {
	f := t.file(0)
	if t.isFree = f.inKernel(); t.isFree {
		return t.writeFile(f, -1, spans...)
	}
	for want := size(spans); ; {
		n, no := f.room(want - t.done)
		if no != 0 {
			return t.incomplete(f, no, flags, unix.SO_SNDTIMEO)
		}
		t.data = make([]byte, n)
		if t.gather(t.data, after(spans, t.done)...) < n {
			return fail(unix.EFAULT)
		}
		if no := f.write(t.data); no != 0 {
			return fail(no)
		}
		if t.done, t.idle, t.timeouts = t.done+n, 0, 0; t.done == want {
			return int64(want)
		}
	}
}

// sendfile reads the file through /proc. To a file that is not on a Disk it fails, and callers use read and write.
func (t *thread) sendfile() int64 {
	f := t.file(0)
	to, isFile := objectOf[*diskFile](f)
	toDisk := isFile && to.writes && to.inode.disk != nil
	if f.inKernel() && !toDisk || !t.file(1).inKernel() {
		return fail(unix.EINVAL)
	}
	n, no := f.room(int(min(t.arg[3], 1<<20)))
	if no != 0 {
		return t.incomplete(f, no, 0, unix.SO_SNDTIMEO)
	}
	from, err := os.Open(t.proc("fd/" + strconv.Itoa(t.int(1))))
	if err != nil {
		return fail(unix.EBADF)
	}
	defer from.Close()
	at := int64(t.load64(t.arg[2]))
	if t.arg[2] == 0 {
		at = t.position(t.int(1))
	}
	t.data = make([]byte, n)
	n, _ = from.ReadAt(t.data, at)
	advance := func(n int) {
		if t.store64(t.arg[2], uint64(at)+uint64(n)); t.arg[2] == 0 {
			t.syscall(unix.SYS_LSEEK, t.arg[1], uint64(n), unix.SEEK_CUR)
		}
	}
	if regionFails(t.file(1), at, n) {
		return fail(unix.EIO)
	} else if toDisk {
		return t.writeOnDisk(to, -1, t.data[:n], advance)
	} else if no := f.write(t.data[:n]); no != 0 {
		return fail(no)
	}
	advance(n)
	return int64(n)
}
