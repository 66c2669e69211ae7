package simdisk

import "slices"

// applyFailedSync applies a failed sync to a file. The pages that it wanted to write count as clean although
// they did not reach the disk, so no later sync writes them. Truncations are metadata: they wait in
// the journal, and the next successful sync makes them durable.
func (f *inode) applyFailedSync() {
	for i := range f.changes {
		f.changes[i].Dropped = !f.changes[i].Truncate
	}
}

// applySync applies a successful sync. Everything is durable except for writes that an earlier failed
// sync has dropped.
func (f *inode) applySync() {
	if slices.ContainsFunc(f.changes, func(c change) bool { return c.Dropped }) {
		f.rebase()
		return
	}
	clear(f.changes)
	f.changes = f.changes[:0]
}

// rebase computes the durable content after a successful sync. The new list of changes is the
// difference between it and the visible content: writes that a failed sync has dropped, and that
// were neither repeated nor truncated since.
func (f *inode) rebase() {
	from := min(f.firstUnsynced(), f.data.size)
	end := f.data.size
	shown := f.data.piece(from, min(f.data.blankFrom(from), end))
	redo := f.undo()
	for i := range f.changes {
		switch c := &f.changes[i]; {
		case c.Truncate:
			f.data.resize(c.End)
		case !c.Dropped:
			f.data.restore(redo[i])
		}
	}
	durable := f.data.bytes(from, min(f.data.size, shown.end()))
	clear(f.changes)
	f.changes = f.changes[:0]
	for _, r := range differing(from, durable, shown.data[:len(durable)]) {
		f.changes = append(f.changes, change{
			Pos: r.From, End: r.To, OldSize: f.data.size, Undo: f.data.piece(r.From, r.To), Dropped: true,
		})
	}
	if end > f.data.size {
		f.changes = append(f.changes, change{Pos: f.data.size, End: end, OldSize: f.data.size, Dropped: true})
	}
	f.data.resize(shown.end())
	f.data.restore(shown)
	f.data.resize(end)
}

// addRange adds a range at the end of a list, and joins it with the last one if they touch.
func addRange(list []Range, r Range) []Range {
	if last := len(list) - 1; last >= 0 && list[last].To == r.From {
		list[last].To = r.To
		return list
	}
	return append(list, r)
}

// differing lists the sectors in which b differs from a, where a starts at pos of the file. If b is
// shorter, the missing part differs.
func differing(pos int64, a, b []byte) []Range {
	var out []Range
	for len(a) > 0 {
		n := min(len(a), SectorBytes-int(pos%SectorBytes))
		k := min(n, len(b))
		if string(a[:n]) != string(b[:k]) {
			out = addRange(out, Range{pos, pos + int64(n)})
		}
		a, b, pos = a[n:], b[k:], pos+int64(n)
	}
	return out
}
