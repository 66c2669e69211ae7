package simdisk

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"trial/clock"
	"trial/engine"
)

// inode is a file or a directory, apart from its name.
type inode struct {
	dir     bool
	entries map[string]*inode // of a directory; changed by put only
	sorted  []string          // its names, see names; nil before the first listing
	files   []listedFile      // by index in sorted
	filesIn string            // path of the directory in the paths of files
	// unsyncedFrom is the number of the first change of its names since its last sync; 0: none.
	unsyncedFrom int64
	links        int           // names, 1 for a directory that has one
	open         int           // handles
	creator      engine.FileID // the handle that has created the file
	parent       *inode        // with name: the latest place in the tree, also after the name was removed
	name         string
	named        int64 // number of the change that has given it this place
	firstNamed   int64 // number of the first change of its names
	cache        Cache // the latest one, see Mount

	data    content
	alloc   int64 // bytes that the file uses on the volume: its size or the preallocated size
	changes []change
	queue   queue

	rewriteUntil clock.Instant // see rewriteWithin
}

// listedFile is an entry of a directory.
type listedFile struct {
	ino  *inode
	path string // empty until it is needed
}

func newDir() *inode { return &inode{dir: true, entries: map[string]*inode{}} }

// put gives an inode a name in the directory; nil removes the name.
func (d *inode) put(name string, ino *inode) {
	if d.sorted != nil {
		i, found := slices.BinarySearch(d.sorted, name)
		switch {
		case ino == nil && found:
			d.sorted, d.files = slices.Delete(d.sorted, i, i+1), slices.Delete(d.files, i, i+1)
		case ino != nil && !found:
			d.sorted, d.files = slices.Insert(d.sorted, i, name), slices.Insert(d.files, i, listedFile{ino: ino})
		case found:
			d.files[i].ino = ino
		}
	}
	if ino == nil {
		delete(d.entries, name)
	} else {
		d.entries[name] = ino
		ino.parent, ino.name = d, name
	}
}

// names returns the sorted names of a directory, until its next change. It keeps them, because checkers
// list the disks often.
func (d *inode) names() []string {
	if d.sorted == nil {
		d.sorted = make([]string, 0, len(d.entries))
		for name := range d.entries { // unordered: sorted below, names differ
			d.sorted = append(d.sorted, name)
		}
		slices.Sort(d.sorted)
		d.files = make([]listedFile, len(d.sorted))
		for i, name := range d.sorted {
			d.files[i].ino = d.entries[name]
		}
	}
	return d.sorted
}

// nameChange is one unsynced change of names. ino was added at (to, toName), removed at (from,
// fromName), or both; replaced is the inode that it overwrote.
type nameChange struct {
	ino              *inode
	from, to         *inode
	fromName, toName string
	replaced         *inode
	number           int64 // see Volume.numChanges
}

// touches reports whether a sync of dir makes the change durable. For a rename between two
// directories either of them is enough: the journal commits the change as a whole.
func (c *nameChange) touches(dir *inode) bool { return c.from == dir || c.to == dir }

// apply applies the change to the tree if its inode and directories still exist there.
func (c *nameChange) apply() bool {
	if c.from != nil {
		if c.from.entries[c.fromName] != c.ino {
			return false
		}
		if c.to == nil && len(c.ino.entries) > 0 {
			return false
		}
	}
	if c.to != nil && c.to.entries[c.toName] != c.replaced {
		if old := c.to.entries[c.toName]; old != nil && (old.dir || c.ino.dir) {
			return false
		}
	}
	if c.from != nil {
		c.from.put(c.fromName, nil)
	}
	if c.to != nil {
		c.to.put(c.toName, c.ino)
	}
	return true
}

// undo undoes the change. All later changes must have been undone before.
func (c *nameChange) undo() {
	if c.to != nil {
		c.to.put(c.toName, nil)
		if c.replaced != nil {
			c.to.put(c.toName, c.replaced)
		}
	}
	if c.from != nil {
		c.from.put(c.fromName, c.ino)
	}
}

// lookup returns the inode of a path, nil if the path does not exist.
func (v *Volume) lookup(path string) *inode {
	if path == "." {
		return v.root
	}
	at := v.root
	for path != "" {
		var name string
		name, path, _ = strings.Cut(path, "/")
		if at == nil || !at.dir || name == "" || name == "." || name == ".." {
			return nil
		}
		at = at.entries[name]
	}
	return at
}

// parent returns the directory of a path and the name in it.
func (v *Volume) parent(path string) (*inode, string) {
	dir, name := ".", path
	if i := strings.LastIndexByte(path, '/'); i >= 0 {
		dir, name = path[:i], path[i+1:]
	}
	if name == "" || name == "." || name == ".." {
		return nil, ""
	}
	if d := v.lookup(dir); d != nil && d.dir {
		return d, name
	}
	return nil, ""
}

// change applies and stores an unsynced change of names.
func (v *Volume) change(c nameChange) {
	c.apply()
	c.number = v.nextChange()
	c.ino.named, c.ino.firstNamed = c.number, cmp.Or(c.ino.firstNamed, c.number)
	for _, dir := range [...]*inode{c.from, c.to} {
		if dir != nil && dir.unsyncedFrom == 0 {
			dir.unsyncedFrom = c.number
		}
	}
	v.nameChanges = append(v.nameChanges, c)
}

func (v *Volume) makeNode(path string, ino *inode) error {
	dir, name := v.parent(path)
	if dir == nil {
		return engine.ErrNotExist
	}
	if dir.entries[name] != nil {
		return engine.ErrExist
	}
	ino.links = 1
	v.inodes = append(v.inodes, ino)
	v.change(nameChange{ino: ino, to: dir, toName: name})
	return nil
}

func (v *Volume) rename(from, to string) error {
	fromDir, fromName := v.parent(from)
	toDir, toName := v.parent(to)
	if fromDir == nil || toDir == nil || fromDir.entries[fromName] == nil {
		return engine.ErrNotExist
	}
	ino, old := fromDir.entries[fromName], toDir.entries[toName]
	switch {
	case ino == old:
		return nil
	case old != nil && old.dir && (!ino.dir || len(old.entries) > 0), old != nil && ino.dir && !old.dir:
		return engine.ErrExist
	case ino.dir && contains(ino, toDir):
		return engine.ErrIO
	}
	v.change(nameChange{ino: ino, from: fromDir, fromName: fromName, to: toDir, toName: toName, replaced: old})
	if old != nil {
		v.orderReplacement(ino)
		v.unlink(old)
	}
	return nil
}

// contains reports whether dir is at or below top.
func contains(top, dir *inode) bool {
	if top == dir {
		return true
	}
	for _, name := range top.names() {
		if sub := top.entries[name]; sub.dir && contains(sub, dir) {
			return true
		}
	}
	return false
}

func (v *Volume) remove(path string) error {
	dir, name := v.parent(path)
	if dir == nil || dir.entries[name] == nil {
		return engine.ErrNotExist
	}
	ino := dir.entries[name]
	if len(ino.entries) > 0 {
		return engine.ErrExist
	}
	v.change(nameChange{ino: ino, from: dir, fromName: name})
	v.unlink(ino)
	return nil
}

// unlink frees the space of a file that has neither a name nor a handle. The content is kept,
// because a power failure may restore the name.
func (v *Volume) unlink(ino *inode) {
	ino.links--
	v.reclaim(ino)
}

func (v *Volume) reclaim(ino *inode) {
	v.orphaned = v.orphaned || ino.links <= 0
	if ino.links == 0 && ino.open == 0 {
		v.charge(-ino.alloc)
		ino.alloc = 0
	}
}

func (v *Volume) syncDir(dir *inode) {
	if dir.unsyncedFrom > 0 { // a long run has many earlier changes in directories that are never synced
		i := sort.Search(len(v.nameChanges), func(i int) bool { return v.nameChanges[i].number >= dir.unsyncedFrom })
		kept := slices.DeleteFunc(v.nameChanges[i:], func(c nameChange) bool { return c.touches(dir) })
		v.nameChanges, dir.unsyncedFrom = v.nameChanges[:i+len(kept)], 0
	}
	v.forget()
}
