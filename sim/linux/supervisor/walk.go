//go:build linux && (amd64 || arm64)

package supervisor

import (
	"strings"

	"golang.org/x/sys/unix"
)

// cwdFD is AT_FDCWD as an argument.
const cwdFD = 1<<64 + unix.AT_FDCWD

// found is the end of a path.
type found struct {
	dir   *inode
	name  string
	inode *inode // nil if dir has no such entry
	plain bool   // the host has the same file at this path
	slash bool   // the path ends with one, so it names a directory
	via   *crossing
}

// isDots reports whether the path names a directory without its entry.
func (f found) isDots() bool { return f.name == "." || f.name == ".." }

// isProgram reports whether the path names a file that somebody may execute.
func (f found) isProgram() bool { return f.inode != nil && !f.inode.isDir() && f.inode.mode&0o111 != 0 }

// Limits of a path.
const (
	mostLinks    = 40
	longestEntry = 255
	longestPath  = 4095
)

// walk resolves a path from a directory. t is nil for the supervisor itself, which needs no permissions and no /proc/PID.
func (m *Machine) walk(t *thread, dir *inode, name string, follow bool) (found, unix.Errno) {
	return m.walkVia(t, nil, dir, name, follow)
}

// walkVia is walk from a directory that was reached over a crossing.
func (m *Machine) walkVia(t *thread, via *crossing, dir *inode, name string, follow bool) (found, unix.Errno) {
	if name == "" {
		return found{}, unix.ENOENT
	} else if len(name) > longestPath {
		return found{}, unix.ENAMETOOLONG
	} else if name[0] == '/' {
		dir, via = m.root, nil
	}
	f, links := found{dir: dir, name: ".", inode: dir, plain: dir.plain, via: via}, 0
	for rest := name; rest != ""; {
		var part string
		var slash bool
		part, rest, slash = strings.Cut(rest, "/")
		switch {
		case part == "":
			continue
		case f.inode == nil:
			return found{}, unix.ENOENT
		case !f.inode.isDir():
			return found{}, unix.ENOTDIR
		case t != nil && f.inode.denies(t, unix.X_OK):
			return found{}, unix.EACCES
		case len(part) > longestEntry:
			return found{}, unix.ENAMETOOLONG
		}
		in, via := f.via.step(f.inode, part, m.child(t, f.inode, part))
		f = found{dir: f.inode.holder(part), name: part, inode: in, plain: f.plain && in != nil && in.plain, slash: slash, via: via}
		if in != nil && !in.isDir() {
			in.parent, in.name = f.dir, f.name
		}
		if in == nil || in.kind() != unix.S_IFLNK || !follow && !slash {
			continue
		}
		links++
		if links > mostLinks {
			return found{}, unix.ELOOP
		}
		f, rest = m.follow(f, rest)
	}
	if f.slash && f.inode != nil && !f.inode.isDir() {
		return found{}, unix.ENOTDIR
	}
	return f, 0
}

// follow returns where a symbolic link leads, and the path that remains from there.
func (m *Machine) follow(link found, rest string) (found, string) {
	in, to := link.inode, link
	switch d, ok := objectOf[*diskFile](in.file); {
	case ok && d.dir != nil:
		to.dir, to.name, to.inode, to.via = d.dir, d.name, d.inode, d.via
		return to, rest
	case in.file != nil:
		to.inode = m.nodeOf(in.file)
		return to, rest
	case strings.HasPrefix(in.target, "/"):
		to.dir, to.via = m.root, nil
	}
	to.name, to.inode = ".", to.dir
	return to, link.via.targetOf(in) + when(link.slash, "/") + rest
}

func (m *Machine) child(t *thread, dir *inode, name string) *inode {
	switch {
	case name == "." || name == ".." && dir.parent == nil:
		return dir
	case name == "..":
		return dir.parent
	}
	if in := m.entry(dir.holder(name), name); in != nil && in.binds {
		return m.directory(in.target)
	} else if in != nil || dir.generate == nil || t == nil {
		return in
	}
	return dir.generate(t, name)
}

func (t *thread) walk(dir *inode, name string, follow bool) (found, unix.Errno) {
	return t.resolve(at{dir: dir, name: name}, follow)
}

// resolve is walk for a path in the arguments.
func (t *thread) resolve(a at, follow bool) (found, unix.Errno) {
	switch {
	case t.faulted:
		return found{}, unix.EFAULT
	case a.dir != nil || a.name == "" || a.name[0] == '/':
		return t.p.m.walkVia(t, a.via, a.dir, a.name, follow)
	case a.closed:
		return found{}, unix.EBADF
	}
	return found{}, unix.ENOTDIR
}

// resolveEntry is resolve for a call that adds or removes an entry. It never follows a link at the end.
func (t *thread) resolveEntry(a at) (found, unix.Errno) {
	whole := a.name
	if trimmed := strings.TrimRight(whole, "/"); trimmed != "" {
		a.name = trimmed
	}
	f, no := t.resolve(a, false)
	f.slash = a.name != whole
	return f, no
}

// lookup is walk for a path that must exist.
func (t *thread) lookup(dir *inode, name string, follow bool) (*inode, unix.Errno) {
	f, no := t.walk(dir, name, follow)
	if no == 0 && f.inode == nil {
		no = unix.ENOENT
	}
	return f.inode, no
}

// at is a path in the arguments of a call.
type at struct {
	dir    *inode // nil if the descriptor is no directory
	name   string
	closed bool // the descriptor is not open
	via    *crossing
}

// cwd reads a path that is relative to the working directory.
func (t *thread) cwd(arg int) at {
	return at{dir: t.p.cwd, via: t.p.cwdVia, name: t.loadString(t.required(t.arg[arg]))}
}

// at reads a descriptor of a directory, and the path in the next argument.
func (t *thread) at(arg int) at {
	a := t.cwd(arg + 1)
	if t.int(arg) != unix.AT_FDCWD {
		a.dir, a.closed = nil, t.file(arg) == nil
		if d, ok := objectOf[*diskFile](t.file(arg)); ok && d.inode.isDir() {
			a.dir, a.via = d.inode, d.via
		}
	}
	return a
}

// on calls f with the inode at a path.
func (t *thread) on(a at, follow bool, f func(in *inode) int64) int64 {
	end, no := t.resolve(a, follow)
	t.p.lookups.looked(a.name, end.isProgram(), false)
	if no != 0 {
		return fail(no)
	} else if end.inode == nil {
		return fail(unix.ENOENT)
	}
	t.via = end.via
	return f(end.inode)
}

// onAt is on for a call that begins with a directory and a path, and has flags, of which it knows some.
func (t *thread) onAt(flags, known uint64, f func(in *inode) int64) int64 {
	switch a := t.at(0); {
	case uint32(flags&^known) != 0:
		return fail(unix.EINVAL)
	case a.name != "" || flags&unix.AT_EMPTY_PATH == 0 || t.faulted:
		return t.on(a, flags&unix.AT_SYMLINK_NOFOLLOW == 0, f)
	case t.int(0) == unix.AT_FDCWD:
		return f(t.p.cwd)
	}
	return t.onDescriptor(f)
}

// onDescriptor calls f with the inode of the first argument.
func (t *thread) onDescriptor(f func(in *inode) int64) int64 {
	if t.file(0) == nil {
		return fail(unix.EBADF)
	} else if d, ok := objectOf[*diskFile](t.file(0)); ok {
		t.via = d.via
	}
	return f(t.p.m.nodeOf(t.file(0)))
}

// onOpen is onDescriptor for a call that takes no descriptor with O_PATH.
func (t *thread) onOpen(f func(in *inode) int64) int64 {
	if t.file(0) != nil && t.file(0).pathOnly() {
		return fail(unix.EBADF)
	}
	return t.onDescriptor(f)
}

// directory returns a directory, and makes it and its parents if they do not exist.
func (m *Machine) directory(name string) *inode {
	dir := m.root
	for part := range strings.SplitSeq(name, "/") {
		if part == "" {
			continue
		}
		f, no := m.walk(nil, dir, part, true)
		if no != 0 {
			f = found{dir: dir, name: part}
		}
		if f.inode == nil || !f.inode.isDir() {
			f.inode = m.newInodeIn(f.dir, unix.S_IFDIR|0o755)
			f.dir.put(f.name, f.inode)
			if f.dir.disk != nil {
				f.inode.disk = f.dir.disk
				f.dir.disk.Volume.MakeDir(f.onDisk())
			}
		}
		dir = f.inode
	}
	return dir
}
