package simdisk

import (
	"slices"
	"sort"

	"trial/engine"
)

// Info is one file or directory of a volume.
type Info struct {
	Path string
	Dir  bool
	Size int64
	// Synced is the position below which a power failure cannot change the content of the file. The
	// name of the file may still be lost.
	Synced int64
}

// Snapshot lists everything on the volume, depth first, sorted by name.
func (v *Volume) Snapshot() []Info {
	var all []Info
	v.walk(v.root, "", func(path string, ino *inode) { all = append(all, info(path, ino)) })
	return all
}

func info(path string, ino *inode) Info {
	return Info{path, ino.dir, ino.data.size, ino.firstUnsynced()}
}

// SnapshotOf lists the entries of one directory, sorted by name. If there is no such directory, the
// list is empty.
func (v *Volume) SnapshotOf(dir string) []Info {
	var in []Info
	for _, f := range v.listing(dir) {
		in = append(in, info(f.path, f.ino))
	}
	return in
}

// AppendFiles appends entry(path, size) to list for each regular file of a directory, in the order of the names.
// Unlike SnapshotOf, it allocates no intermediate list.
func AppendFiles[T any](list []T, v *Volume, dir string, entry func(path string, size int64) T) []T {
	files := v.listing(dir)
	list = slices.Grow(list, len(files))
	for _, f := range files {
		if !f.ino.dir {
			list = append(list, entry(f.path, f.ino.data.size))
		}
	}
	return list
}

// listing returns the entries of a directory with their paths. The result is valid until the directory changes.
func (v *Volume) listing(dir string) []listedFile {
	at := v.lookup(dir)
	if at == nil {
		return nil
	}
	renamed := at.filesIn != dir
	at.filesIn = dir
	for i, name := range at.names() {
		if f := &at.files[i]; renamed || f.path == "" {
			f.path = dir + "/" + name
		}
	}
	return at.files
}

// ReadFile returns the bytes of a file as the operating system shows them now. The caller must not change
// them.
func (v *Volume) ReadFile(path string) ([]byte, error) {
	f := v.lookup(path)
	switch {
	case f == nil:
		return nil, engine.ErrNotExist
	case f.dir:
		return nil, engine.ErrIO
	}
	return f.data.view(0, f.data.size), nil
}

// OnRename sets a function that is called before a name changes. The content can still be read with
// the old name.
func (v *Volume) OnRename(f func(from, to string)) { v.onRename = f }

// OnWritten sets a function that is called when a program closes the handle with which it has created a file.
func (v *Volume) OnWritten(f func(path string)) { v.onWritten = f }

// OnCut sets a function that is called before an operation removes a file's name or truncates it.
// The complete content can still be read.
func (v *Volume) OnCut(f func(path string)) { v.onCut = f }

// beforeRemove calls the function of OnCut before a name is removed.
func (v *Volume) beforeRemove(path string) {
	if v.onCut != nil && v.lookup(path) != nil {
		v.onCut(path)
	}
}

// beforeTruncate calls the function of OnCut before a file is truncated, which may have lost its name
// already.
func (v *Volume) beforeTruncate(f *inode) {
	if v.onCut == nil {
		return
	}
	v.walk(v.root, "", func(path string, ino *inode) {
		if ino == f {
			v.onCut(path)
		}
	})
}

// Durable returns the position below which a power failure cannot change the content of a file. named is
// false if a power failure can remove the file, because the name of a new file is not synced.
func (v *Volume) Durable(path string) (upTo int64, named bool) {
	f := v.lookup(path)
	if f == nil {
		return 0, false
	}
	named = true
	first := sort.Search(len(v.nameChanges), func(i int) bool { return v.nameChanges[i].number >= f.firstNamed })
	for i := first; i < len(v.nameChanges) && v.nameChanges[i].number <= f.named; i++ {
		if c := &v.nameChanges[i]; c.ino == f && c.from == nil {
			named = false
		}
	}
	return f.firstUnsynced(), named
}
