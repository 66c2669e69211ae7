//go:build linux && (amd64 || arm64)

package supervisor

import (
	"hash/fnv"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// inode is a file, a directory or a link of a machine. An entry of the host becomes one when it is looked up for the first time.
type inode struct {
	mode    uint32
	guarded bool   // its permission bits apply: the machine has made it, or has set them
	owner   *owner // see ownerOf
	number  uint64
	links   int // entries of directories
	opens   int
	times
	attributes map[string][]byte

	system *fileSystem // nil for an ordinary one
	volume bool        // it outlasts a restart
	disk   *disk       // that it is on, or nil
	cached
	usage

	host     string // the path of the host whose content it has, or whose entries show through
	hostSize int64
	plain    bool      // the host has it at the same path
	base     *RootFile // that it has begun as, or nil

	data     *content // of a regular file that the machine has written
	reserved int64    // the bytes that fallocate has promised
	isMapped bool     // programs may have changed it in their memory
	linkable bool     // O_TMPFILE has made it, and it may get a name
	unsynced *unsynced

	reservedTo int64            // the end of the bytes that fallocate has promised
	dropped    map[int64][]byte // by offset: what the disk has of the pages that a failed sync did not write

	target string  // of a symbolic link
	binds  bool    // programs see the directory at target in place of this link, as with a bind mount
	socket *socket // of a Unix socket
	pipe   *pipe   // of a pipe, with or without a name
	file   *file   // of an entry of /proc/self/fd
	rdev   uint64  // of a device
	// opener opens a device that the kernel does not serve.
	opener func(t *thread, in *inode, flags uint64) int64
	// text generates the content of a file such as /proc/stat. set gets what is written to one in /proc.
	text func(t *thread) string
	set  func(t *thread, text string) unix.Errno

	locks     *fileLocks
	observers []*observer

	// parent and name are its entry. Of several hard links it is the one that was used last.
	parent *inode
	name   string

	// Of a directory.
	entries  map[string]*inode // nil values: there is no such entry, whatever the host has
	subdirs  int
	onlyDirs bool // the files of the host do not show through
	// standsFor, unless it is nil, has all entries that this directory lacks; see FixedPaths.
	standsFor *inode
	// generate returns an entry that exists only when it is looked up, and list the names of those.
	generate func(t *thread, name string) *inode
	list     func() []string
}

// times are on the wall clock.
type times struct{ atime, mtime, ctime, btime int64 }

func allTimes(at int64) times { return times{at, at, at, at} }

func (in *inode) modified(now int64) { in.mtime, in.ctime = now, now }

func (in *inode) kind() uint32    { return in.mode & unix.S_IFMT }
func (in *inode) isDir() bool     { return in.kind() == unix.S_IFDIR }
func (in *inode) isRegular() bool { return in.kind() == unix.S_IFREG }

// showsThrough reports whether a directory has entries of the host or of an image.
func (in *inode) showsThrough() bool { return in.host != "" || in.base != nil }

// device returns the number of the inode's file system.
func (in *inode) device() uint64 {
	switch {
	case in.disk != nil:
		return 3 + uint64(in.disk.Index)
	case in.volume:
		return 2
	case in.system != nil:
		return in.system.device
	}
	return 1
}

// path returns the absolute path of an inode that has a name.
func (in *inode) path() string {
	if in.parent == nil {
		return "/"
	}
	return path.Join(in.parent.path(), in.name)
}

// files is the state of a machine's files.
type files struct {
	root    *inode
	null    *inode // /dev/null
	volumes []*inode
	disks   []*disk
	numbers uint64
	cookies uint32 // of inotify
	journal journal
	space   space
	origins map[string]origin // by the path of the host

	volumeFaults []*volumeFault
	volumeUse    VolumeUse
	volumeWrites []volumeWrite
	threadExits  map[time.Duration]time.Duration // see ThreadExit

	segments []*segment
}

func (m *Machine) newInode(mode uint32) *inode {
	m.numbers++
	in := &inode{mode: mode, number: m.numbers, times: allTimes(m.wall())}
	if in.isDir() {
		in.entries = map[string]*inode{}
	}
	return in
}

// newInodeIn returns an inode on the file system of a directory.
func (m *Machine) newInodeIn(dir *inode, mode uint32) *inode {
	in := m.newInode(mode)
	in.volume, in.system = dir.volume, dir.system
	if in.isSynthetic() {
		in.mode, in.guarded = mode&^when[uint32](in.kind() != unix.S_IFLNK, 0o222), true
	}
	return in
}

// numberOf returns the inode number of a file that the machine has not made. It is the same on every host, and JavaScript
// can represent it.
func numberOf(path string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(path))
	return 1<<52 | (h.Sum64()^h.Sum64()>>52)&(1<<52-1)
}

// leftovers are the beginnings of paths that earlier runs on the host leave behind, and that would change what programs do.
var leftovers = []string{"/tmp/hsperfdata_", "/tmp/kafka-streams", "/tmp/.s.PGSQL."}

// holder returns the directory in which an entry is, or would be made.
func (dir *inode) holder(name string) *inode {
	if dir.standsFor == nil || name == "." || name == ".." || dir.entries[name] != nil {
		return dir
	}
	return dir.standsFor
}

// entry returns an entry of a directory, or nil.
func (m *Machine) entry(dir *inode, name string) *inode {
	in, known := dir.entries[name]
	if known || !dir.showsThrough() {
		return in
	} else if dir.base != nil {
		return m.rootEntry(dir, name)
	}
	host := path.Join(dir.host, name)
	hidden := slices.Contains(m.s.cfg.Hidden, host) || slices.ContainsFunc(leftovers, func(p string) bool { return strings.HasPrefix(host, p) })
	if st := m.s.lookAt(host); !hidden && st.Mode != 0 {
		in = &inode{mode: st.Mode, number: numberOf(m.paths().Fixed(host)), links: 1, times: allTimes(st.Mtim.Nano()), volume: dir.volume,
			host: host, hostSize: st.Size, plain: dir.plain, parent: dir, name: name}
		if m.hasRoot() {
			m.detach(in, in.path())
		}
		switch {
		case in.isDir():
			in.entries, in.onlyDirs = map[string]*inode{}, dir.onlyDirs
		case in.kind() == unix.S_IFLNK:
			in.target = m.paths().Fixed(m.s.hostLink(host))
		case !in.isRegular() || dir.onlyDirs: // sockets and devices lead out of the simulation
			in = nil
		}
	}
	dir.entries[name] = in
	return in
}

// names returns the entries of a directory in order. /tmp lists only the machine's own, because other programs of the host
// change it all the time.
func (m *Machine) names(dir *inode) []string {
	if dir.standsFor != nil {
		return m.names(dir.standsFor)
	}
	shared := dir.host == "/tmp" || dir.host == "/var/tmp"
	if dir.host != "" && !shared {
		for _, name := range m.s.lookInto(dir.host) {
			m.entry(dir, name)
		}
	}
	if dir.base != nil {
		for _, name := range slices.Sorted(maps.Keys(dir.base.Entries)) {
			m.entry(dir, name)
		}
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(dir.entries)), func(name string) bool {
		return dir.entries[name] == nil || shared && dir.entries[name].plain
	})
	if dir.list != nil {
		names = append(names, dir.list()...)
	}
	return names
}

// put sets or removes an entry of a directory, and returns the one before.
func (dir *inode) put(name string, in *inode) (old *inode) {
	old, dir.entries[name] = dir.entries[name], in
	if old != nil {
		old.links--
		dir.subdirs -= when(old.isDir(), 1)
	}
	if in != nil {
		in.links++
		in.parent, in.name = dir, name
		dir.subdirs += when(in.isDir(), 1)
	} else if !dir.showsThrough() {
		delete(dir.entries, name)
	}
	return old
}

// own gives a regular file a content of the machine before its first change. With empty its old bytes are not needed.
func (t *thread) own(in *inode, empty bool) unix.Errno {
	if !in.isRegular() || in.data != nil || in.isSynthetic() {
		return 0
	}
	m, data := t.p.m, t.s.newContent()
	switch {
	case empty && !in.volume: // a power failure may bring those of a volume back
	case in.text != nil:
		data.writeText(in.text(t))
	case in.host != "":
		if !t.s.hostAllows(in.host, unix.R_OK) {
			data.free()
			return unix.EACCES
		}
		t.reserve(in, in.hostSize)
		data.copyFrom(in.host)
		m.s.markRead(in.host)
	}
	in.data, in.text, in.plain, in.counts = data, nil, false, true
	m.space.count(in, true)
	if in.opens > 0 {
		m.outdate(in)
	}
	return 0
}

// real returns the path by which the kernel opens a regular file or a device.
func (in *inode) real() string {
	if in.data != nil {
		return in.data.path()
	}
	return in.host
}

// size returns the size of a regular file that is not generated.
func (in *inode) size() int64 {
	if in.data == nil {
		return in.hostSize
	}
	size, _ := in.data.measure()
	return size
}

// each calls f for all known inodes below a directory, with their paths.
func (dir *inode) each(at string, f func(path string, in *inode)) {
	for _, name := range slices.Sorted(maps.Keys(dir.entries)) {
		if in := dir.entries[name]; in != nil {
			f(at+"/"+name, in)
			in.each(at+"/"+name, f)
		}
	}
}

// written returns the paths of the files outside volumes and disks that have data of the machine.
func (dir *inode) written(at string) (paths []string) {
	dir.each(at, func(path string, in *inode) {
		if in.data != nil && !in.volume && in.disk == nil {
			paths = append(paths, path)
		}
	})
	return paths
}

// ReadDir returns all regular files that the machine has written below a directory, by their relative paths.
func (m *Machine) ReadDir(path string) map[string][]byte {
	all := map[string][]byte{}
	_ = m.s.guard(func() {
		if found, _ := m.walk(nil, m.root, path, true); found.inode != nil {
			found.inode.each("", func(name string, in *inode) {
				if in.data != nil {
					all[name[1:]] = in.data.all()
					m.settle(in)
				}
			})
		}
	})
	return all
}

// ReadFile returns the content of a file that the machine has written, or nil.
func (m *Machine) ReadFile(name string) (content []byte) {
	_ = m.s.guard(func() {
		if found, _ := m.walk(nil, m.root, name, true); found.inode != nil && found.inode.data != nil {
			content = found.inode.data.all()
		}
	})
	return content
}
