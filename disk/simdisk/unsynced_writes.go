package simdisk

import (
	"slices"

	"trial/disk/ext4"
	"trial/engine"
)

// SectorBytes is the unit that a disk writes completely or not at all.
const SectorBytes = 512

// pageBytes limits the size of one change that several adjacent appends share.
const pageBytes = ext4.PageBytes

// change is one unsynced write or truncation of a file. Without a journal, its After and Entry are 0.
type change = ext4.Change[*piece]

// wrote records an unsynced write of n bytes at pos. Call it before the content changes.
func (f *inode) wrote(pos int64, n int) {
	end := pos + int64(n)
	if pos == f.data.size { // an append
		if k := len(f.changes) - 1; k >= 0 {
			last := &f.changes[k]
			if !last.Truncate && !last.Dropped && last.Entry == 0 && last.End == pos && end-last.Pos <= pageBytes {
				last.End = end
				return
			}
		}
		f.changes = append(f.changes, change{Pos: pos, End: end, OldSize: pos})
		return
	}
	c := change{Pos: pos, End: end, OldSize: f.data.size}
	if pos < f.data.size {
		c.Undo = f.data.piece(pos, min(end, f.data.size))
	}
	f.changes = append(f.changes, c)
}

// resized records an unsynced truncation. Call it before the content changes.
func (f *inode) resized(size int64) {
	c := change{Truncate: true, End: size, OldSize: f.data.size}
	if size < f.data.size {
		c.Undo = f.data.piece(size, min(f.data.blankFrom(size), f.data.size))
	}
	f.changes = append(f.changes, c)
}

// firstUnsynced returns the position below which nothing has changed since the last sync.
func (f *inode) firstUnsynced() int64 {
	first := f.data.size
	for _, c := range f.changes {
		if c.Truncate {
			first = min(first, c.End, c.OldSize)
		} else {
			first = min(first, c.Pos, c.OldSize)
		}
	}
	return first
}

// unsyncedBytes returns how much a sync has to write.
func (f *inode) unsyncedBytes() int64 {
	if f.sparse() {
		return max(0, f.data.stored()-f.firstUnsynced())
	}
	return f.data.size - f.firstUnsynced()
}

// undoChange undoes c. All later changes must have been undone before.
func (f *inode) undoChange(c *change) {
	f.data.resize(c.OldSize)
	if c.Undo != nil {
		f.data.restore(c.Undo)
	}
}

// undo undoes all changes, newest first. It returns the data of each write.
func (f *inode) undo() (redo []*piece) {
	redo = make([]*piece, len(f.changes))
	for i := len(f.changes) - 1; i >= 0; i-- {
		c := &f.changes[i]
		if !c.Truncate {
			redo[i] = f.data.piece(c.Pos, c.End)
		}
		f.undoChange(c)
	}
	return redo
}

// loss chooses the changes that a power failure keeps. Each crash has a random mood, so that
// crashes which lose everything or nothing are not rare.
type loss struct {
	draw *engine.Stream
	mood int64
}

func newLoss(draw *engine.Stream) loss { return loss{draw, draw.N(6)} }

// fate returns the fate of one change: 0 kept, 1 lost, 2 torn.
func (l loss) fate() int {
	switch l.mood {
	case 0:
		return 1
	case 1:
		return 0
	case 2: // most of it reached the disk
		return [8]int{0, 0, 0, 0, 0, 0, 1, 2}[l.draw.N(8)]
	default:
		return [4]int{0, 0, 1, 2}[l.draw.N(4)]
	}
}

// loseUnsynced changes the content of f to its state after a power failure.
func (f *inode) loseUnsynced(l loss) {
	full := f.data.size
	truncated := slices.ContainsFunc(f.changes, func(c change) bool { return c.Truncate })
	redo := f.undo()
	durable := f.data.size
	for i := range f.changes {
		c := &f.changes[i]
		switch fate := l.fate(); {
		case fate == 0 && c.Truncate:
			f.data.resize(c.End)
		case fate == 0:
			f.data.restore(redo[i])
		case fate == 2 && !c.Truncate:
			f.tear(redo[i], l.draw)
		}
	}
	if !truncated && durable < full && l.mood > 1 {
		// The length is separate metadata: it may include data that was not written and reads as
		// zeros, or exclude data that was.
		switch l.draw.N(4) {
		case 0:
			f.data.resize(full)
		case 1:
			f.data.resize(l.draw.Between(durable, full))
		}
	}
	f.changes = nil
}

// tear writes some of the sectors of a piece, chosen at random.
func (f *inode) tear(p *piece, draw *engine.Stream) {
	for pos := p.pos; pos < p.end(); {
		end := min(p.end(), pos+SectorBytes-pos%SectorBytes)
		if draw.Chance(1, 2) {
			f.data.restore(p.part(pos, end))
		}
		pos = end
	}
}
