//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"path"

	"golang.org/x/sys/unix"

	"trial/disk/simdisk"
	"trial/engine"
)

// disk is a Disk during one life of its node.
type disk struct {
	Disk
	m     *Machine
	root  *inode
	names turnstile // a call checks and changes the directories as one step
	gone  bool      // a later life has begun
}

// cached is the state of a regular file on a disk.
type cached struct {
	handle  engine.FileID // open as long as programs can reach the file
	changes turnstile     // a write finds its position and moves it as one step
}

// MountDisks gives the directories of the disks the content of their volumes, and forgets unfinished operations. The caller
// does that at the start of each life of the node, when no process runs.
func (m *Machine) MountDisks() {
	_ = m.s.guard(func() { // Start and Step report a failure
		for _, d := range m.disks {
			d.gone = true
			d.root.parent.put(d.root.name, nil)
			d.root.each("", func(_ string, in *inode) { in.drop() })
		}
		m.disks = nil
		for _, cfg := range m.cfg.Disks {
			d := &disk{Disk: cfg, m: m}
			d.load()
			d.attach()
			m.disks = append(m.disks, d)
		}
	})
}

func (d *disk) load() {
	d.root = d.newInode(unix.S_IFDIR|0o755, 0)
	all := map[string]*inode{".": d.root}
	d.Volume.Mount(func(name string, file engine.FileID, before simdisk.Cache) simdisk.Cache {
		mode := uint32(unix.S_IFREG | 0o644)
		if file == 0 {
			mode = unix.S_IFDIR | 0o755
		}
		in := d.newInode(mode, file)
		if old, ok := before.(pageCache); ok {
			in.mode, in.times = old.in.mode, old.in.times
		}
		all[name] = in
		all[path.Dir(name)].put(path.Base(name), in)
		return pageCache{in}
	})
}

// attach puts the disk at its mount point.
func (d *disk) attach() {
	dir := d.m.directory(d.Path)
	if !path.IsAbs(d.Path) || dir.parent == nil || dir.disk != nil {
		check(fmt.Errorf("the mount point %q must be an absolute path below / and outside other disks", d.Path))
	}
	dir.parent.put(dir.name, d.root)
}

func (d *disk) newInode(mode uint32, handle engine.FileID) *inode {
	in := d.m.newInode(mode)
	in.disk, in.handle = d, handle
	if in.isRegular() {
		in.data = d.m.s.newContent()
	}
	return in
}

// onDisk returns the path of a directory in its volume.
func (dir *inode) onDisk() string {
	if dir == dir.disk.root {
		return "."
	}
	return path.Join(dir.parent.onDisk(), dir.name)
}

func (f found) onDisk() string { return path.Join(f.dir.onDisk(), f.name) }

// dropIfUnused frees the space of a deleted file. Mappings do not count, because munmap is not seen.
func (in *inode) dropIfUnused() {
	if in != nil && in.links == 0 && in.opens == 0 && in.changes.owner == nil {
		in.drop()
	}
}

func (in *inode) drop() {
	if in.handle != 0 {
		in.disk.Volume.Release(in.handle)
		in.data.free()
		in.handle, in.data = 0, nil
	}
}

// pageCache lets a volume change the memory of a file. No system call does that itself, so both are equal at each instant,
// except for the pages that programs have changed through a mapping.
type pageCache struct{ in *inode }

// Write implements simdisk.Cache.
func (c pageCache) Write(pos int64, b []byte) { c.change(func() { c.in.data.write(b, pos) }) }

// Resize implements simdisk.Cache.
func (c pageCache) Resize(size int64) { c.change(func() { c.in.data.truncate(size) }) }

func (c pageCache) change(f func()) {
	if s := c.in.disk.m.s; c.in.data != nil && !s.watch.closed.Load() {
		_ = s.guard(f) // Step reports a failure
	}
}

// FlushDisks gives the volumes what programs have changed through mappings, at once and as unsynced writes. The caller does
// that before the node ends. It may do so at any other time between two steps, also from a simdisk.Watcher.
func (m *Machine) FlushDisks() {
	_ = m.s.guard(func() {
		for _, d := range m.disks {
			d.flush()
		}
	})
}

func (d *disk) flush() { d.root.each("", func(_ string, in *inode) { in.flush() }) }

func (in *inode) flush() {
	if in.isMapped && in.handle != 0 {
		for _, at := range in.data.filled(0, never) {
			in.disk.Volume.WriteMapped(in.handle, at, in.data.page(at))
		}
	}
}

func (d *disk) writeBack() {
	d.flush()
	simdisk.WriteBack(d.Volume)
}
