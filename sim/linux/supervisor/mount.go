//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// fileSystem is a file system that has no ordinary files.
type fileSystem struct {
	name, at string // at is empty if it is not mounted
	magic    int64
	device   uint64
}

var (
	procFS      = &fileSystem{"proc", "/proc", unix.PROC_SUPER_MAGIC, 0x40}
	sysFS       = &fileSystem{"sysfs", "/sys", unix.SYSFS_MAGIC, 0x41}
	cgroupFS    = &fileSystem{"cgroup2", "/sys/fs/cgroup", unix.CGROUP2_SUPER_MAGIC, 0x42}
	devFS       = &fileSystem{"tmpfs", "/dev", unix.TMPFS_MAGIC, 0x43}
	shmFS       = &fileSystem{"tmpfs", "/dev/shm", unix.TMPFS_MAGIC, 0x44}
	memoryFS    = &fileSystem{"tmpfs", "", unix.TMPFS_MAGIC, 0x45} // of memfds
	pipeFS      = &fileSystem{"pipefs", "", unix.PIPEFS_MAGIC, 0x46}
	socketFS    = &fileSystem{"sockfs", "", unix.SOCKFS_MAGIC, 0x47}
	anonymousFS = &fileSystem{"anon_inodefs", "", unix.ANON_INODE_FS_MAGIC, 0x48}

	mounted = []*fileSystem{procFS, sysFS, cgroupFS, devFS, shmFS}
)

// firstTmpfs is the device of the first entry of Root.Tmpfs.
const firstTmpfs = 0x50

// isSynthetic reports whether an inode is in /proc or /sys, where files have no size, and programs make none.
func (in *inode) isSynthetic() bool {
	return in.system == procFS || in.system == sysFS || in.system == cgroupFS
}

func (in *inode) isMountPoint() bool {
	return in.isDir() && (in.parent == nil || in.device() != in.parent.device())
}

// mount gives the machine the files that it has at its start: those of the host or of its image, its own system files, and its volumes.
func (m *Machine) mount() {
	if m.root == nil {
		m.space, m.origins = newSpace(), map[string]origin{}
	} else {
		m.unmount()
	}
	if m.hasRoot() {
		m.root = m.inodeOf(m.cfg.Root.Files, "/")
		m.bindMounts()
		m.generated("/.dockerenv", func(*thread) string { return "" }) // programs choose their hosts by it
	} else {
		m.root = m.newInode(unix.S_IFDIR | 0o755)
		m.root.host, m.root.plain, m.root.links = "/", true, 1
	}
	for _, system := range mounted {
		m.directory(path.Dir(system.at)).put(path.Base(system.at), m.newInodeIn(&inode{system: system}, unix.S_IFDIR|0o755))
	}
	for _, name := range []string{"/tmp", "/var/tmp", "/dev/shm"} {
		m.directory(name).mode = unix.S_IFDIR | 0o1777
	}
	m.directory("/run").onlyDirs = true // the host's servers have their locks there
	m.moveToFixedPaths()
	m.devices()
	m.systemFiles()
	m.networkFiles()
	for _, name := range slices.Sorted(maps.Keys(m.cfg.Files)) {
		m.generated(name, func(*thread) string {
			b := m.cfg.Files[name] // it may be large; the caller may replace it, but does not change its bytes
			return unsafe.String(unsafe.SliceData(b), len(b))
		})
	}
	if m.hasRoot() {
		m.writeTexts()
	}
	m.mountVolumes()
	if m.hasRoot() {
		m.emptyTmpfsInVolumes()
	}
	for _, d := range m.disks {
		d.attach()
	}
}

// paths returns nil for a machine that has the files of an image.
func (m *Machine) paths() *FixedPaths { return when(!m.hasRoot(), m.s.cfg.Paths) }

// moveToFixedPaths moves folders of the host, and binds each to its old place.
func (m *Machine) moveToFixedPaths() {
	p := m.paths()
	if p == nil {
		return
	}
	for _, x := range p.moved {
		dir, link := m.directory(x.Source), m.newInode(unix.S_IFLNK|0o777)
		link.target, link.binds, link.plain, dir.plain = x.Target, true, dir.plain, false
		dir.each("", func(_ string, in *inode) { in.plain = false })
		dir.parent.put(dir.name, link)
		m.directory(path.Dir(x.Target)).put(path.Base(x.Target), dir)
	}
	for _, x := range p.mirrors {
		m.directory(x.Target).standsFor = m.directory(x.Source)
	}
}

// unmount frees all that a restart loses.
func (m *Machine) unmount() {
	for _, v := range m.volumes {
		v.parent.put(v.name, nil)
	}
	for _, d := range m.disks {
		d.root.parent.put(d.root.name, nil)
	}
	m.freeFiles(false)
	m.freeSegments()
}

func (m *Machine) mountVolumes() {
	old := m.volumes
	m.volumes = nil
	for _, name := range slices.Sorted(slices.Values(m.cfg.Volumes)) { // a volume in another one is a part of it
		dir := m.directory(name)
		if dir.volume || dir.parent == nil {
			continue
		}
		if i := len(m.volumes); i < len(old) {
			dir.parent.put(dir.name, old[i])
			dir = old[i]
		} else {
			dir.volume = true
			dir.each("", func(_ string, in *inode) { in.volume = true })
		}
		m.volumes = append(m.volumes, dir)
	}
}

func (m *Machine) add(name string, mode uint32) *inode {
	dir := m.directory(path.Dir(name))
	in := m.newInodeIn(dir, mode)
	dir.put(path.Base(name), in)
	return in
}

func (m *Machine) generated(name string, text func(*thread) string) {
	m.add(name, unix.S_IFREG|0o644).text = text
}

// mountPoints returns the roots of the machine's file systems.
func (m *Machine) mountPoints() []*inode {
	roots := []*inode{m.root}
	for _, system := range mounted {
		roots = append(roots, m.directory(system.at))
	}
	roots = append(roots, m.volumes...)
	for _, t := range cmp.Or(m.cfg.Root, &Root{}).Tmpfs {
		if dir := m.directory(t.Target); !slices.Contains(roots, dir) {
			roots = append(roots, dir)
		}
	}
	for _, d := range m.disks {
		roots = append(roots, d.root)
	}
	return roots
}

// mountID returns the number that /proc/self/mountinfo has for the file system of an inode.
func (m *Machine) mountID(in *inode) uint64 {
	if in.volume {
		return 1000 + uint64(slices.IndexFunc(m.volumes, in.isBelow))
	}
	return in.device()
}

// mounts returns the text of /proc/self/mounts or mountinfo. Java needs it for the free space of a directory.
func (m *Machine) mounts(info bool) string {
	escape := strings.NewReplacer(" ", `\040`, "\t", `\011`, "\n", `\012`, `\`, `\134`)
	var b strings.Builder
	for _, in := range m.mountPoints() {
		at, source, kind, parent := escape.Replace(in.path()), "/dev/vda"+decimal(in.device()), "ext4", in
		if in.system != nil && !in.volume {
			source, kind = in.system.name, in.system.name
		}
		if in.parent != nil {
			parent = in.parent
		}
		if info {
			fmt.Fprintf(&b, "%d %d 0:%d / %s rw,relatime - %s %s rw\n", m.mountID(in), m.mountID(parent), in.device(), at, kind, source)
		} else {
			fmt.Fprintf(&b, "%s %s %s rw,relatime 0 0\n", source, at, kind)
		}
	}
	return b.String()
}
