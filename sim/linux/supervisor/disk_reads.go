//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"

	"trial/engine"
)

// readsMayFail reports whether a read must ask the volume first. d may be nil.
func (d *disk) readsMayFail() bool { return d != nil && d.Volume.ReadsMayFail() }

// watchReads makes a process stop at pread, from the first time at which one may fail. A broker reads its logs with that
// call, so it is unseen until then. The thread is at the end of a call.
func (t *thread) watchReads() {
	if t.p.readsSeen || t.replaced || t.gone || t.pending != 0 || !slices.ContainsFunc(t.p.m.disks, (*disk).readsMayFail) {
		return
	}
	program := [...]unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the call
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_PREAD64, Jt: 2},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_PREADV, Jt: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_TRACE},
	}
	const flags = unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW | unix.SECCOMP_FILTER_FLAG_TSYNC
	header := t.s.shared.scratch(words(uint64(len(program)), t.s.shared.scratch(bytesOf(&program))))
	t.must("seccomp", t.syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, header))
	t.p.readsSeen = true
}

// readOnDisk lets the kernel read the file of the first argument, as far as its disk allows. An offset of -1 is its position.
func (t *thread) readOnDisk(d *diskFile, offset int64, spans []span) int64 {
	in, nr := d.inode, uint64(unix.SYS_PREAD64)
	if offset < 0 {
		offset, nr = t.position(t.int(0)), unix.SYS_READ
	}
	n := max(0, min(int64(size(spans)), in.size()-offset))
	op := &engine.DiskOp{Kind: engine.OpReadAt, File: in.handle, Pos: offset, Data: make([]byte, n)}
	return t.operate(in.disk, op, nil, func() int64 {
		if t.file(0) != d.f { // another thread has closed it
			return fail(unix.EBADF)
		} else if op.N == len(op.Data) {
			return native
		}
		first := after(spans, 0)[0]
		return t.syscall(nr, t.arg[0], first.at, min(first.n, uint64(op.N)), uint64(offset))
	})
}

// listOnDisk continues with next if the volume can list a directory.
func (t *thread) listOnDisk(dir *inode, next func() int64) int64 {
	return t.onNames(dir, &engine.DiskOp{Kind: engine.OpList, Path: dir.onDisk()}, nil, next)
}
