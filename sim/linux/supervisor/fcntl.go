//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// rowsFor returns one option for each name of a row. keys has their values in the same order.
func rowsFor(r row, keys ...uint64) (rows []option) {
	for i, name := range strings.Fields(r.names) {
		r.names = name
		rows = append(rows, option{keys[i], r})
	}
	return rows
}

var fcntlOptions = options{call: "fcntl", other: refused("", unix.EINVAL, "Linux 5.15 does not know it").with(unnamed), rows: slices.Concat(
	rowsFor(simulated("F_DUPFD F_DUPFD_CLOEXEC", free, (*thread).dup, ""), unix.F_DUPFD, unix.F_DUPFD_CLOEXEC),
	rowsFor(passed("F_GETFD F_SETFD", ""), unix.F_GETFD, unix.F_SETFD),
	rowsFor(simulated("F_GETFL", free, func(t *thread) int64 { return int64(t.file(0).flags()) }, ""), unix.F_GETFL),
	rowsFor(simulated("F_SETFL", free, onFile((*thread).setFlags), ""), unix.F_SETFL),
	rowsFor(simulated("F_GETLK F_OFD_GETLK", free, onFile((*thread).getLock), ""), unix.F_GETLK, unix.F_OFD_GETLK),
	rowsFor(simulated("F_SETLK F_SETLKW F_OFD_SETLK F_OFD_SETLKW", free, onFile((*thread).setLock), locksNote),
		unix.F_SETLK, unix.F_SETLKW, unix.F_OFD_SETLK, unix.F_OFD_SETLKW),
	rowsFor(simulated("F_SETOWN", free, onFile(func(t *thread, f *file) int64 { return t.setOwnerID(f, t.int(2)) }), ""), unix.F_SETOWN),
	rowsFor(simulated("F_GETOWN", free, onFile((*thread).ownerID), ""), unix.F_GETOWN),
	rowsFor(simulated("F_SETOWN_EX", free, onFile(func(t *thread, f *file) int64 {
		return t.setOwner(f, int(t.load32(t.required(t.arg[2]))), int(int32(t.load32(t.arg[2]+4))))
	}), ""), unix.F_SETOWN_EX),
	rowsFor(simulated("F_GETOWN_EX", free, onFile(func(t *thread, f *file) int64 {
		t.store64(t.required(t.arg[2]), uint64(t.ownerOf(f).kind)|uint64(t.ownerOf(f).id)<<32)
		return 0
	}), ""), unix.F_GETOWN_EX),
	rowsFor(simulated("F_SETSIG", free, onFile((*thread).setOwnerSignal), ""), unix.F_SETSIG),
	rowsFor(simulated("F_GETSIG", free, onFile(func(t *thread, f *file) int64 { return int64(t.ownerOf(f).signal) }), ""), unix.F_GETSIG),
	rowsFor(simulated("F_GETPIPE_SZ F_SETPIPE_SZ", free, onFile((*thread).pipeSize), ""), unix.F_GETPIPE_SZ, unix.F_SETPIPE_SZ),
	rowsFor(simulated("F_ADD_SEALS F_GET_SEALS", free, onFile((*thread).seals), ""), unix.F_ADD_SEALS, unix.F_GET_SEALS),
	rowsFor(simulated("F_GETLEASE", free, onFile(func(*thread, *file) int64 { return unix.F_UNLCK }), ""), unix.F_GETLEASE),
	rowsFor(refused("F_SETLEASE", unix.EINVAL, "there are no leases"), unix.F_SETLEASE),
	rowsFor(refused("F_NOTIFY", unix.EINVAL, "use inotify"), unix.F_NOTIFY),
	rowsFor(harmless("F_SET_RW_HINT F_SET_FILE_RW_HINT", "a hint for SSDs"), unix.F_SET_RW_HINT, unix.F_SET_FILE_RW_HINT),
	rowsFor(harmless("F_GET_RW_HINT F_GET_FILE_RW_HINT", "no hint is set").by(func(t *thread) int64 {
		t.store64(t.required(t.arg[2]), 0)
		return 0
	}), unix.F_GET_RW_HINT, unix.F_GET_FILE_RW_HINT),
)}

const locksNote = "each machine has its own locks, also of the host's files. A mapping does not keep a lock after the last close"

func (t *thread) fcntl() int64 {
	if t.file(0) == nil {
		return fail(unix.EBADF)
	}
	return fcntlOptions.serve(t, uint64(uint32(t.arg[1])))
}

func (t *thread) setFlags(f *file) int64 {
	const settable = unix.O_APPEND | unix.O_DIRECT | unix.O_NOATIME
	flags, before := t.arg[2], f.status
	if _, isPipe := objectOf[*pipeEnd](f); flags&unix.O_DIRECT != 0 && !isPipe && !t.p.m.nodeOf(f).isRegular() {
		return fail(unix.EINVAL)
	}
	f.nonblock, f.status = flags&unix.O_NONBLOCK != 0, before&^settable|flags&settable
	if (flags^before)&unix.O_ASYNC != 0 {
		t.setAsync(f, flags&unix.O_ASYNC != 0)
	}
	if (flags^before)&unix.O_APPEND != 0 && f.inKernel() {
		return t.syscall(t.nr, t.arg[0], t.arg[1], flags&unix.O_APPEND)
	}
	return 0
}

func (t *thread) pipeSize(f *file) int64 {
	e, ok := objectOf[*pipeEnd](f)
	if !ok {
		return fail(unix.EBADF)
	} else if t.int(1) == unix.F_SETPIPE_SZ {
		return e.resize(uint32(t.arg[2]))
	}
	return int64(e.capacity * pageSize)
}

// seals lets the kernel keep and enforce the seals of a memfd.
func (t *thread) seals(f *file) int64 {
	if t.p.m.nodeOf(f).system != memoryFS {
		return fail(unix.EINVAL)
	}
	return native
}
