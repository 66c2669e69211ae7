package simdisk

import "trial/engine"

// Cache is a kernel's copy of a file, which programs read and map. The volume changes it at the instant at which an
// operation or a fault changes the file.
type Cache interface {
	Write(pos int64, b []byte)
	Resize(size int64)
}

// Mount gives the volume to a kernel that runs unmodified programs, until Kill, Stop or PowerFail. It calls found for each
// file and directory, parents first, and fills the empty Cache that it gets. file is an open handle, or 0 for a directory.
// before is the previous Cache or nil, so a kernel can keep attributes such as the time of the last change.
//
// Such programs expect more than engine.DiskOp promises, so a mounted volume follows ext4 and XFS:
//
//   - a sync of a file or a directory also makes its own name and those of its parents durable
//   - the hole at the end of a file takes no space, and no time in a sync
//   - a short write has at least one byte
//   - a failed sync does not create engine.SyncFailed
func (v *Volume) Mount(found func(path string, file engine.FileID, before Cache) Cache) {
	v.mounted = true
	v.walk(v.root, "", func(path string, f *inode) {
		if f.dir {
			f.cache = found(path, 0, f.cache)
			return
		}
		f.cache = found(path, v.addHandle(f), f.cache)
		v.cacheSize(f)
		for i, chunk := range f.data.chunks {
			v.cacheWrite(f, int64(i)*chunkBytes, chunk)
		}
	})
}

// SetCache sets the Cache of a file or a directory that was just created on a mounted volume.
func (v *Volume) SetCache(path string, c Cache) {
	if f := v.lookup(path); f != nil {
		f.cache = c
	}
}

// sparse reports whether the hole at the end of the file is free.
func (f *inode) sparse() bool { return f.cache != nil }

func (v *Volume) cacheWrite(f *inode, pos int64, b []byte) {
	if v.mounted && f.cache != nil {
		f.cache.Write(pos, b)
	}
}

func (v *Volume) cacheSize(f *inode) {
	if v.mounted && f.cache != nil {
		f.cache.Resize(f.data.size)
	}
}

// WriteMapped takes a page of a Cache that programs can change in their memory. The sectors that differ become unsynced
// writes at once. No fault affects that, because they are in the page cache already.
func (v *Volume) WriteMapped(file engine.FileID, pos int64, page []byte) {
	f := v.file(file)
	if f == nil {
		return
	}
	known := make([]byte, len(page))
	for _, r := range differing(pos, known[:f.data.read(pos, known)], page) {
		v.grow(f, r.To)
		v.put(f, r.From, page[r.From-pos:r.To-pos])
	}
}

// Offline reports whether every operation fails.
func (v *Volume) Offline() bool { return v.offline }

// ReadsMayFail reports whether a fault may affect the next read. Otherwise a kernel can read its Cache without an operation.
func (v *Volume) ReadsMayFail() bool {
	return v.offline || v.watcher != nil || v.refuse != nil || v.plan.times[BadRead] != 0 || v.plan.times[ShortRead] != 0
}

// commitName makes the path of an inode durable, with the other changes of those directories in which it is new.
func (v *Volume) commitName(f *inode) {
	for ; f.parent != nil; f = f.parent {
		if from := f.parent.unsyncedFrom; from > 0 && f.named >= from {
			v.commitDir(f.parent)
			return
		}
	}
}

// commitDir makes the entries and the path of a directory durable. A rename between two directories commits both. Otherwise
// a power failure could leave the file with two names, or with none.
func (v *Volume) commitDir(dir *inode) {
	var others []*inode
	for i := len(v.nameChanges) - 1; dir.unsyncedFrom > 0 && i >= 0 && v.nameChanges[i].number >= dir.unsyncedFrom; i-- {
		if c := &v.nameChanges[i]; c.touches(dir) && c.from != nil && c.to != nil && c.from != c.to {
			others = append(others, c.from, c.to)
		}
	}
	v.syncDir(dir)
	v.commitName(dir)
	for _, other := range others {
		v.commitDir(other)
	}
}
