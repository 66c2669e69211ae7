//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"

	"golang.org/x/sys/unix"
)

func exists(*inode) int64 { return 0 }

// readlink returns the function that stores the target of a link in the buffer that two arguments describe.
func (t *thread) readlink(arg int) func(*inode) int64 {
	return func(in *inode) int64 {
		if in.kind() != unix.S_IFLNK || t.int(arg+1) <= 0 {
			return fail(unix.EINVAL)
		}
		target := t.via.targetOf(in)
		target = target[:min(len(target), t.int(arg+1))]
		t.store(t.required(t.arg[arg]), []byte(target))
		return int64(len(target))
	}
}

func (t *thread) readlinkAt() int64 {
	if a := t.at(0); a.name != "" || t.faulted || t.int(0) == unix.AT_FDCWD {
		return t.readLinkOrCall(a, 2)
	}
	return t.onDescriptor(func(in *inode) int64 {
		if in.kind() != unix.S_IFLNK {
			return fail(unix.ENOENT)
		}
		return t.readlink(2)(in)
	})
}

func (t *thread) chdir(in *inode) int64 {
	if !in.isDir() {
		return fail(unix.ENOTDIR)
	} else if in.denies(t, unix.X_OK) {
		return fail(unix.EACCES)
	}
	t.p.cwd, t.p.cwdVia = in, t.via
	return 0
}

func (t *thread) getcwd() int64 {
	name := t.p.cwdVia.spell(t.p.cwd.path()) + "\x00"
	if t.p.cwd.links == 0 {
		return fail(unix.ENOENT)
	} else if uint64(len(name)) > t.arg[1] {
		return fail(unix.ERANGE)
	}
	t.store(t.required(t.arg[0]), []byte(name))
	return int64(len(name))
}

func (t *thread) setUmask() int64 {
	old := t.p.umask
	t.p.umask = uint32(t.arg[0]) & 0o777
	return int64(old)
}

// vacant returns why a new entry cannot be made at a place.
func (f found) vacant(t *thread, forDir bool) unix.Errno {
	switch {
	case f.inode != nil:
		return unix.EEXIST
	case f.dir.links == 0 || f.dir.system == procFS || f.slash && !forDir:
		return unix.ENOENT
	}
	return when(f.dir.denies(t, unix.W_OK), unix.EACCES)
}

// newOwnInode returns an inode that a program makes in a directory.
func (t *thread) newOwnInode(dir *inode, mode uint32) *inode {
	t.reserveInode()
	in := t.p.m.newInodeIn(dir, mode)
	in.guarded, in.counts, in.owner = true, true, t.p.ownerIn(dir)
	if in.kind() != unix.S_IFLNK {
		in.mode = mode&^t.p.umask | when(in.isDir(), dir.mode&unix.S_ISGID)
	}
	if in.isRegular() {
		in.data = t.s.newContent()
	}
	t.p.m.space.count(in, true)
	return in
}

// make makes a file of any kind, and continues with next.
func (t *thread) make(f found, mode uint32, next func(*inode) int64) int64 {
	kind := mode & unix.S_IFMT
	switch no := f.vacant(t, kind == unix.S_IFDIR); {
	case no != 0:
		return fail(no)
	case f.dir.disk != nil && (kind == unix.S_IFREG || kind == unix.S_IFDIR):
		return t.createOnDisk(f, mode, next)
	case f.dir.disk != nil:
		return t.refuse(linksOnDisk, unix.EPERM)
	}
	no := t.volumeError(f.dir, f.name, Full, CreateFails)
	if no != 0 {
		return fail(no)
	}
	in := t.newOwnInode(f.dir, mode)
	t.p.m.addEntry(f, in)
	return next(in)
}

const linksOnDisk = "links, sockets and pipes on a broker's disk"

func (t *thread) makeAt(a at, mode uint32, next func(*inode) int64) int64 {
	f, no := t.resolveEntry(a)
	if no != 0 {
		return fail(no)
	}
	return t.make(f, mode, next)
}

// create makes a file that is neither regular nor a directory, so the call never waits.
func (t *thread) create(dir *inode, name string, mode uint32) (made *inode, no unix.Errno) {
	ret := t.makeAt(at{dir: dir, name: name}, mode, func(in *inode) int64 {
		made = in
		return 0
	})
	return made, unix.Errno(-ret)
}

func (t *thread) mkdir(a at, mode uint64) int64 {
	return t.makeAt(a, unix.S_IFDIR|uint32(mode)&0o1777, exists)
}

func (t *thread) mknod(a at, mode uint64) int64 {
	switch kind := cmp.Or(uint32(mode)&unix.S_IFMT, unix.S_IFREG); kind {
	case unix.S_IFREG, unix.S_IFIFO, unix.S_IFSOCK:
		return t.makeAt(a, kind|uint32(mode)&0o7777, exists)
	case unix.S_IFCHR, unix.S_IFBLK, unix.S_IFDIR: // only root makes devices
		return fail(unix.EPERM)
	}
	return fail(unix.EINVAL)
}

func (t *thread) symlink(a at) int64 {
	target := t.cwd(0).name
	if target == "" {
		return fail(unix.ENOENT)
	} else if len(target) > longestPath {
		return fail(unix.ENAMETOOLONG)
	}
	return t.makeAt(a, unix.S_IFLNK|0o777, func(in *inode) int64 {
		in.target = target
		return 0
	})
}

// link returns the function that gives an inode a further name.
func (t *thread) link(to at) func(*inode) int64 {
	return func(in *inode) int64 {
		f, no := t.resolveEntry(to)
		if no == 0 {
			no = f.vacant(t, false)
		}
		switch {
		case no != 0:
			return fail(no)
		case in.device() != f.dir.device():
			return fail(unix.EXDEV)
		case in.isDir():
			return fail(unix.EPERM)
		case in.links == 0 && !in.linkable:
			return fail(unix.ENOENT)
		case in.disk != nil:
			return t.refuse(linksOnDisk, unix.EPERM)
		}
		no = t.volumeError(f.dir, f.name, CreateFails)
		if no != 0 {
			return fail(no)
		}
		in.plain, in.linkable = false, false
		in.tell(unix.IN_ATTRIB, 0, "")
		t.p.m.addEntry(f, in)
		return 0
	}
}

func (t *thread) linkAt() int64 {
	if t.int(4)&^(unix.AT_SYMLINK_FOLLOW|unix.AT_EMPTY_PATH) != 0 {
		return fail(unix.EINVAL)
	}
	flags := t.arg[4]&unix.AT_EMPTY_PATH | when[uint64](t.arg[4]&unix.AT_SYMLINK_FOLLOW == 0, unix.AT_SYMLINK_NOFOLLOW)
	return t.onAt(flags, flags, t.link(t.at(2)))
}

// removable returns why an entry cannot be removed, or replaced by a directory or another file.
func (t *thread) removable(f found, asDir bool) unix.Errno {
	switch in := f.inode; {
	case in == nil:
		return unix.ENOENT
	case f.dir.denies(t, unix.W_OK):
		return unix.EACCES
	case (asDir || f.slash) && !in.isDir():
		return unix.ENOTDIR
	case !asDir && in.isDir():
		return unix.EISDIR
	case in.isMountPoint():
		return unix.EBUSY
	case asDir && len(t.p.m.names(in)) > 0:
		return unix.ENOTEMPTY
	}
	return 0
}

func (t *thread) unlink(a at, flags int) int64 {
	f, no := t.resolveEntry(a)
	asDir := flags&unix.AT_REMOVEDIR != 0
	switch {
	case flags&^unix.AT_REMOVEDIR != 0:
		return fail(unix.EINVAL)
	case no != 0:
	case asDir && f.name == "." && f.inode.parent != nil:
		no = unix.EINVAL
	case asDir && f.name == "..":
		no = unix.ENOTEMPTY
	default:
		no = t.removable(f, asDir)
	}
	if no == 0 {
		no = t.volumeError(f.dir, f.name, DeleteFails)
	}
	if no == 0 && f.dir.disk != nil {
		return t.removeOnDisk(f)
	} else if no == 0 {
		t.p.m.removeEntry(f)
	}
	return fail(no)
}

func (t *thread) rename(a, b at, flags int) int64 {
	from, no := t.resolveEntry(a)
	to, other := t.resolveEntry(b)
	exchanges := flags == unix.RENAME_EXCHANGE
	switch {
	case flags == unix.RENAME_WHITEOUT:
		return t.refuse("renameat2 with RENAME_WHITEOUT", unix.EINVAL)
	case flags != 0 && flags != unix.RENAME_NOREPLACE && !exchanges:
		return fail(unix.EINVAL)
	case no != 0 || other != 0:
		return fail(cmp.Or(no, other))
	case from.dir.device() != to.dir.device():
		return fail(unix.EXDEV)
	case from.isDots() || to.isDots():
		return fail(unix.EBUSY)
	case from.inode == nil || exchanges && to.inode == nil:
		return fail(unix.ENOENT)
	case to.inode != nil && flags == unix.RENAME_NOREPLACE:
		return fail(unix.EEXIST)
	case !from.inode.isDir() && (from.slash || to.slash && !exchanges):
		return fail(unix.ENOTDIR)
	case to.inode == from.inode:
		return 0
	}
	no = t.movable(from, to)
	switch {
	case no != 0:
	case exchanges:
		no = t.movable(to, from)
	case to.inode == nil:
		no = to.vacant(t, true)
	case from.dir.isBelow(to.inode):
		no = unix.ENOTEMPTY
	default:
		no = t.removable(to, from.inode.isDir())
	}
	switch {
	case no != 0:
		return fail(no)
	case from.dir.disk != nil && exchanges:
		return t.refuse("RENAME_EXCHANGE on a broker's disk", unix.EINVAL)
	case from.dir.disk != nil:
		return t.renameOnDisk(from, to)
	}
	no = t.volumeError(from.dir, from.name, RenameFails)
	if no != 0 {
		return fail(no)
	}
	m := t.p.m
	m.moveEntry(from, to, exchanges)
	m.volumeUse.Renames += when(from.dir.volume, 1)
	waits := from.dir.volume && m.cfg.AtRename != nil && m.cfg.AtRename()
	if waits {
		return t.continueIn(callTakes, succeed)
	}
	return 0
}

// movable returns why an entry cannot leave its place for another.
func (t *thread) movable(from, to found) unix.Errno {
	switch in := from.inode; {
	case to.dir.isBelow(in):
		return unix.EINVAL
	case from.dir.denies(t, unix.W_OK) || in.isDir() && from.dir != to.dir && in.denies(t, unix.W_OK):
		return unix.EACCES
	case in.isMountPoint():
		return unix.EBUSY
	}
	return 0
}

// isBelow reports whether a directory is another one, or is in it.
func (dir *inode) isBelow(other *inode) bool {
	return dir != nil && (dir == other || dir.parent.isBelow(other))
}

func (m *Machine) addEntry(f found, in *inode) {
	m.change(edit{f.dir, f.name, in})
	f.dir.tell(unix.IN_CREATE|in.dirFlag(), 0, f.name)
}

func (m *Machine) removeEntry(f found) {
	m.change(edit{f.dir, f.name, nil})
	if !f.inode.isDir() {
		f.inode.tell(unix.IN_ATTRIB, 0, "")
	}
	m.settle(f.inode)
	f.dir.tell(unix.IN_DELETE|f.inode.dirFlag(), 0, f.name)
}

func (m *Machine) moveEntry(from, to found, exchanges bool) {
	m.change(edit{from.dir, from.name, when(exchanges, to.inode)}, edit{to.dir, to.name, from.inode})
	if to.inode != nil && !exchanges {
		m.flushReplacement(from.inode)
	}
	m.moved(from, to, when(!exchanges, to.inode))
	if exchanges {
		m.moved(to, from, nil)
	} else {
		m.settle(to.inode)
	}
}

// moved is called when an inode has got another entry. replaced is the inode that had it, or nil.
func (m *Machine) moved(from, to found, replaced *inode) {
	in := from.inode
	in.plain = false
	in.each("", func(_ string, below *inode) { below.plain = false })
	m.cookies++
	from.dir.tell(unix.IN_MOVED_FROM|in.dirFlag(), m.cookies, from.name)
	to.dir.tell(unix.IN_MOVED_TO|in.dirFlag(), m.cookies, to.name)
	if replaced != nil {
		replaced.tell(unix.IN_ATTRIB|replaced.dirFlag(), 0, "")
	}
	in.tell(unix.IN_MOVE_SELF, 0, "")
}
