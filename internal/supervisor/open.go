//go:build linux && amd64

package supervisor

import (
	"bytes"
	"os"
	"path"
	"strconv"

	"golang.org/x/sys/unix"
)

// diskFile is an open regular file or directory.
type diskFile struct {
	inert
	inode  *inode
	path   string
	writes bool
	syncs  bool     // O_SYNC or O_DSYNC
	append bool     // O_APPEND
	names  []string // of a directory, when its first entry was read
}

func (*diskFile) read(int, bool) ([]byte, unix.Errno) { return nil, unix.EISDIR }

func (d *diskFile) close() {
	d.inode.opens--
	d.inode.dropIfUnused()
}

// kept are the flags of open that the kernel gets.
const kept = unix.O_ACCMODE | unix.O_APPEND | unix.O_NONBLOCK | unix.O_CLOEXEC | unix.O_PATH

func (t *thread) open(a at, flags, mode uint64) int64 {
	exclusive := flags&(unix.O_CREAT|unix.O_EXCL) == unix.O_CREAT|unix.O_EXCL
	f, no := t.walk(a.dir, a.name, flags&unix.O_NOFOLLOW == 0 && !exclusive)
	in, writes := f.inode, flags&(unix.O_ACCMODE|unix.O_TRUNC) != 0
	switch {
	case no != 0:
		return fail(no)
	case flags&unix.O_TMPFILE == unix.O_TMPFILE:
		return fail(unix.EOPNOTSUPP)
	case in == nil && flags&unix.O_CREAT == 0:
		return fail(unix.ENOENT)
	case in == nil && f.dir.disk != nil:
		return t.createOnDisk(f, unix.S_IFREG|uint32(mode)&0o7777, func(in *inode) int64 {
			return t.openInode(in, path.Join(f.dir.path(), f.name), flags&^unix.O_TRUNC)
		})
	case in == nil:
		if in, no = t.create(f.dir, f.name, unix.S_IFREG|uint32(mode)&0o7777); no != 0 {
			return fail(no)
		}
	case exclusive:
		return fail(unix.EEXIST)
	case in.kind() == unix.S_IFLNK:
		return fail(unix.ELOOP)
	case in.isDir() && writes:
		return fail(unix.EISDIR)
	case !in.isDir() && flags&unix.O_DIRECTORY != 0:
		return fail(unix.ENOTDIR)
	case in.kind() != unix.S_IFREG && !in.isDir():
		return t.openDevice(in, flags)
	case in.disk != nil && in.disk.Volume.Offline():
		return fail(unix.EIO)
	case in.disk != nil && flags&unix.O_TRUNC != 0:
		return t.resizeOnDisk(in, 0, func() int64 { return t.openInode(in, path.Join(f.dir.path(), f.name), flags&^unix.O_TRUNC) })
	case in.text != nil:
		in = t.snapshot(in)
	case in.data == nil && !in.isDir() && !writes:
		if t.s.read[in.host] = true; f.plain && path.IsAbs(a.name) && flags&(unix.O_CREAT|unix.O_NOATIME) == 0 {
			return native
		}
	}
	return t.openInode(in, path.Join(f.dir.path(), f.name), flags)
}

func (t *thread) openInode(in *inode, name string, flags uint64) int64 {
	d := &diskFile{inode: in, path: name, writes: flags&unix.O_ACCMODE != 0, syncs: flags&unix.O_DSYNC != 0, append: flags&unix.O_APPEND != 0}
	if d.writes || flags&unix.O_TRUNC != 0 {
		if no := t.p.m.own(in); no != 0 {
			return fail(no)
		}
	}
	if flags&unix.O_TRUNC != 0 {
		t.p.m.resize(in, 0)
	}
	if in.isDir() {
		flags &^= unix.O_PATH
	}
	fd := t.syscall(unix.SYS_OPENAT, cwdFD, t.scratch(in.real(t.s)), flags&kept)
	in.opens += when(fd >= 0, 1)
	return t.opened(fd, &file{object: d})
}

// snapshot returns a file with the current content of a generated one. Changes of it reach nothing.
func (t *thread) snapshot(in *inode) *inode {
	now := *in
	now.text, now.volume = nil, false
	t.p.m.own(&now)
	_, err := now.data.WriteString(in.text(t))
	check(err)
	return &now
}

func (t *thread) memfd() int64 {
	in := t.p.m.newInode(unix.S_IFREG | 0o777)
	return t.openInode(in, "/memfd:"+t.loadString(t.arg[0]), unix.O_RDWR|when[uint64](t.arg[1]&unix.MFD_CLOEXEC != 0, unix.O_CLOEXEC))
}

func (t *thread) openDevice(in *inode, flags uint64) int64 {
	switch {
	case in.file != nil:
		return t.opened(t.syscall(unix.SYS_OPENAT, cwdFD, t.scratch(os.DevNull), flags&kept), in.file)
	case in.kind() == unix.S_IFCHR:
		return t.syscall(unix.SYS_OPENAT, cwdFD, t.scratch(in.host), flags&kept)
	}
	return fail(unix.ENXIO)
}

// position returns the offset of an open file. lseek is not seen, because a JVM calls it for each class.
func (t *thread) position(fd int) int64 {
	info, err := os.ReadFile(t.proc("fdinfo/" + strconv.Itoa(fd)))
	check(err)
	line, _, _ := bytes.Cut(info, []byte("\n"))
	pos, _ := strconv.ParseInt(string(bytes.TrimSpace(bytes.TrimPrefix(line, []byte("pos:")))), 10, 64)
	return pos
}

// writeFile prepares a write of the kernel. An offset of -1 is the position of the file.
func (t *thread) writeFile(f *file, offset int64, spans ...span) int64 {
	d, ok := objectOf[*diskFile](f)
	if !ok && f != nil {
		return fail(unix.ESPIPE)
	} else if !ok || !d.writes {
		return native
	}
	in, n := d.inode, size(spans)
	if in.disk != nil {
		b := make([]byte, n)
		if b = b[:t.gather(b, spans...)]; len(b) == 0 && n > 0 {
			return fail(unix.EFAULT)
		}
		return t.writeOnDisk(d, offset, b, nil)
	}
	if in.mtime = t.s.wall(); !in.volume {
		return native
	}
	if d.append {
		offset = in.size()
	} else if offset < 0 {
		offset = t.position(t.int(0))
	}
	if !d.syncs {
		t.p.m.preserve(in, offset, int64(n))
		return native
	}
	ret := t.same()
	t.p.m.commit(in)
	return ret
}

// onFile calls f with the file of the machine that the first argument names, if that is open for writing.
func (t *thread) onFile(f func(in *inode) int64) int64 {
	if d, ok := objectOf[*diskFile](t.file(0)); ok && d.writes {
		return f(d.inode)
	}
	return fail(unix.EINVAL)
}

func (t *thread) truncate(in *inode, size uint64) int64 {
	if in.kind() != unix.S_IFREG || in.text != nil || int64(size) < 0 {
		return fail(unix.EINVAL)
	} else if in.disk != nil {
		return t.resizeOnDisk(in, int64(size), succeed)
	} else if no := t.p.m.own(in); no != 0 {
		return fail(no)
	}
	t.p.m.resize(in, int64(size))
	return 0
}

// fallocate reserves no memory.
func (t *thread) fallocate(in *inode) int64 {
	switch end := t.arg[2] + t.arg[3]; {
	case in.disk != nil && t.int(1)&^unix.FALLOC_FL_KEEP_SIZE == 0:
		return t.allocateOnDisk(in, end, t.int(1) == 0)
	case t.int(1) == 0 && int64(end) > in.size():
		return t.truncate(in, end)
	case t.int(1)&^unix.FALLOC_FL_KEEP_SIZE != 0:
		return fail(unix.EOPNOTSUPP)
	}
	return 0
}

func (t *thread) getdents() int64 { return t.list(false) }

// list reads entries of a directory. allowed is true after its disk has been asked.
func (t *thread) list(allowed bool) int64 {
	d, ok := objectOf[*diskFile](t.file(0))
	if !ok || !d.inode.isDir() {
		return fail(unix.ENOTDIR)
	}
	m, next := t.p.m, t.position(t.int(0))
	if next == 0 && !allowed && d.inode.disk.readsMayFail() {
		return t.listOnDisk(d.inode, func() int64 { return t.list(true) })
	} else if next == 0 {
		d.names = append([]string{".", ".."}, m.names(d.inode)...)
	}
	var out []byte
	for ; next < int64(len(d.names)); next++ {
		name := d.names[next]
		in := m.child(t, d.inode, name)
		if in == nil {
			continue
		}
		size := (19 + len(name) + 8) &^ 7
		if len(out)+size > int(uint32(t.arg[2])) {
			break
		}
		number := in.number
		if in.stat != nil {
			number = in.stat.Ino
		}
		e := append(le.AppendUint16(words(max(number, 1), uint64(next+1)), uint16(size)), byte(in.kind()>>12))
		out = append(append(append(out, e...), name...), make([]byte, size-len(e)-len(name))...)
	}
	t.syscall(unix.SYS_LSEEK, t.arg[0], uint64(next), unix.SEEK_SET)
	t.store(t.arg[1], out)
	return int64(len(out))
}

func (t *thread) fstat(to uint64) int64 {
	f := t.file(0)
	switch d, onDisk := objectOf[*diskFile](f); {
	case f == nil:
		return native
	case onDisk:
		return t.stat(d.inode, to)
	}
	in := &inode{mode: unix.S_IFCHR | 0o600, number: 1<<31 + uint64(t.int(0)), links: 1, mtime: t.s.epoch}
	if s, ok := f.object.(*socket); ok && s.isPipe {
		in.mode = unix.S_IFIFO | 0o600
	} else if ok {
		in.mode = unix.S_IFSOCK | 0o777
	}
	return t.stat(in, to)
}

func (t *thread) stat(in *inode, to uint64) int64 {
	st := in.status()
	t.store(to, bytesOf(&st))
	return 0
}

func (t *thread) fstatfs() int64 {
	if d, ok := objectOf[*diskFile](t.file(0)); ok {
		return t.statfs(d.inode)
	}
	return t.statfs(t.p.m.root)
}

func (t *thread) statfs(in *inode) int64 {
	var free, total int64 = 1 << 37, 1 << 38
	if in.disk != nil {
		free, total = in.disk.Volume.Space()
	}
	t.store(t.arg[1], bytesOf(&unix.Statfs_t{Type: unix.EXT4_SUPER_MAGIC, Bsize: pageSize, Frsize: pageSize, Blocks: uint64(total / pageSize),
		Bfree: uint64(free / pageSize), Bavail: uint64(free / pageSize), Files: 1 << 24, Ffree: 1 << 23, Namelen: 255}))
	return 0
}
