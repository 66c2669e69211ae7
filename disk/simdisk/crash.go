package simdisk

import (
	"slices"

	"trial/engine"
)

// Range is the bytes [From, To) of a file.
type Range struct{ From, To int64 }

// Loss is the effect of a power failure on one file. Checkers use it as ground truth.
type Loss struct {
	Path    string // before the failure; with Revived after it
	Gone    bool   // the name does not exist any more, or belongs to another file
	Revived bool   // the removal or renaming of this name was undone
	// Before and After are the sizes. Ranges are the bytes below Before that are missing or
	// different, in whole sectors. A damaged byte counts with the value that belongs there.
	Before, After int64
	Ranges        []Range
}

// Kill ends the process that uses the volume. Handles and unfinished operations are lost. For each
// file a random prefix of its unfinished operations takes effect. The append after that prefix may
// take effect in part.
func (v *Volume) Kill() {
	stray := v.misdirect // Misdirect applies only to complete writes of a running program
	v.misdirect = nil
	defer func() { v.misdirect = stray }()
	v.settle(&v.names)
	for _, f := range v.handles {
		if f != nil {
			v.settle(&f.queue)
		}
	}
	v.close()
}

// Stop ends the process after it has exited by itself. Unfinished operations are treated as by
// Kill.
func (v *Volume) Stop() { v.Kill() }

// settle executes a random prefix of a queue and drops the rest.
func (v *Volume) settle(q *queue) {
	if q == v.blocked { // the operation before these has had no effect
		q.drop()
		return
	}
	n := 0
	for op := q.head; op != nil; op = op.Next {
		n++
	}
	if n == 0 {
		return
	}
	op := q.head
	for range v.crashes.N(int64(n) + 1) {
		next := op.Next // do may recycle the operation: its process is dead
		v.do(op)
		op = next
	}
	if op != nil && op.Kind == engine.OpAppend && len(op.Data) > 0 && !v.offline && v.crashes.Chance(1, 2) {
		if f := v.file(op.File); f != nil && fits(op, f) {
			part := v.crashes.N(int64(len(op.Data)))
			part = min(part, v.grow(f, f.data.size+part)-f.data.size)
			v.put(f, f.data.size, op.Data[:part])
		}
	}
	q.drop()
}

// close closes all handles.
func (v *Volume) close() {
	for _, f := range v.handles {
		if f != nil {
			f.open--
			v.reclaim(f)
		}
	}
	v.firstFile += engine.FileID(len(v.handles))
	clear(v.handles)
	v.handles = v.handles[:0]
	v.life++
	v.mounted = false
	v.forget()
}

// PowerFail ends the process as Kill does, and then loses or tears data that was not synced. It
// returns the changed files, sorted by path.
func (v *Volume) PowerFail() []Loss {
	v.Kill()
	before := v.fileStates()
	l := newLoss(v.crashes)
	if v.journal != nil {
		v.loseInOrder(l)
		return v.compare(before)
	}
	for _, f := range v.inodes {
		if len(f.changes) > 0 {
			f.loseUnsynced(l)
		}
	}
	v.loseNames(l)
	return v.compare(before)
}

// loseNames changes the directory tree to its state after a power failure.
func (v *Volume) loseNames(l loss) {
	for i := len(v.nameChanges) - 1; i >= 0; i-- {
		v.nameChanges[i].undo()
	}
	for i := range v.nameChanges {
		if l.fate() == 0 {
			v.nameChanges[i].apply()
		}
	}
	v.nameChanges = nil
	v.recount()
}

// recount rebuilds the list of inodes, their links and the free space from the tree.
func (v *Volume) recount() {
	var used int64
	for _, ino := range v.inodes {
		used += ino.alloc
		ino.links = 0
	}
	clear(v.inodes) // or the rest of the array keeps deleted files in memory
	v.inodes, v.keptInodes = v.inodes[:0], 0
	v.walk(v.root, "", func(_ string, ino *inode) {
		ino.links, ino.named = 1, 0
		if ino.alloc = ino.data.size; ino.sparse() {
			ino.alloc = ino.data.stored()
		}
		used -= ino.alloc
		v.inodes = append(v.inodes, ino)
	})
	v.charge(-used)
}

// walk visits everything below dir, ordered by name.
func (v *Volume) walk(dir *inode, prefix string, visit func(path string, ino *inode)) {
	for _, name := range dir.names() {
		ino := dir.entries[name]
		visit(prefix+name, ino)
		if ino.dir {
			v.walk(ino, prefix+name+"/", visit)
		}
	}
}

// fileState is the state of a file before a power failure.
type fileState struct {
	path string
	ino  *inode
	size int64
	from int64  // everything below this position was durable
	tail []byte // from there on, without the hole at the end
}

func (v *Volume) fileStates() []fileState {
	var all []fileState
	v.walk(v.root, "", func(path string, ino *inode) {
		if !ino.dir {
			from := min(ino.firstUnsynced(), ino.data.size)
			all = append(all, fileState{path, ino, ino.data.size, from, ino.data.intactView(from, min(ino.data.blankFrom(from), ino.data.size))})
		}
	})
	return all
}

func (v *Volume) compare(before []fileState) []Loss {
	var losses []Loss
	for _, w := range before {
		l := Loss{Path: w.path, Before: w.size}
		if v.lookup(w.path) != w.ino {
			l.Gone = true
			l.Ranges = []Range{{0, w.size}}
			losses = append(losses, l)
			continue
		}
		l.After = w.ino.data.size
		l.Ranges = w.missing()
		if l.After != l.Before || l.Ranges != nil {
			losses = append(losses, l)
		}
	}
	known := map[*inode]string{}
	for _, w := range before {
		known[w.ino] = w.path
	}
	v.walk(v.root, "", func(path string, ino *inode) {
		if old, was := known[ino]; !ino.dir && (!was || old != path) {
			losses = append(losses, Loss{Path: path, Revived: true, After: ino.data.size})
		}
	})
	return losses
}

// missing lists the bytes that the file has lost, in whole sectors.
func (w *fileState) missing() []Range {
	now, known := &w.ino.data, w.from+int64(len(w.tail))
	end := min(now.blankFrom(known), w.size)
	before := append(slices.Clip(w.tail), make([]byte, end-known)...)
	ranges := differing(w.from, before, now.intactView(w.from, max(w.from, min(end, now.size))))
	if max(end, now.size) < w.size { // a part of the hole is gone
		ranges = addRange(ranges, Range{max(end, now.size&^(SectorBytes-1)), w.size})
	}
	return ranges
}
