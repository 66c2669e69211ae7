//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// largestSize is the limit of a file's size on ext4.
const largestSize = 1<<44 - pageSize

// position returns the offset of an open file. lseek is not seen, because a JVM calls it for each class.
func (t *thread) position(fd int) int64 { return t.kernelInfo(fd, "pos:", 10) }

// readFile lets the kernel read the file of the first argument. An offset of -1 is its position.
func (t *thread) readFile(offset int64, spans ...span) int64 {
	d, ok := objectOf[*diskFile](t.file(0))
	if !ok || d.f.noRead || d.f.pathOnly() || !d.inode.isRegular() {
		return native
	}
	in := d.inode
	if d.snapshot != nil && d.wasRead && in.text != nil && offset <= 0 && t.position(t.int(0)) == 0 { // monitors rewind /proc/stat
		d.snapshot.truncate(0)
		d.snapshot.writeText(in.text(t))
	}
	d.wasRead = true
	t.accessed(d)
	if d.isObserved() && size(spans) > 0 && t.position(t.int(0)) < in.size() {
		d.notify(unix.IN_ACCESS)
	}
	if in.handle != 0 && in.disk.readsMayFail() {
		return t.readOnDisk(d, offset, spans)
	}
	return native
}

// accessed sets the time of the last read, as the mount option relatime does.
func (t *thread) accessed(d *diskFile) {
	const day = 24 * 3600 * second
	in, now := d.inode, t.p.m.wall()
	if in.counts && d.f.status&unix.O_NOATIME == 0 && (in.atime <= max(in.mtime, in.ctime) || in.atime < now-day) {
		in.atime = now
	}
}

// writeFile prepares a write of the kernel to the file of the first argument. An offset of -1 is its position.
func (t *thread) writeFile(f *file, offset int64, spans ...span) int64 {
	return t.writeWith(f, offset, 0, spans)
}

// writeWith is writeFile with further flags of open.
func (t *thread) writeWith(f *file, offset int64, flags uint64, spans []span) int64 {
	d, ok := objectOf[*diskFile](f)
	n := int64(size(spans))
	if !ok && f != nil {
		return fail(unix.ESPIPE)
	} else if !ok || !d.writes || !d.inode.isRegular() || n == 0 || t.faulted {
		return native
	}
	t.p.m.Stir()
	in, at, limit := d.inode, offset, t.sizeLimit(d.inode)
	flags |= f.status
	if in.volume || limit < largestSize { // only they need the position
		at = t.writeOffset(0, offset, flags)
	}
	mayFail := in.volume && len(t.p.m.volumeFaults) > 0
	if in.disk != nil || mayFail || in.set != nil || at > limit-n || flags&^f.status&unix.O_APPEND != 0 {
		b := make([]byte, min(n, mostFileBytes))
		b = b[:t.gather(b, spans...)]
		if len(b) == 0 {
			return fail(unix.EFAULT)
		}
		return t.writeBytes(0, offset, b, flags, func(int) {})
	}
	t.beforeWrite(d, at, n)
	if flags&unix.O_DSYNC == 0 {
		return native
	}
	return t.afterWrite(in, flags, at, t.withoutFlags())
}

// writeOffset returns where a write to the file of an argument begins.
func (t *thread) writeOffset(arg int, offset int64, flags uint64) int64 {
	if flags&unix.O_APPEND != 0 {
		return t.file(arg).node.size()
	} else if offset < 0 {
		return t.position(t.int(arg))
	}
	return offset
}

func (t *thread) beforeWrite(d *diskFile, at, n int64) {
	t.p.m.countWrite(d.inode)
	d.inode.data.willChange()
	t.reserve(d.inode, n)
	t.p.m.preserve(d.inode, at, n)
	d.inode.modified(t.p.m.wall())
	d.inode.dropPrivileges()
	d.notify(unix.IN_MODIFY)
}

// afterWrite ends a write. With O_SYNC or O_DSYNC it syncs its own pages, and also makes the name of a new file durable.
func (t *thread) afterWrite(in *inode, flags uint64, at, ret int64) int64 {
	if ret <= 0 || flags&unix.O_DSYNC == 0 {
		return ret
	}
	return t.syncPart(in, at, at+ret, func() int64 { return ret })
}

// writeBytes writes bytes of the supervisor to the regular file of an argument, and tells wrote how many it has taken.
func (t *thread) writeBytes(arg int, offset int64, b []byte, flags uint64, wrote func(n int)) int64 {
	d, _ := objectOf[*diskFile](t.file(arg))
	in, at := d.inode, t.writeOffset(arg, offset, flags)
	no := t.checkSize(in, at+1)
	if no != 0 {
		return fail(no)
	}
	b = b[:min(int64(len(b)), t.sizeLimit(in)-at)]
	if in.disk != nil {
		return t.writeOnDisk(arg, at, offset < 0, b, flags, wrote)
	} else if in.set != nil {
		no := in.set(t, string(b))
		if no != 0 {
			return fail(no)
		}
		wrote(len(b))
		return int64(len(b))
	}
	n, no := t.writable(in, at, int64(len(b)))
	if no != 0 {
		return fail(no)
	}
	b = b[:n]
	t.beforeWrite(d, at, n)
	no = in.data.write(b, at)
	if no != 0 {
		return fail(no)
	}
	if offset < 0 {
		t.syscall(unix.SYS_LSEEK, t.arg[arg], uint64(at)+uint64(len(b)), unix.SEEK_SET)
	}
	wrote(len(b))
	return t.afterWrite(in, flags, at, int64(len(b)))
}

// sizeLimit returns the size up to which the process may write a file.
func (t *thread) sizeLimit(in *inode) int64 {
	return int64(min(t.p.limits[unix.RLIMIT_FSIZE].Cur, largestSize+when[uint64](in.system == memoryFS, 1<<62)))
}

// checkSize returns EFBIG if a file must not grow to a size.
func (t *thread) checkSize(in *inode, size int64) unix.Errno {
	if uint64(size) > t.p.limits[unix.RLIMIT_FSIZE].Cur {
		t.signal(siginfo{signal: int32(unix.SIGXFSZ), pid: int32(t.p.id), uid: userID})
		return unix.EFBIG
	}
	return when(uint64(size) > uint64(t.sizeLimit(in)), unix.EFBIG)
}

// atOffset returns the handler of a call whose fourth argument is an offset.
func atOffset(handle func(t *thread, offset int64) int64) func(*thread) int64 {
	return func(t *thread) int64 {
		if int64(t.arg[3]) < 0 {
			return fail(unix.EINVAL)
		}
		return handle(t, int64(t.arg[3]))
	}
}

// transferWithFlags is preadv2 and pwritev2.
func (t *thread) transferWithFlags(f *file) int64 {
	const known = unix.RWF_HIPRI | unix.RWF_DSYNC | unix.RWF_SYNC | unix.RWF_NOWAIT | unix.RWF_APPEND
	offset, flags, reads, spans := int64(t.arg[3]), t.int(5), t.nr == unix.SYS_PREADV2, t.spans(t.arg[1], t.arg[2])
	wait := when[uint64](flags&unix.RWF_NOWAIT != 0, unix.MSG_DONTWAIT)
	t.isFree = f.inKernel()
	var ret int64
	switch {
	case offset < -1:
		return fail(unix.EINVAL)
	case flags&^known != 0:
		return fail(unix.EOPNOTSUPP)
	case !f.inKernel() && offset >= 0:
		return fail(unix.ESPIPE)
	case !f.inKernel() && reads:
		return t.read(wait, spans...)
	case !f.inKernel():
		return t.write(wait, spans...)
	case reads:
		ret = t.readFile(offset, spans...)
	default:
		ret = t.writeWith(f, offset, when[uint64](flags&unix.RWF_APPEND != 0, unix.O_APPEND)|
			when[uint64](flags&(unix.RWF_SYNC|unix.RWF_DSYNC) != 0, unix.O_DSYNC), spans)
	}
	if ret == native && flags != 0 {
		return t.withoutFlags()
	}
	return ret
}

// withoutFlags lets the kernel execute a read or a write. The flags of preadv2 and pwritev2 are left out, because hosts differ.
func (t *thread) withoutFlags() int64 {
	if t.nr == unix.SYS_PREADV2 || t.nr == unix.SYS_PWRITEV2 {
		return t.syscall(t.nr, t.arg[:5]...)
	}
	return t.same()
}

// resize changes the size of a file that has a content of the machine.
func (t *thread) resize(in *inode, size int64) unix.Errno {
	t.reserve(in, 0)
	no := t.p.m.resize(in, size)
	if no != 0 {
		return no
	}
	in.reserved, in.reservedTo = min(in.reserved, size), min(in.reservedTo, size)
	in.modified(t.p.m.wall())
	return 0
}

func (t *thread) truncatePath(in *inode) int64 {
	switch {
	case in.isDir():
		return fail(unix.EISDIR)
	case in.denies(t, unix.W_OK):
		return fail(unix.EACCES)
	}
	ret := t.truncate(in, int64(t.arg[1]))
	t.p.m.settle(in)
	return ret
}

func (t *thread) ftruncate(f *file) int64 {
	if !f.inKernel() || f.noWrite {
		return fail(unix.EINVAL)
	}
	return t.truncate(f.node, int64(t.arg[1]))
}

func (t *thread) truncate(in *inode, size int64) int64 {
	if !in.isRegular() || size < 0 {
		return fail(unix.EINVAL)
	} else if in.isSynthetic() {
		return 0
	}
	no := t.own(in, size == 0)
	if no == 0 && size > in.size() {
		no = t.checkSize(in, size)
	}
	if no == 0 && t.nr != unix.SYS_FALLOCATE {
		no = t.volumeError(in, "", TruncateFails)
	}
	done := func() int64 {
		in.notify(unix.IN_MODIFY)
		return 0
	}
	if no == 0 && in.disk != nil {
		return t.resizeOnDisk(in, size, done)
	} else if no == 0 {
		no = t.resize(in, size)
	}
	if no != 0 {
		return fail(no)
	}
	return done()
}

// fallocate reserves no memory.
func (t *thread) fallocate(f *file) int64 {
	const punch, keep = unix.FALLOC_FL_PUNCH_HOLE, unix.FALLOC_FL_KEEP_SIZE
	in, mode, at, n := t.p.m.nodeOf(f), t.int(1), int64(t.arg[2]), int64(t.arg[3])
	zeroes := mode == punch|keep || mode&^keep == unix.FALLOC_FL_ZERO_RANGE
	switch {
	case at < 0 || n <= 0:
		return fail(unix.EINVAL)
	case mode == unix.FALLOC_FL_COLLAPSE_RANGE || mode == unix.FALLOC_FL_INSERT_RANGE:
		return t.refuse("fallocate that moves data", unix.EOPNOTSUPP)
	case mode&^keep != 0 && !zeroes:
		return fail(unix.EOPNOTSUPP)
	case f.noWrite:
		return fail(unix.EBADF)
	case in.kind() == unix.S_IFIFO:
		return fail(unix.ESPIPE)
	case in.data == nil:
		return fail(unix.ENODEV)
	case at+n < 0 || at+n > largestSize && in.system != memoryFS:
		return fail(unix.EFBIG)
	case in.disk != nil && zeroes:
		return t.refuse("holes in the files of a broker's disk (fallocate)", unix.EOPNOTSUPP)
	case in.disk != nil:
		return t.allocateOnDisk(in, uint64(at+n), mode == 0)
	}
	if mode&punch == 0 && in.volume && t.p.m.volumesAreFull() && in.allocated(at, n) < n {
		return fail(t.volumeError(in, "", Full))
	}
	if mode&keep == 0 && at+n > in.size() {
		ret := t.truncate(in, at+n)
		if ret != 0 {
			return ret
		}
	}
	if mode&punch != 0 {
		in.reserved = max(in.reserved-n, 0)
	} else {
		in.reserved = max(in.reserved, min(in.reserved+n, at+n))
		in.reservedTo = max(in.reservedTo, at+n)
	}
	if !zeroes {
		return 0
	}
	t.reserve(in, 0)
	t.p.m.preserveFilled(in, at, at+n)
	in.modified(t.p.m.wall())
	in.notify(unix.IN_MODIFY)
	return fail(in.data.punch(at, n))
}
