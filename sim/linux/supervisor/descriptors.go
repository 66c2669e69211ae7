//go:build linux && (amd64 || arm64)

package supervisor

import (
	"maps"
	"slices"

	"golang.org/x/sys/unix"
)

// file is an open file description: of a socket, a pipe, an epoll instance, a file of the machine or of the host.
type file struct {
	object
	refs            int
	nonblock        bool
	noRead, noWrite bool
	status          uint64 // the other flags of F_GETFL
	node            *inode // see nodeOf
	owner           *fileOwner
	waiters         []*thread
	watches         []*watched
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

// newFile returns a file that is open as the flags of open say.
func newFile(o object, in *inode, flags uint64) *file {
	const forOpenOnly = unix.O_ACCMODE | unix.O_NONBLOCK | unix.O_CLOEXEC | unix.O_CREAT | unix.O_EXCL | unix.O_NOCTTY | unix.O_TRUNC
	f, mode := &file{object: o, node: in, nonblock: flags&unix.O_NONBLOCK != 0, status: flags &^ forOpenOnly}, flags&unix.O_ACCMODE
	f.noRead = mode != unix.O_RDONLY && mode != unix.O_RDWR
	f.noWrite = mode != unix.O_WRONLY && mode != unix.O_RDWR
	return f
}

// flags returns the result of F_GETFL.
func (f *file) flags() uint64 {
	mode := uint64(unix.O_RDWR)
	if f.noRead {
		mode = unix.O_WRONLY | when[uint64](f.noWrite, unix.O_RDWR)
	} else if f.noWrite {
		mode = unix.O_RDONLY
	}
	return mode | f.status | when[uint64](f.nonblock, unix.O_NONBLOCK)
}

// pathOnly reports whether the file was opened with O_PATH.
func (f *file) pathOnly() bool { return f.status&unix.O_PATH != 0 }

func objectOf[T object](f *file) (o T, ok bool) {
	if f != nil {
		o, ok = f.object.(T)
	}
	return o, ok
}

// inKernel reports whether the kernel reads and writes a file, or says why it cannot. The file may be nil.
func (f *file) inKernel() bool {
	_, ok := objectOf[*diskFile](f)
	return f == nil || ok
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
	if f.owner != nil {
		f.owner.changed()
	}
}

func (t *thread) waitFor(f *file) int64 {
	if !slices.Contains(f.waiters, t) {
		f.waiters = append(f.waiters, t)
	}
	return blocked
}

func (f *file) unref() {
	f.refs--
	if f.refs > 0 {
		return
	}
	for _, w := range f.watches {
		w.in.watches = without(w.in.watches, w)
	}
	f.watches = nil
	f.node.unlock(f)
	f.close()
}

// openFiles is what a process knows of the files of its machine.
type openFiles struct {
	// files has all descriptors. The kernel has the same numbers, and their flag FD_CLOEXEC.
	files    map[int]*file
	allUsed  int     // no descriptor below it is free
	outdated []*file // see outdate
	cwd      *inode
	cwdVia   *crossing
	umask    uint32
	mappings []mapping

	readsSeen bool // see watchReads
	inProc    procSettings
}

// inheritFiles gives a new process the files of its parent, which may be nil.
func (p *Process) inheritFiles(parent *Process) {
	if parent == nil {
		p.openFiles = openFiles{files: map[int]*file{}, umask: 0o022, inProc: procSettings{coreFilter: 0x33}}
	} else {
		p.openFiles = openFiles{files: maps.Clone(parent.files), outdated: slices.Clone(parent.outdated), cwd: parent.cwd, cwdVia: parent.cwdVia,
			umask: parent.umask, mappings: slices.Clone(parent.mappings), inProc: parent.inProc}
	}
	p.inProc.started = p.m.s.now
	for _, f := range p.files {
		f.refs++
	}
}

// closeOnExec forgets the descriptors that the kernel has closed for a new program.
func (t *thread) closeOnExec() {
	open := t.descriptors()
	for _, fd := range t.p.numbers() {
		if _, stays := slices.BinarySearch(open, fd); !stays {
			t.p.close(fd)
		}
	}
	t.p.mappings = nil
}

// closeFiles closes the files of a process that has ended.
func (p *Process) closeFiles() {
	for _, fd := range p.numbers() {
		p.close(fd)
	}
	p.mappings = nil
}

// numbers returns the open descriptors in order.
func (p *Process) numbers() []int { return slices.Sorted(maps.Keys(p.files)) }

func (p *Process) install(fd int, f *file) {
	if p.files[fd] != f {
		f.refs++
		p.close(fd)
		p.files[fd] = f
	}
}

func (p *Process) close(fd int) {
	f := p.files[fd]
	if f == nil {
		return
	}
	delete(p.files, fd)
	p.allUsed = min(p.allUsed, fd)
	if !f.pathOnly() {
		f.node.unlock(p)
	}
	f.unref()
}

// nextDescriptor returns the number that the kernel gives to the next file. ok is false if it would fail with EMFILE.
func (p *Process) nextDescriptor() (fd int, ok bool) {
	for p.files[p.allUsed] != nil {
		p.allUsed++
	}
	const onEveryHost = 20
	limit := p.limits[unix.RLIMIT_NOFILE]
	if p.allUsed >= onEveryHost {
		limit = p.kernelLimit(unix.RLIMIT_NOFILE) // the host may allow fewer
	}
	return p.allUsed, uint64(p.allUsed) < limit.Cur
}

// file returns the file that an argument names. It is nil if the descriptor is closed.
func (t *thread) file(arg int) *file { return t.p.files[t.int(arg)] }

// onFile returns the handler of a call whose first argument is an open file.
func onFile(handle func(*thread, *file) int64) func(*thread) int64 {
	return func(t *thread) int64 {
		if f := t.file(0); f != nil && !f.pathOnly() {
			return handle(t, f)
		}
		return fail(unix.EBADF)
	}
}

// opened installs a file under the descriptor that a system call has returned.
func (t *thread) opened(fd int64, f *file) int64 {
	if fd >= 0 && f != nil {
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

func (t *thread) closeRange() int64 {
	first, last, flags := uint32(t.arg[0]), uint32(t.arg[1]), uint64(uint32(t.arg[2]))
	if first > last || flags&^(unix.CLOSE_RANGE_UNSHARE|unix.CLOSE_RANGE_CLOEXEC) != 0 {
		return fail(unix.EINVAL)
	} else if flags&unix.CLOSE_RANGE_UNSHARE != 0 && len(t.p.threads) > 1 {
		return t.refuse("a thread with descriptors of its own (close_range)", unix.EINVAL)
	}
	flags &= unix.CLOSE_RANGE_CLOEXEC
	oneByOne := t.syscall(t.nr, t.arg[0], t.arg[1], flags) < 0 // the host is older than Linux 5.11
	for _, fd := range t.p.numbers() {
		switch {
		case uint32(fd) < first || uint32(fd) > last:
		case flags == 0:
			if oneByOne {
				t.syscall(unix.SYS_CLOSE, uint64(fd))
			}
			t.p.close(fd)
		case oneByOne:
			t.syscall(unix.SYS_FCNTL, uint64(fd), unix.F_SETFD, unix.FD_CLOEXEC)
		}
	}
	return 0
}

func (t *thread) dup() int64 { return t.opened(t.same(), t.file(0)) }

// passedFile is a descriptor on its way through a Unix socket.
type passedFile struct {
	f        *file // nil if the descriptor was closed
	position int64
}

// pass returns a descriptor for another process. It holds a reference to the file.
func (t *thread) pass(fd int) passedFile {
	r := passedFile{f: t.p.files[fd]}
	if r.f == nil {
		return r
	}
	r.f.refs++
	if r.f.inKernel() {
		r.position = t.position(fd)
	}
	return r
}

// receive gives a passed file a descriptor. The position of a regular file is a copy, which the sender does not share.
func (t *thread) receive(r passedFile, flags uint64) int64 {
	d, ok := objectOf[*diskFile](r.f)
	if !ok {
		return t.descriptor(r.f, flags|when[uint64](r.f.nonblock, unix.O_NONBLOCK))
	}
	return t.opened(t.reopen(d, r.position, flags), r.f)
}
