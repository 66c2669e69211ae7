//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"maps"
	"slices"
)

// Volumes behave like ext4 with its defaults. Changes of directories become durable in their order: with any sync, or after
// commitEvery. Data becomes durable with a sync of its file, or after writeBack.
const (
	commitEvery = 5 * second
	writeBack   = 30 * second
)

// Linux may write earlier, and does so when much is waiting. That bounds the memory of what a power failure could bring back.
const (
	mostHeldFiles = 256
	mostHeldBytes = 64 << 20 // of deleted files
	mostOldBytes  = 64 << 20 // of overwritten pages
)

// unsynced has what a file contained before the changes that are not durable yet.
type unsynced struct {
	size     int64
	smallest int64            // size since then
	pages    map[int64][]byte // by offset
	bytes    int64            // that count for mostOldBytes
	mapped   bool             // writes are not seen, so pages has all pages that are not zero
	early    bool             // it is durable as soon as its latest change is done
	timer    timer
	place    int // index in journal.files
}

// journal has the changes of a machine's volumes that are not durable yet.
type journal struct {
	changes []change
	files   []*inode

	heldFiles           int
	heldBytes, oldBytes int64
}

// edit sets an entry of a directory.
type edit struct {
	dir  *inode
	name string
	to   *inode
}

// change is an atomic change of directories.
type change struct {
	at    int64
	undo  []edit
	files int // that it has deleted
	bytes int64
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
	for len(j.changes) > 0 && (j.changes[0].at < m.s.now-commitEvery || j.heldFiles > mostHeldFiles || j.heldBytes > mostHeldBytes) {
		m.commitChanges(1)
	}
}

// commitChanges makes the n oldest changes of directories durable.
func (m *Machine) commitChanges(n int) {
	j := &m.journal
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
	j.changes = j.changes[n:]
}

// preserve keeps the durable content of a part of a file that is about to be written.
func (m *Machine) preserve(in *inode, offset, n int64) {
	if u := m.unsyncedOf(in); u != nil {
		for at := offset &^ (pageSize - 1); at < min(offset+n, u.size) && !u.mapped && !u.early; at += pageSize {
			m.keepPage(in, at)
		}
	}
}

// preserveFilled is preserve for a part that becomes a hole, or is cut off.
func (m *Machine) preserveFilled(in *inode, from, to int64) {
	if u := m.unsyncedOf(in); u != nil && !u.mapped {
		for _, at := range in.data.filled(from, min(to, u.size)) {
			m.keepPage(in, at)
		}
	}
}

// unsyncedOf returns the state of a file that is about to change, or nil if it is on no volume.
func (m *Machine) unsyncedOf(in *inode) *unsynced {
	if in.unsynced != nil && in.unsynced.early {
		m.commit(in)
	}
	if in.volume && in.unsynced == nil {
		size := in.size()
		in.unsynced = &unsynced{size: size, smallest: size, pages: map[int64][]byte{}, place: len(m.journal.files)}
		in.unsynced.timer.fire = func() { m.commit(in) }
		m.s.timers.set(&in.unsynced.timer, m.s.now+writeBack)
		m.journal.files = append(m.journal.files, in)
	}
	return in.unsynced
}

var zeroPage = make([]byte, pageSize)

func (m *Machine) keepPage(in *inode, at int64) {
	u, j := in.unsynced, &m.journal
	if u.early || u.pages[at] != nil {
		return
	}
	page := in.takeDurablePage(at)
	if bytes.Equal(page, zeroPage) {
		u.pages[at] = zeroPage
		return
	}
	u.pages[at] = page
	if !u.mapped {
		u.bytes, j.oldBytes = u.bytes+pageSize, j.oldBytes+pageSize
	}
	if j.oldBytes > mostOldBytes {
		j.oldBytes, u.bytes, u.pages, u.early = j.oldBytes-u.bytes, 0, nil, true
		in.dropped = nil // it is not known any more which of them are written again
	}
}

// mapped keeps all of a file that programs can change in their memory.
func (m *Machine) mapped(in *inode) {
	in.isMapped = true
	if u := m.unsyncedOf(in); u != nil && !u.mapped {
		u.mapped = true
		for _, at := range in.data.filled(0, u.size) {
			m.keepPage(in, at)
		}
	}
}

// preserveSize is preserve for a change of the size.
func (m *Machine) preserveSize(in *inode, size int64) {
	m.preserveFilled(in, size, never)
	if in.unsynced != nil {
		in.unsynced.smallest = min(in.unsynced.smallest, size)
	}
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

// commit makes the data of a file durable.
func (m *Machine) commit(in *inode) {
	wasMapped := in.unsynced != nil && in.unsynced.mapped
	m.forget(in)
	maps := func(p *Process) bool {
		return slices.ContainsFunc(p.mappings, func(x mapping) bool { return x.memory == any(in) })
	}
	if wasMapped && in.links > 0 && slices.ContainsFunc(m.processes, maps) {
		m.mapped(in)
	}
}

// commitFile makes a file durable, and with it all changes of directories.
func (m *Machine) commitFile(in *inode) {
	if in.volume {
		m.commit(in)
		m.commitChanges(len(m.journal.changes))
	}
}

// commitAll makes all volumes durable.
func (m *Machine) commitAll() {
	for _, in := range slices.Clone(m.journal.files) {
		m.commit(in)
	}
	m.commitChanges(len(m.journal.changes))
}

// losePower undoes the latest changes of directories, and a part of the unsynced data.
func (m *Machine) losePower() (n int) {
	m.commitOldChanges()
	changes := m.journal.changes
	var touched []*inode
	for _, c := range slices.Backward(changes[m.s.rand.IntN(len(changes)+1):]) {
		for _, e := range slices.Backward(c.undo) {
			touched = append(touched, e.dir.put(e.name, e.to), e.to)
		}
		n++
	}
	m.commitChanges(len(changes))
	for _, in := range touched {
		m.settle(in)
	}
	for _, in := range slices.Clone(m.journal.files) {
		n += when(m.tear(in), 1)
		m.forget(in)
		m.space.measureFile(in)
		m.settle(in)
	}
	return n + m.loseDropped()
}

// tear gives a file its durable content, or a mix of old and new pages with a part of what was appended.
func (m *Machine) tear(in *inode) (changed bool) {
	u, random, size := in.unsynced, m.s.rand, in.size()
	if u.early {
		return false
	}
	all, end := random.IntN(2) == 0, u.size
	if !all {
		end = u.smallest + random.Int64N(size-u.smallest+1)
	}
	if u.mapped {
		for _, at := range in.data.filled(0, u.size) {
			if u.pages[at] == nil {
				u.pages[at] = zeroPage
			}
		}
	}
	for _, at := range slices.Sorted(maps.Keys(u.pages)) {
		old := u.pages[at][:min(pageSize, u.size-at)]
		if !all { // bytes that a truncation has removed do not return
			old = old[:min(max(u.smallest-at, 0), int64(len(old)))]
		}
		if (all || random.IntN(2) == 0) && !slices.Equal(old, in.data.page(at)[:len(old)]) {
			in.data.write(old, at)
			changed = true
		}
	}
	in.data.truncate(end)
	return changed || end != size
}
