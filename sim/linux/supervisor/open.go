//go:build linux && (amd64 || arm64)

package supervisor

import (
	"path"
	"slices"

	"golang.org/x/sys/unix"
)

// diskFile is an open file whose position the kernel has: a regular file, a directory, a device such as /dev/null, or anything
// with O_PATH.
type diskFile struct {
	inert
	m      *Machine
	f      *file
	inode  *inode
	dir    *inode // the entry by which it was opened
	name   string
	via    *crossing
	writes bool

	snapshot *content // of a generated file
	wasRead  bool
	names    []string // of a directory, when its first entry was read
}

func (d *diskFile) close() {
	if d.writes {
		d.notify(unix.IN_CLOSE_WRITE)
		d.m.closedAfterWriting(d.inode)
	} else if !d.f.pathOnly() {
		d.notify(unix.IN_CLOSE_NOWRITE)
	}
	if d.snapshot != nil {
		d.snapshot.free()
	}
	d.inode.opens--
	d.m.settle(d.inode)
}

// entry returns the name that the file has now, or had last.
func (d *diskFile) entry() (dir *inode, name string, exists bool) {
	in := d.inode
	has := func(dir *inode, name string) bool {
		return dir == nil || dir.entries[name] == in || dir.generate != nil
	}
	if in.isDir() || in.links == 0 || !has(d.dir, d.name) && has(in.parent, in.name) {
		d.dir, d.name = in.parent, in.name
	}
	return d.dir, d.name, has(d.dir, d.name)
}

// path returns the target of the file's link in /proc/self/fd.
func (d *diskFile) path() string {
	dir, name, exists := d.entry()
	if dir == nil {
		return "/"
	}
	return d.via.spell(path.Join(dir.path(), name)) + when(!exists, " (deleted)")
}

// real returns the path by which the kernel opens the file. For a directory it is one that every host has: only its position
// is used.
func (d *diskFile) real() string {
	switch {
	case d.inode.isDir() || d.f.pathOnly():
		return "/proc"
	case d.snapshot != nil:
		return d.snapshot.path()
	}
	return d.inode.real()
}

const (
	// knownFlags are the flags of open. Linux ignores other bits.
	knownFlags = unix.O_ACCMODE | unix.O_CREAT | unix.O_EXCL | unix.O_NOCTTY | unix.O_TRUNC | unix.O_APPEND | unix.O_NONBLOCK | unix.O_SYNC |
		unix.O_ASYNC | unix.O_DIRECT | unix.O_NOFOLLOW | unix.O_NOATIME | unix.O_CLOEXEC | unix.O_PATH | unix.O_TMPFILE
	pathFlags = unix.O_PATH | unix.O_DIRECTORY | unix.O_NOFOLLOW | unix.O_CLOEXEC
	// kept are those that the kernel gets.
	kept = unix.O_ACCMODE | unix.O_APPEND | unix.O_CLOEXEC | unix.O_PATH
	// plainFlags are those with which the kernel may open a file of the host by the program's own call.
	plainFlags = largeFile | unix.O_CLOEXEC | unix.O_NONBLOCK | unix.O_NOFOLLOW | unix.O_NOCTTY
	tmpFile    = unix.O_TMPFILE &^ unix.O_DIRECTORY
)

func (t *thread) open(a at, flags, mode uint64) int64 {
	flags = flags&knownFlags | largeFile
	if flags&unix.O_PATH != 0 {
		flags &= pathFlags
	}
	creates := flags&unix.O_CREAT != 0
	exclusive := creates && flags&unix.O_EXCL != 0
	f, no := t.resolve(a, flags&unix.O_NOFOLLOW == 0 && !exclusive)
	next, hasRoom := t.p.nextDescriptor()
	served := t.servedFile(a)
	switch in := f.inode; {
	case creates && flags&unix.O_DIRECTORY != 0, flags&tmpFile != 0 && (flags&unix.O_ACCMODE == 0 || flags&unix.O_DIRECTORY == 0):
		return fail(unix.EINVAL)
	case !hasRoom:
		return fail(unix.EMFILE)
	case served != nil:
		return t.openInode(*served, flags&^unix.O_TRUNC)
	case no != 0:
		return fail(no)
	case creates && f.slash:
		return fail(unix.EISDIR)
	case in == nil && creates:
		return t.make(f, unix.S_IFREG|uint32(mode)&0o7777, func(in *inode) int64 {
			return t.openInode(found{dir: f.dir, name: f.name, inode: in, via: f.via}, flags&^unix.O_TRUNC)
		})
	case in == nil:
		return fail(unix.ENOENT)
	case exclusive:
		return fail(unix.EEXIST)
	case !in.isDir() && flags&unix.O_DIRECTORY != 0:
		return fail(unix.ENOTDIR)
	case flags&tmpFile != 0:
		return t.openUnnamed(in, flags, uint32(mode)&0o7777)
	case flags&unix.O_PATH != 0:
		return t.openInode(f, flags)
	case f.plain && in.isRegular() && !in.denies(t, unix.R_OK) && flags&^plainFlags == 0 && path.IsAbs(a.name) && t.s.hostAllows(in.host, unix.R_OK):
		t.s.markRead(in.host)
		t.install(next, t.p.m.newDiskFile(f, flags))
		return native // that saves a stop for each class and module that a program loads
	}
	return t.openExisting(f, flags)
}

func (t *thread) openExisting(f found, flags uint64) int64 {
	in, writes := f.inode, flags&(unix.O_ACCMODE|unix.O_TRUNC) != 0
	switch {
	case in.kind() == unix.S_IFLNK:
		return fail(unix.ELOOP)
	case in.isDir() && (writes || flags&unix.O_CREAT != 0):
		return fail(unix.EISDIR)
	case in.denies(t, when[uint32](writes, unix.W_OK)|when[uint32](flags&unix.O_ACCMODE != unix.O_WRONLY, unix.R_OK)):
		return fail(unix.EACCES)
	case in.kind() == unix.S_IFIFO:
		return t.openPipe(in, flags)
	case in.opener != nil:
		return in.opener(t, in, flags)
	case in.kind() == unix.S_IFSOCK || in.kind() == 0:
		return fail(unix.ENXIO)
	case in.disk != nil && in.disk.Volume.Offline():
		if in.disk.Refused != nil {
			in.disk.Refused()
		}
		return fail(unix.EIO)
	case in.disk != nil && flags&unix.O_TRUNC != 0:
		return t.resizeOnDisk(in, 0, func() int64 { return t.openInode(f, flags) })
	}
	empties := flags&unix.O_TRUNC != 0 && in.isRegular() && !in.isSynthetic()
	var no unix.Errno
	if writes {
		no = t.own(in, empties)
	}
	if no == 0 && empties {
		no = t.resize(in, 0)
	}
	if no != 0 {
		return fail(no)
	}
	if in.isRegular() && in.data == nil && in.host != "" {
		t.s.markRead(in.host)
	}
	return t.openInode(f, flags)
}

func (m *Machine) newDiskFile(f found, flags uint64) *diskFile {
	d := &diskFile{m: m, inode: f.inode, dir: f.dir, name: f.name, via: f.via}
	d.f = newFile(d, f.inode, flags)
	d.writes = !d.f.noWrite
	return d
}

func (t *thread) install(fd int, d *diskFile) {
	d.inode.opens++
	t.p.install(fd, d.f)
	if !d.f.pathOnly() {
		d.notify(unix.IN_OPEN)
	}
}

// openInode gives the program a descriptor. With O_TRUNC the caller has emptied the file.
func (t *thread) openInode(f found, flags uint64) int64 {
	d := t.p.m.newDiskFile(f, flags)
	if f.inode.text != nil && !d.f.pathOnly() {
		d.snapshot = t.s.newContent()
		d.snapshot.writeText(f.inode.text(t))
	}
	fd := t.reopen(d, 0, flags&unix.O_CLOEXEC)
	if fd < 0 {
		if d.snapshot != nil {
			d.snapshot.free()
		}
		t.p.m.settle(f.inode)
		return fd
	}
	t.install(int(fd), d)
	if flags&unix.O_TRUNC != 0 && f.inode.isRegular() {
		d.notify(unix.IN_MODIFY)
	}
	return fd
}

// reopen lets the kernel open a file, and returns the descriptor.
func (t *thread) reopen(d *diskFile, position int64, flags uint64) int64 {
	fd := t.syscall(unix.SYS_OPENAT, cwdFD, t.scratch(d.real()), d.f.flags()&kept|flags)
	if fd >= 0 && position != 0 {
		t.syscall(unix.SYS_LSEEK, uint64(fd), uint64(position), unix.SEEK_SET)
	}
	return fd
}

// openUnnamed is open with O_TMPFILE.
func (t *thread) openUnnamed(dir *inode, flags uint64, mode uint32) int64 {
	if dir.denies(t, unix.W_OK|unix.X_OK) {
		return fail(unix.EACCES)
	} else if dir.disk != nil {
		return fail(unix.EOPNOTSUPP) // as on many file systems; programs then delete a file with a name
	}
	no := t.volumeError(dir, "", Full, CreateFails)
	if no != 0 {
		return fail(no)
	}
	in := t.newOwnInode(dir, unix.S_IFREG|mode)
	in.parent, in.name, in.linkable = dir, "#"+decimal(in.number), flags&unix.O_EXCL == 0
	return t.openInode(found{dir: dir, name: in.name, inode: in}, flags&^unix.O_TRUNC)
}

func (t *thread) memfd() int64 {
	const longestLabel = 249
	m, name, flags := t.p.m, t.loadString(t.required(t.arg[0])), t.int(1)
	if flags&unix.MFD_HUGETLB != 0 {
		return t.refuse("huge pages (memfd_create)", unix.EINVAL)
	} else if t.faulted || len(name) > longestLabel || flags&^(unix.MFD_CLOEXEC|unix.MFD_ALLOW_SEALING) != 0 {
		return fail(unix.EINVAL)
	}
	in := m.newInode(unix.S_IFREG | 0o777)
	in.system, in.parent, in.name, in.data = memoryFS, m.root, "memfd:"+name, t.s.sealableContent(flags)
	return t.openInode(found{dir: m.root, name: in.name, inode: in}, unix.O_RDWR|largeFile|when[uint64](flags&unix.MFD_CLOEXEC != 0, unix.O_CLOEXEC))
}

// outdate is called when a file gets a content of the machine. The descriptors that programs have of it still lead to the
// host's file or to a snapshot. Each process replaces them at its next system call.
func (m *Machine) outdate(in *inode) {
	for _, p := range m.processes {
		for _, fd := range p.numbers() {
			if d, ok := objectOf[*diskFile](p.files[fd]); ok && d.inode == in && !d.f.pathOnly() && !slices.Contains(p.outdated, d.f) {
				p.outdated = append(p.outdated, d.f)
			}
		}
	}
}

// replaceOutdated gives the outdated descriptors of the process the content of the machine.
func (t *thread) replaceOutdated() {
	p := t.p
	for _, f := range p.outdated {
		d, _ := objectOf[*diskFile](f)
		fds := slices.DeleteFunc(p.numbers(), func(fd int) bool { return p.files[fd] != f })
		if d.snapshot != nil {
			d.snapshot.free()
			d.snapshot = nil
		}
		if len(fds) == 0 {
			continue
		}
		fresh := t.reopen(d, t.position(fds[0]), 0)
		if fresh < 0 {
			t.ignore("a change of a file that a process without free descriptors has open")
			continue
		}
		for _, fd := range fds {
			closes := t.syscall(unix.SYS_FCNTL, uint64(fd), unix.F_GETFD) == unix.FD_CLOEXEC
			t.syscall(unix.SYS_DUP3, uint64(fresh), uint64(fd), when[uint64](closes, unix.O_CLOEXEC))
		}
		t.syscall(unix.SYS_CLOSE, uint64(fresh))
	}
	p.outdated = nil
}
