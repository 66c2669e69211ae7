//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

func (t *thread) getdents(f *file) int64 {
	d, ok := objectOf[*diskFile](f)
	switch {
	case !ok || !d.inode.isDir():
		return fail(unix.ENOTDIR)
	case d.inode.links == 0:
		return fail(unix.ENOENT)
	case t.hidesClasses(d.inode):
		return 0
	case d.inode.disk.readsMayFail() && t.position(t.int(0)) == 0:
		return t.listOnDisk(d.inode, func() int64 {
			if t.file(0) != f { // another thread has closed it
				return fail(unix.EBADF)
			}
			return t.list(d)
		})
	}
	return t.list(d)
}

// list reads entries of a directory. Its position is an index in the names that it had when it was last read from the start.
func (t *thread) list(d *diskFile) int64 {
	m, first := t.p.m, t.position(t.int(0))
	if first == 0 || d.names == nil {
		d.names = append([]string{".", ".."}, m.names(d.inode)...)
	}
	var out []byte
	next := first
	for ; next < int64(len(d.names)); next++ {
		in := m.child(t, d.inode, d.names[next])
		if in == nil {
			continue
		}
		e := dirent(in, d.names[next], next+1, t.nr != unix.SYS_GETDENTS64)
		if len(out)+len(e) <= int(uint32(t.arg[2])) {
			out = append(out, e...)
		} else if len(out) == 0 {
			return fail(unix.EINVAL)
		} else {
			break
		}
	}
	if len(out) > 0 {
		t.store(t.required(t.arg[1]), out)
	}
	if next != first && !t.faulted {
		t.syscall(unix.SYS_LSEEK, t.arg[0], uint64(next), unix.SEEK_SET)
	}
	t.accessed(d)
	d.notify(unix.IN_ACCESS)
	return int64(len(out))
}

// dirent returns a struct linux_dirent64, or the old struct linux_dirent, whose last byte is the type.
func dirent(in *inode, name string, next int64, old bool) []byte {
	const typeAt = 18
	e, kind := make([]byte, (typeAt+2+len(name)+7)&^7), byte(in.kind()>>12)
	copy(e, le.AppendUint16(words(in.number, uint64(next)), uint16(len(e))))
	if old {
		copy(e[typeAt:], name)
		e[len(e)-1] = kind
	} else {
		copy(e[typeAt+1:], name)
		e[typeAt] = kind
	}
	return e
}
