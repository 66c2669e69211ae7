//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// copyChunk is the most that one step of a copy moves.
const copyChunk = 1 << 20

// copySide is a file that a call copies from or to.
type copySide struct {
	arg      int
	f        *file
	offsetAt uint64 // the address of its offset, or null for its position
	dontWait bool
}

func (t *thread) side(arg int, offsetAt uint64) copySide {
	return copySide{arg: arg, f: t.file(arg), offsetAt: offsetAt}
}

func (s copySide) isRegular() bool { return s.f.inKernel() && s.f.node.isRegular() }
func (s copySide) appends() bool   { return s.f.status&unix.O_APPEND != 0 }

func (s copySide) isPipe() bool {
	_, ok := objectOf[*pipeEnd](s.f)
	return ok
}

// offset returns where a copy begins in a regular file.
func (t *thread) offset(s copySide) int64 {
	if s.offsetAt != 0 {
		return int64(t.load64(s.offsetAt))
	}
	return t.position(t.int(s.arg))
}

// unusable returns why a copy cannot begin.
func (t *thread) unusable(from, to copySide) unix.Errno {
	if from.f == nil || to.f == nil || from.f.noRead || from.f.pathOnly() || to.f.noWrite {
		return unix.EBADF
	}
	for _, s := range [...]copySide{from, to} {
		if s.offsetAt != 0 && !s.f.inKernel() {
			return unix.ESPIPE
		} else if s.offsetAt != 0 && (t.offset(s) < 0 || t.faulted) {
			return unix.EINVAL
		}
	}
	return 0
}

func (t *thread) sendFile() int64 {
	from, to := t.side(1, t.arg[2]), t.side(0, 0)
	_, fromSocket := objectOf[*socket](from.f)
	if no := t.unusable(from, to); no != 0 {
		return fail(no)
	} else if to.appends() && !to.isPipe() || !from.isRegular() && !(fromSocket && to.isPipe()) || int64(t.arg[3]) < 0 {
		return fail(unix.EINVAL)
	}
	return t.copy(from, to, t.arg[3])
}

func (t *thread) copyFileRange() int64 {
	from, to := t.side(0, t.arg[1]), t.side(2, t.arg[3])
	switch no := t.unusable(from, to); {
	case from.f == nil || to.f == nil:
		return fail(unix.EBADF)
	case t.int(5) != 0:
		return fail(unix.EINVAL)
	case t.p.m.nodeOf(from.f).isDir() || t.p.m.nodeOf(to.f).isDir():
		return fail(unix.EISDIR)
	case !from.isRegular() || !to.isRegular():
		return fail(unix.EINVAL)
	case no != 0:
		return fail(no)
	case to.appends():
		return fail(unix.EBADF)
	case from.f.node.device() != to.f.node.device():
		return fail(unix.EXDEV)
	}
	if in := from.f.node; in == to.f.node {
		at, target := t.offset(from), t.offset(to)
		if n := int64(min(t.arg[4], uint64(max(in.size()-at, 0)))); target+n > at && target < at+n {
			return fail(unix.EINVAL)
		}
	}
	return t.copy(from, to, t.arg[4])
}

// spliceSides checks the files of splice or tee.
func (t *thread) spliceSides(from, to *copySide, flags int) unix.Errno {
	const known = unix.SPLICE_F_MOVE | unix.SPLICE_F_NONBLOCK | unix.SPLICE_F_MORE | unix.SPLICE_F_GIFT
	if no := t.unusable(*from, *to); no != 0 {
		return no
	}
	_, fromSocket := objectOf[*socket](from.f)
	if flags&^known != 0 || !from.isPipe() && !(to.isPipe() && (from.isRegular() || fromSocket)) || from.f.node == to.f.node || to.isRegular() && to.appends() {
		return unix.EINVAL
	}
	dontWait := flags&unix.SPLICE_F_NONBLOCK != 0
	from.dontWait, to.dontWait = dontWait && from.isPipe(), dontWait && to.isPipe()
	return 0
}

func (t *thread) splice() int64 {
	from, to := t.side(0, t.arg[1]), t.side(2, t.arg[3])
	if no := t.spliceSides(&from, &to, t.int(5)); no != 0 {
		return fail(no)
	}
	return t.copy(from, to, t.arg[4])
}

func (t *thread) tee() int64 {
	from, to := t.side(0, 0), t.side(1, 0)
	if no := t.spliceSides(&from, &to, t.int(3)); no != 0 {
		return fail(no)
	} else if !from.isPipe() || !to.isPipe() {
		return fail(unix.EINVAL)
	}
	return t.copy(from, to, t.arg[2])
}

// copy moves up to count bytes. From or to a pipe it moves only what it can move at once.
func (t *thread) copy(from, to copySide, count uint64) int64 {
	t.isFree = from.f.inKernel() && to.f.inKernel()
	for want := size([]span{{n: count}}); t.done < want; {
		ret := t.copyOnce(from, to, min(want-t.done, copyChunk))
		if ret == blocked || ret < 0 && t.done == 0 {
			return ret
		} else if ret <= 0 {
			break
		}
		t.done += int(ret)
		if !from.isRegular() || to.isPipe() {
			break
		}
	}
	return int64(t.done)
}

// copyOnce moves up to n bytes. It takes them from the source only when they are written.
func (t *thread) copyOnce(from, to copySide, n int) int64 {
	stop := func(s copySide, no unix.Errno, timeout int) int64 {
		return min(t.incomplete(s.f, no, when[uint64](s.dontWait, unix.MSG_DONTWAIT), timeout), 0)
	}
	var no unix.Errno
	if !to.f.inKernel() {
		n, no = to.f.room(n)
	}
	if no != 0 {
		return stop(to, no, unix.SO_SNDTIMEO)
	}
	b, take, no := t.peekSource(from, n)
	switch {
	case no != 0:
		return stop(from, no, unix.SO_RCVTIMEO)
	case len(b) == 0:
		return 0
	case to.isRegular() && to.offsetAt != 0:
		at := t.offset(to)
		return t.writeBytes(to.arg, at, b, to.f.status, func(n int) {
			t.store64(to.offsetAt, uint64(at)+uint64(n))
			take(n)
		})
	case to.isRegular():
		return t.writeBytes(to.arg, -1, b, to.f.status, take)
	case !to.f.inKernel():
		t.data, t.idle, t.timeouts = b, 0, 0
		no = to.f.write(b)
	case to.f.node.host == "/dev/full":
		no = unix.ENOSPC
	}
	if no != 0 {
		return fail(no)
	}
	take(len(b))
	return int64(len(b))
}

// peekSource returns up to n bytes of a file, and the function that consumes some of them.
func (t *thread) peekSource(from copySide, n int) (b []byte, take func(n int), no unix.Errno) {
	d, ok := objectOf[*diskFile](from.f)
	if !ok {
		b, no = from.f.read(n, true)
		return b, func(n int) {
			if t.nr != unix.SYS_TEE {
				_, _ = from.f.read(n, false)
			}
		}, no
	}
	at := t.offset(from)
	b, no = d.readAt(at, n)
	return b, func(n int) {
		t.accessed(d)
		d.notify(unix.IN_ACCESS)
		if from.offsetAt != 0 {
			t.store64(from.offsetAt, uint64(at)+uint64(n))
		} else if t.file(from.arg) == from.f { // another thread may have closed it
			t.syscall(unix.SYS_LSEEK, t.arg[from.arg], uint64(at)+uint64(n), unix.SEEK_SET)
		}
	}, no
}

// readAt returns up to n bytes of a regular file.
func (d *diskFile) readAt(at int64, n int) ([]byte, unix.Errno) {
	in, data := d.inode, d.inode.data
	if d.snapshot != nil {
		data = d.snapshot
	}
	if data == nil {
		return d.m.s.hostRead(in.host, at, n)
	}
	size, _ := data.measure()
	b := make([]byte, max(min(int64(n), size-at), 0))
	n = data.read(b, at)
	if n > 0 && in.disk.readsMayFail() && in.disk.Volume.ReadRegion(in.handle, at, make([]byte, n)) != nil {
		return nil, unix.EIO
	}
	return b[:n], 0
}
