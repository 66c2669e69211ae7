//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"trial/disk/ext4"
)

// writeBack is the age at which Linux writes the data of a file without a sync.
const writeBack = 30 * second

// Linux may write earlier, and does so when much is waiting. That bounds the memory of what a power failure could bring back.
const (
	mostHeldFiles = 256
	mostHeldBytes = 64 << 20 // of deleted files
	mostOldBytes  = 64 << 20 // of overwritten pages
)

// journal has the changes of a machine's volumes that are not durable yet.
type journal struct {
	changes []change
	files   []*inode
	// committed is the number of changes before those. Changes have numbers from 1, and assumed is the last one before AssumeSynced.
	committed, assumed int64

	heldFiles           int
	heldBytes, oldBytes int64
}

// latest returns the number of the latest change.
func (j *journal) latest() int64 { return j.committed + int64(len(j.changes)) }

// edit sets an entry of a directory.
type edit struct {
	dir  *inode
	name string
	to   *inode
}

// change is an atomic change of directories. One without edits only orders a change of a file, such as a truncation, among the others.
type change struct {
	at    int64
	undo  []edit
	files int // that it has deleted
	bytes int64
	// endsRewrite says that a file was closed after a truncation to zero. Kill closes all files, also at a power failure.
	endsRewrite bool
}

// change edits directories. The caller settles the inodes that have lost a name.
func (m *Machine) change(edits ...edit) {
	c, now := change{at: m.s.now}, m.wall()
	for _, e := range edits {
		old := e.dir.put(e.name, e.to)
		c.undo = append(c.undo, edit{e.dir, e.name, old})
		e.dir.modified(now)
		for _, in := range [...]*inode{old, e.to} {
			if in != nil {
				in.ctime = now
			}
		}
	}
	if edits[0].dir.volume {
		m.log(c)
	}
}

// log adds a change to the journal, which keeps the files that it has deleted.
func (m *Machine) log(c change) {
	for _, e := range c.undo {
		if e.to == nil {
			continue
		}
		e.to.holds++
		if e.to.links == 0 && e.to.data != nil {
			_, bytes := e.to.data.measure()
			c.files, c.bytes = c.files+1, c.bytes+bytes
		}
	}
	j := &m.journal
	j.changes, j.heldFiles, j.heldBytes = append(j.changes, c), j.heldFiles+c.files, j.heldBytes+c.bytes
	m.commitOldChanges()
}

func (m *Machine) commitOldChanges() {
	j := &m.journal
	for len(j.changes) > 0 && (j.changes[0].at < m.s.now-int64(ext4.CommitEvery) || j.heldFiles > mostHeldFiles || j.heldBytes > mostHeldBytes) {
		m.commitThrough(j.committed + 1)
	}
}

// commitThrough makes the journal durable up to the change with a number.
func (m *Machine) commitThrough(number int64) {
	j := &m.journal
	n := max(number-j.committed, 0)
	for _, c := range j.changes[:n] {
		j.heldFiles, j.heldBytes = j.heldFiles-c.files, j.heldBytes-c.bytes
		for _, e := range c.undo {
			if e.to != nil {
				e.to.holds--
			}
			if e.to != nil && e.to.place == 0 { // else it is in use, or the call that has deleted it is not done
				m.settle(e.to)
			}
		}
	}
	j.changes, j.committed = j.changes[n:], j.committed+n
}

// forget drops what a file contained before.
func (m *Machine) forget(in *inode) {
	u, j := in.unsynced, &m.journal
	if u == nil {
		return
	}
	m.s.timers.stop(&u.timer)
	last := j.files[len(j.files)-1]
	j.files[u.place], last.unsynced.place = last, u.place
	in.unsynced, j.files, j.oldBytes = nil, j.files[:len(j.files)-1], j.oldBytes-u.bytes
}

// commit makes the data of a file durable, and the part of the journal that precedes it.
func (m *Machine) commit(in *inode) {
	u := in.unsynced
	if u == nil {
		return
	}
	m.forget(in)
	if n := len(u.changes); n > 0 {
		m.commitThrough(u.changes[n-1].After)
	}
	maps := func(p *Process) bool {
		return slices.ContainsFunc(p.mappings, func(x mapping) bool { return x.memory == any(in) })
	}
	if u.mapped && in.links > 0 && slices.ContainsFunc(m.processes, maps) {
		m.mapped(in)
	}
}

// commitFile makes a file durable, and with it all changes of directories.
func (m *Machine) commitFile(in *inode) {
	if in.volume {
		m.commit(in)
		m.commitThrough(m.journal.latest())
	}
}

// commitPages is commitFile for the pages between two offsets. The file's other dirty pages stay dirty, so an earlier append may
// become a hole.
func (m *Machine) commitPages(in *inode, from, to int64) {
	u := in.unsynced
	if u == nil || u.early || from == 0 && to >= in.size() {
		m.commitFile(in)
		return
	}
	m.recordFilledHoles(in)
	m.log(change{at: m.s.now})
	m.commitThrough(m.journal.latest())
	u.flushPages(from, to, m.journal.committed)
	if u.mapped {
		m.saveFilled(in, from, to)
	} else if !slices.ContainsFunc(u.changes, func(c fileChange) bool { return c.Entry == 0 }) {
		m.commit(in)
	}
}

// commitAll makes all volumes durable.
func (m *Machine) commitAll() {
	for _, in := range slices.Clone(m.journal.files) {
		m.commit(in)
	}
	m.commitThrough(m.journal.latest())
}
