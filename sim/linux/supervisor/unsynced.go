//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"cmp"
	"maps"

	"golang.org/x/sys/unix"

	"trial/disk/ext4"
)

// unsynced has the changes of a file that are not durable yet. A write is recorded as an append, and as one change for each page that it
// overwrites.
type unsynced struct {
	changes []fileChange
	// saved has the offsets of pages whose old version is in changes. Further overwrites join that change, which saves time and memory.
	saved            map[int64]bool
	flushed, assumed int   // the number of changes before the last flush, and before AssumeSynced
	bytes            int64 // that count for mostOldBytes
	mapped           bool  // writes are not seen, so all pages are saved that were no holes
	emptied          bool  // it was truncated to zero, and not closed since
	early            bool  // it is durable as soon as its latest change is done
	timer            timer
	place            int // index in journal.files
}

// fileChange has the old version of each page that it overwrites or cuts off.
type fileChange = ext4.Change[[]oldPage]

type oldPage struct {
	at   int64
	data []byte
}

// changeBytes is about the memory that a fileChange needs without its pages.
const changeBytes = 100

var zeroPage = make([]byte, pageSize)

// unsyncedOf returns the state of a file that is about to change, or nil if it is on no volume.
func (m *Machine) unsyncedOf(in *inode) *unsynced {
	if in.unsynced != nil && in.unsynced.early {
		m.commit(in)
	}
	if in.volume && in.unsynced == nil {
		in.unsynced = &unsynced{saved: map[int64]bool{}, place: len(m.journal.files)}
		in.unsynced.timer.fire = func() { m.commit(in) }
		m.s.timers.set(&in.unsynced.timer, m.s.now+writeBack)
		m.journal.files = append(m.journal.files, in)
	}
	return in.unsynced
}

func (m *Machine) record(in *inode, c fileChange) {
	if u := in.unsynced; !u.early {
		c.After = m.journal.latest()
		u.changes = append(u.changes, c)
	}
}

// hold counts memory that the changes of a file need. Above the limit, the file is written back early.
func (m *Machine) hold(in *inode, n int64) {
	u, j := in.unsynced, &m.journal
	u.bytes, j.oldBytes = u.bytes+n, j.oldBytes+n
	if j.oldBytes > mostOldBytes {
		j.oldBytes, u.bytes, u.changes, u.flushed, u.assumed, u.early = j.oldBytes-u.bytes, 0, nil, 0, 0, true
		in.dropped = nil // it is not known any more which of them are written again
		m.commitThrough(j.latest())
	}
}

// oldPage returns the current version of a page that is about to change.
func (m *Machine) oldPage(in *inode, at int64, counts bool) oldPage {
	if in.unsynced.early {
		return oldPage{}
	}
	page := in.takeDurablePage(at)
	if bytes.Equal(page, zeroPage) {
		return oldPage{at, zeroPage}
	}
	m.hold(in, when[int64](counts, pageSize))
	return oldPage{at, page}
}

func (m *Machine) recordOverwrite(in *inode, old oldPage, size int64) {
	in.unsynced.saved[old.at] = true
	m.record(in, fileChange{Pos: old.at, End: min(old.at+pageSize, size), OldSize: size, Undo: []oldPage{old}})
}

func (m *Machine) savePage(in *inode, at, size int64) {
	if u := in.unsynced; !u.saved[at] {
		m.recordOverwrite(in, m.oldPage(in, at, !u.mapped), size)
	}
}

// saveFilled saves the pages of a range that are no holes.
func (m *Machine) saveFilled(in *inode, from, to int64) {
	size := in.size()
	for _, at := range in.data.filled(from, min(to, size)) {
		m.savePage(in, at, size)
	}
}

// preserve records a write that is about to happen.
func (m *Machine) preserve(in *inode, offset, n int64) {
	u := m.unsyncedOf(in)
	if u == nil {
		return
	}
	size := in.size()
	for at := offset &^ (pageSize - 1); at < offset+n; at += pageSize {
		if offset < size && at < size || in.dropped[at] != nil {
			m.savePage(in, at, size)
		} else if u.mapped {
			u.saved[at] = true // it is no hole that a mapping has filled
		}
	}
	if offset+n > size {
		m.record(in, fileChange{Pos: max(offset, size), End: offset + n, OldSize: size})
		m.hold(in, changeBytes)
	}
}

// preserveFilled is preserve for a part that becomes a hole.
func (m *Machine) preserveFilled(in *inode, from, to int64) {
	if m.unsyncedOf(in) != nil {
		m.saveFilled(in, from, to)
	}
}

// mapped saves all of a file that programs can change in their memory.
func (m *Machine) mapped(in *inode) {
	in.isMapped = true
	if u := m.unsyncedOf(in); u != nil && !u.mapped {
		u.mapped = true
		m.saveFilled(in, 0, never)
	}
}

// recordFilledHoles records the holes that programs have written to through a mapping.
func (m *Machine) recordFilledHoles(in *inode) {
	if u := in.unsynced; u.mapped {
		size := in.size()
		for _, at := range in.data.filled(0, size) {
			if !u.saved[at] {
				m.recordOverwrite(in, oldPage{at, zeroPage}, size)
			}
		}
	}
}

// resize truncates or extends a file.
func (m *Machine) resize(in *inode, size int64) unix.Errno {
	if !in.volume || size == in.size() {
		return in.data.truncate(size)
	}
	u := m.unsyncedOf(in)
	m.recordFilledHoles(in)
	m.log(change{at: m.s.now})
	c := fileChange{Truncate: true, End: size, OldSize: in.size(), Entry: m.journal.latest()}
	if size < c.OldSize {
		for _, at := range in.data.filled(size, c.OldSize) {
			c.Undo = append(c.Undo, m.oldPage(in, at, true))
		}
		maps.DeleteFunc(u.saved, func(at int64, _ bool) bool { return at+pageSize > size })
	}
	m.record(in, c)
	no := in.data.truncate(size)
	if u.emptied = u.emptied || size == 0; u.mapped {
		m.saveFilled(in, size&^(pageSize-1), size)
	}
	return no
}

// seal separates the changes of a file so far from later ones, and returns their number.
func (m *Machine) seal(in *inode) int {
	u := in.unsynced
	m.recordFilledHoles(in)
	n := len(u.changes)
	if clear(u.saved); u.mapped {
		m.saveFilled(in, 0, never)
	}
	return min(n, len(u.changes)) // none are left after an early writeback
}

// flushPages ties the appends between two page boundaries to an entry of the journal, and forgets the old versions of those pages.
func (u *unsynced) flushPages(from, to, entry int64) {
	old, flushed, assumed := u.changes, u.flushed, u.assumed
	u.changes = nil
	for i, c := range old {
		if c.Truncate || c.Pos >= to || c.Pos < from && c.End <= from {
			u.changes = append(u.changes, c)
		} else if c.Undo == nil {
			for _, end := range [...]int64{from, to, c.End} {
				if part := c; c.Pos < min(end, c.End) {
					part.End = min(end, c.End)
					part.Entry = cmp.Or(c.Entry, when(from <= c.Pos && c.Pos < to, entry))
					u.changes, c.Pos, c.OldSize = append(u.changes, part), part.End, part.End
				}
			}
		}
		if i < flushed {
			u.flushed = len(u.changes)
		}
		if i < assumed {
			u.assumed = len(u.changes)
		}
	}
	maps.DeleteFunc(u.saved, func(at int64, _ bool) bool { return from <= at && at < to })
}

// flushReplacement ties the data of a file that has replaced another to the latest change of the journal.
func (m *Machine) flushReplacement(in *inode) {
	if u := in.unsynced; u != nil {
		n := m.seal(in)
		ext4.Flush(u.changes[u.flushed:n], m.journal.latest())
		u.flushed, u.emptied = n, false
	}
}

// closedAfterWriting treats a file that was emptied and written again as a replacement.
func (m *Machine) closedAfterWriting(in *inode) {
	if in.unsynced != nil && in.unsynced.emptied {
		m.log(change{at: m.s.now, endsRewrite: true})
		_ = m.s.guard(func() { m.flushReplacement(in) }) // Kill closes files outside of a step
	}
}
