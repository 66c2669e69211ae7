//go:build linux && (amd64 || arm64)

package supervisor

import (
	"maps"
	"path"
	"slices"

	"golang.org/x/sys/unix"
)

// mountedAt is the time of all files in a Mount. Their own times differ in each checkout of a project.
const mountedAt = 1_700_000_000 * second

// hasRoot reports whether the machine runs a container image.
func (m *Machine) hasRoot() bool { return m.cfg.Root != nil }

// isHiddenInit reports whether an id is that of an init process, which is not simulated.
func (m *Machine) isHiddenInit(id int) bool { return id == initID && m.firstID() != initID }

// firstID returns the id of the machine's first process.
func (m *Machine) firstID() int {
	if m.hasRoot() && !m.cfg.Root.Init {
		return initID
	}
	return firstAfterInit
}

// inodeOf returns a new inode for a file of the image.
func (m *Machine) inodeOf(f *RootFile, at string) *inode {
	in := &inode{mode: f.Mode, guarded: true, owner: &owner{f.UID, f.GID}, number: numberOf(at), links: 1, times: allTimes(f.Modified),
		base: f, host: f.Content, hostSize: f.Size, target: f.Target}
	if in.isDir() {
		in.entries = map[string]*inode{}
	} else if in.isRegular() {
		m.origins[in.host] = origin{path: at, inImage: true}
	}
	return in
}

// origin says where a machine with a Root has a file of the host.
type origin struct {
	path    string
	inImage bool
}

// rootEntry is entry for the first look at a name in a directory of the image.
func (m *Machine) rootEntry(dir *inode, name string) *inode {
	f := dir.base.Entries[name]
	if f == nil {
		return nil
	}
	in := m.inodeOf(f, path.Join(dir.path(), name))
	in.volume, in.parent, in.name = dir.volume, dir, name
	dir.entries[name] = in
	return in
}

// detach removes from a file of a Mount what differs between hosts: its place, its times and the umask.
func (m *Machine) detach(in *inode, at string) {
	in.number, in.times = numberOf(at), allTimes(mountedAt)
	in.mode &^= when[uint32](in.kind() != unix.S_IFLNK, 0o022)
	m.origins[in.host] = origin{path: at}
}

// bindMounts adds the mounts. A volume inside a mount begins with the files of the image, as in Docker.
func (m *Machine) bindMounts() {
	points := map[string]*inode{}
	for _, name := range m.cfg.Volumes {
		points[path.Clean(name)] = m.directory(name)
	}
	for _, mount := range m.cfg.Root.Mounts {
		st := m.s.lookAt(mount.Source)
		in := &inode{mode: st.Mode, host: mount.Source, hostSize: st.Size}
		if in.isDir() {
			in.entries = map[string]*inode{}
		} else if !in.isRegular() { // sockets and devices lead out of the simulation
			continue
		}
		m.detach(in, mount.Target)
		points[path.Clean(mount.Target)] = in
	}
	for i, t := range m.cfg.Root.Tmpfs {
		points[path.Clean(t.Target)] = m.newTmpfs(i)
	}
	for _, name := range slices.Sorted(maps.Keys(points)) {
		m.mountAt(name, points[name])
	}
}

// writeTexts adds Root.Texts. A volume keeps the file that it has got at the first start.
func (m *Machine) writeTexts() {
	for _, t := range m.cfg.Root.Texts {
		in := m.newInodeIn(m.directory(path.Dir(t.Target)), unix.S_IFREG|t.Mode)
		in.guarded, in.owner, in.times = true, &owner{t.UID, t.GID}, allTimes(mountedAt)
		in.text = func(*thread) string { return t.Content }
		m.mountAt(t.Target, in)
	}
}

// mountAt puts a file or directory at a path. It follows a link there.
func (m *Machine) mountAt(name string, in *inode) {
	dir := m.directory(path.Dir(name))
	f, no := m.walk(nil, dir, path.Base(name), true)
	if no != 0 || f.isDots() {
		f = found{dir: dir, name: path.Base(name)}
	}
	f.dir.put(f.name, in)
}

// newTmpfs returns the empty directory of an entry of Root.Tmpfs.
func (m *Machine) newTmpfs(index int) *inode {
	t := m.cfg.Root.Tmpfs[index]
	in := m.newInode(unix.S_IFDIR | t.Mode)
	in.system = &fileSystem{"tmpfs", t.Target, unix.TMPFS_MAGIC, firstTmpfs + uint64(index)}
	in.guarded, in.owner = true, &owner{t.UID, t.GID}
	return in
}

// emptyTmpfsInVolumes replaces each tmpfs that mountVolumes has kept with the volume around it.
func (m *Machine) emptyTmpfsInVolumes() {
	for i, t := range m.cfg.Root.Tmpfs {
		if old := m.directory(t.Target); old.parent != nil && old.parent.volume {
			old.parent.put(old.name, m.newTmpfs(i))
		}
	}
}

// ownPath returns the path that the machine has for a file of the host.
func (m *Machine) ownPath(host string) string {
	if o, ok := m.origins[host]; ok {
		return o.path
	}
	return m.paths().Fixed(host)
}

// isInImage reports whether a file of the host is the content of a file of an image.
func (s *Supervisor) isInImage(host string) bool {
	return slices.ContainsFunc(s.machines, func(m *Machine) bool { return m.origins[host].inImage })
}
