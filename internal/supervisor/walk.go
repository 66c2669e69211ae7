//go:build linux && amd64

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
}

// mostLinks is the number of symbolic links in one path.
const mostLinks = 40

// walk resolves a path from a directory. t may be nil outside /proc.
func (m *Machine) walk(t *thread, dir *inode, name string, follow bool) (found, unix.Errno) {
	if name == "" {
		return found{}, unix.ENOENT
	}
	if name[0] == '/' {
		dir = m.root
	}
	f, links := found{dir, ".", dir, dir.plain}, 0
	for rest := name; rest != ""; {
		part, after, slash := strings.Cut(rest, "/")
		switch rest = after; {
		case part == "":
			continue
		case f.inode == nil:
			return found{}, unix.ENOENT
		case !f.inode.isDir():
			return found{}, unix.ENOTDIR
		case len(part) > 255:
			return found{}, unix.ENAMETOOLONG
		}
		f.dir, f.name, f.inode = f.inode, part, m.child(t, f.inode, part)
		f.plain = f.plain && f.inode != nil && f.inode.plain
		if in := f.inode; in != nil && in.kind() == unix.S_IFLNK && (follow || slash) {
			if links++; links > mostLinks {
				return found{}, unix.ELOOP
			}
			if d, ok := objectOf[*diskFile](in.file); ok {
				f.inode = d.inode
			} else if in.file != nil {
				f.inode = &inode{mode: unix.S_IFIFO | 0o600, file: in.file}
			} else if rest, f.inode = in.target+when(slash, "/")+rest, f.dir; strings.HasPrefix(rest, "/") {
				f.inode = m.root
			}
		}
	}
	if strings.HasSuffix(name, "/") && f.inode != nil && !f.inode.isDir() {
		return found{}, unix.ENOTDIR
	}
	return f, 0
}

func (m *Machine) child(t *thread, dir *inode, name string) *inode {
	switch {
	case name == "." || name == ".." && dir.parent == nil:
		return dir
	case name == "..":
		return dir.parent
	}
	if in := m.entry(dir, name); in != nil || dir.generate == nil || t == nil {
		return in
	}
	return dir.generate(t, name)
}

func (t *thread) walk(dir *inode, name string, follow bool) (found, unix.Errno) {
	if dir == nil && !strings.HasPrefix(name, "/") {
		return found{}, unix.ENOTDIR
	}
	return t.p.m.walk(t, dir, name, follow)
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
	dir  *inode // nil if the descriptor is no directory
	name string
}

// cwd reads a path that is relative to the working directory.
func (t *thread) cwd(arg int) at { return at{t.p.cwd, t.loadString(t.arg[arg])} }

// at reads a descriptor of a directory, and the path in the next argument.
func (t *thread) at(arg int) at {
	a := t.cwd(arg + 1)
	if t.int(arg) != unix.AT_FDCWD {
		d, ok := objectOf[*diskFile](t.file(arg))
		if a.dir = nil; ok && d.inode.isDir() {
			a.dir = d.inode
		}
	}
	return a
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
			f.inode = m.newInode(unix.S_IFDIR | 0o755)
			f.inode.volume = f.dir.volume
			if f.dir.put(f.name, f.inode); f.dir.disk != nil {
				f.inode.disk = f.dir.disk
				f.dir.disk.Volume.MakeDir(f.onDisk())
			}
		}
		dir = f.inode
	}
	return dir
}
