//go:build linux && (amd64 || arm64)

package supervisor

import (
	"maps"
	"slices"
)

// After a failed sync ext4 takes the pages for clean. Programs read the new data, and the next sync succeeds. But the disk has the
// old data, or zeros, until a page is written again. See the package comment of simdisk.

// dropUnsynced gives a failed sync its effect. A mapped file keeps its unsynced pages, because it is not known when they are
// written again.
func (m *Machine) dropUnsynced(in *inode) {
	u := in.unsynced
	if u == nil || u.mapped || u.early {
		return
	}
	if in.dropped == nil {
		in.dropped = map[int64][]byte{}
	}
	s := survivors{u.changes, map[int]int64{}}
	for i, c := range u.changes {
		if c.Truncate || i < u.assumed || c.Entry != 0 && c.Entry <= m.journal.committed {
			s.Keep(i, c.Pos, c.End)
		}
	}
	for pos, old := range s.undo(in.size()) {
		at := pos &^ (pageSize - 1)
		if in.dropped[at] == nil {
			in.dropped[at] = in.data.page(at)
		}
		copy(in.dropped[at][pos-at:], old)
	}
	m.commit(in)
}

// takeDurablePage returns what the disk has of a clean page that is about to change.
func (in *inode) takeDurablePage(at int64) []byte {
	page := in.dropped[at]
	if page == nil {
		return in.data.page(at)
	}
	delete(in.dropped, at)
	return page
}

// loseDropped gives all files the pages that the disk has. It returns the files that had others.
func (m *Machine) loseDropped() (losses []FileLoss) {
	for _, in := range m.space.files {
		if len(in.dropped) == 0 {
			continue
		}
		size := in.size()
		for _, at := range slices.Sorted(maps.Keys(in.dropped)) {
			in.data.write(in.dropped[at], at)
		}
		in.data.truncate(size)
		in.dropped = nil
		losses = append(losses, FileLoss{in.path(), lostWrites})
	}
	return losses
}
