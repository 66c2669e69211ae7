package simdisk

import (
	"slices"

	"trial/clock"
	"trial/disk/ext4"
)

// rewriteWithin stands for the time until a program closes a file that it has emptied. The volume does not see that close.
const rewriteWithin = clock.Second

// journal orders the metadata of a volume: names, truncations and the lengths of files.
type journal struct {
	// pending has the times of the entries since the last commit. The last one has the number Volume.numChanges.
	pending []clock.Instant
}

// UseJournal makes all that a volume has durable. From then on a power failure leaves only what the rules of package ext4 allow.
func UseJournal(v *Volume) {
	WriteBack(v)
	v.journal = &journal{}
}

// nextChange returns the number of a new change of metadata.
func (v *Volume) nextChange() int64 {
	if v.journal != nil {
		v.journal.pending = append(v.journal.pending, v.tl.Now())
	}
	v.numChanges++
	return v.numChanges
}

// commit makes all names durable, and with a journal all other metadata.
func (v *Volume) commit() {
	for _, c := range v.nameChanges {
		for _, dir := range [...]*inode{c.from, c.to} {
			if dir != nil {
				dir.unsyncedFrom = 0
			}
		}
	}
	v.nameChanges = nil
	if v.journal != nil {
		v.journal.pending = v.journal.pending[:0]
	}
}

// orderLast gives the latest change of a file its place in the journal.
func (v *Volume) orderLast(f *inode) {
	if v.journal == nil {
		return
	}
	c := &f.changes[len(f.changes)-1]
	if c.Truncate && c.End == 0 {
		f.rewriteUntil = v.tl.Now().Add(rewriteWithin)
	}
	if c.Truncate || v.tl.Now() < f.rewriteUntil {
		c.Entry = v.nextChange()
	}
	c.After = v.numChanges
}

// orderReplacement ties the data of a file to the latest entry, a rename by which it has replaced another file.
func (v *Volume) orderReplacement(f *inode) {
	if v.journal != nil {
		ext4.Flush(f.changes, v.numChanges)
	}
}

// loseInOrder changes a volume with a journal to its state after a power failure.
func (v *Volume) loseInOrder(l loss) {
	young := int64(0)
	for _, at := range v.journal.pending {
		if v.tl.Now().Sub(at) < ext4.CommitEvery {
			young++
		}
	}
	last := v.numChanges - young + l.Prefix(young)
	for _, f := range v.inodes {
		if len(f.changes) > 0 {
			ext4.Replay(replayed{f, f.undo()}, f.changes, last, l)
			f.changes = nil
		}
		f.rewriteUntil = 0
	}
	for i := len(v.nameChanges) - 1; i >= 0 && v.nameChanges[i].number > last; i-- {
		v.nameChanges[i].undo()
	}
	v.commit()
	v.recount()
}

// Prefix returns how many of n things survive, if they do so in their order.
func (l loss) Prefix(n int64) int64 {
	switch {
	case l.mood == 0:
		return 0
	case l.mood == 1:
		return n
	}
	return [3]int64{0, l.draw.Between(0, n), n}[l.draw.N(3)]
}

// KeepsPage implements ext4.Luck.
func (l loss) KeepsPage() bool { return l.fate() == 0 }

// replayed is a file whose changes were undone.
type replayed struct {
	*inode
	redo []*piece
}

// Keep implements ext4.File.
func (f replayed) Keep(i int, from, to int64) {
	if f.changes[i].Truncate {
		f.data.resize(to)
	} else {
		f.data.restore(f.redo[i].part(from, to))
	}
}

// HasData implements ext4.File.
func (f replayed) HasData(_ int, at int64) bool {
	var b [pageBytes]byte
	f.data.read(at, b[:])
	return slices.Max(b[:]) != 0
}
