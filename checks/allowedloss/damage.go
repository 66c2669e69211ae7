package allowedloss

import (
	"encoding/binary"
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/bytes"
)

// damage is a part of a file that a fault has corrupted, unnoticed by the broker.
type damage struct {
	node          int32
	file          checks.FileRef
	pos           int
	before, after []byte
	headPos       int
	head          []byte // start of the damaged batch, with its checksum; it tells this batch from a later one at its position
	dir           string // directory of the log; hit are the offsets of its damaged batches
	hit           checks.Range
	misplaced     checks.Range // offsets that a damaged batch has now, although its checksum is right
	seq           int64
}

// headBytes is the size of a batch's header up to the end of its checksum.
const headBytes = 21

// misplacedAt returns the offsets that a batch has after damage to its base offset or leader epoch. No
// checksum covers these fields, so a broker serves the batch, and readers accept it.
func misplacedAt(b *bytes.Batch, from, to int, after []byte) checks.Range {
	const length, epoch, magic = 8, 12, 16 // positions of these fields in a batch
	if from, to = from-b.Pos, to-b.Pos; from < 0 || to > magic || to > length && from < epoch {
		return checks.Range{}
	}
	base := int64(binary.BigEndian.Uint64(after[b.Pos:]))
	return checks.Range{From: base, To: base + b.Last - b.Base + 1}
}

// damaged stores the bytes that a corruption has changed.
func (l *Tracker) damaged(e *checks.FaultEvent) {
	for i := range e.Lost {
		f := &e.Lost[i]
		from, to := 0, min(len(f.Before), len(f.After))
		for from < to && f.Before[from] == f.After[from] {
			from++
		}
		for from < to && f.Before[to-1] == f.After[to-1] {
			to--
		}
		if from < to {
			h := damage{
				node: e.Node, file: checks.FileRef{Volume: f.Volume, Path: f.Path}, pos: from, seq: e.Seq,
				before: slices.Clone(f.Before[from:to]), after: slices.Clone(f.After[from:to]),
			}
			h.dir, _, _ = bytes.SplitPath(f.Path)
			whole := undamaged{damages: l.damages}.repair(e.Node, h.file, f.Before) // without earlier damage, which would hide the batches after it
			for _, b := range bytes.DecodeLog([]bytes.Segment{{Data: whole}}).Batches {
				if b.Pos < to && from < b.Pos+b.Len {
					if h.hit.To == 0 {
						h.hit.From = b.Base
						h.headPos, h.head = b.Pos, slices.Clone(f.After[min(b.Pos, len(f.After)):min(b.Pos+headBytes, len(f.After))])
					}
					h.hit.To = b.Last + 1
					h.misplaced = misplacedAt(&b, from, to, f.After)
				}
			}
			l.damages = append(l.damages, h)
		}
	}
}

// Stuck reports whether damage in the log of a partition's leader stops replication: no other replica
// has the records after it, and followers cannot fetch them (case F). Only the last damage counts,
// because a follower that has passed earlier damage stops there.
func (l *Tracker) Stuck(dir string, leader int32, replicas []int32, d checks.Disk) bool {
	last := int64(-1)
	for i := range l.damages {
		if h := &l.damages[i]; h.node == leader && h.dir == dir && h.hit.To > 0 && h.present(d.Read(h.node, h.file)) {
			last = max(last, h.lastHidden(d))
		}
	}
	return last >= 0 && !slices.ContainsFunc(replicas, func(n int32) bool {
		return n != leader && end(bytes.DecodeLog(bytes.Segments(d, n, dir)).Batches) > last
	})
}

// HasDamage reports whether a replica of a partition has damage on its disk that no process has
// noticed yet.
func (l *Tracker) HasDamage(dir string, d checks.Disk) bool {
	return slices.ContainsFunc(l.damages, func(h damage) bool {
		return h.dir == dir && h.hit.To > 0 && h.present(d.Read(h.node, h.file))
	})
}

// lastHidden returns the last offset that damage hides from a reader of the log. A reader finds the next
// batch only at the next entry of the offset index, or in the next segment.
func (h *damage) lastHidden(d checks.Disk) int64 {
	_, base, _ := bytes.SplitPath(h.file.Path)
	index := d.Read(h.node, checks.FileRef{Volume: h.file.Volume, Path: strings.TrimSuffix(h.file.Path, ".log") + ".index"})
	for ; len(index) >= 8; index = index[8:] {
		if pos := binary.BigEndian.Uint32(index[4:]); int64(pos) >= int64(h.pos+len(h.after)) {
			return base + int64(binary.BigEndian.Uint32(index)) - 1
		}
	}
	for _, s := range bytes.Segments(d, h.node, h.dir) {
		if s.Base > base {
			return s.Base - 1
		}
	}
	return h.hit.To - 1 // a misdirected write can damage two distant batches of one file
}

// present reports whether the damage is still in the file, by its content.
func (h *damage) present(b []byte) bool {
	has := func(pos int, want []byte) bool {
		return len(b) >= pos+len(want) && string(b[pos:pos+len(want)]) == string(want)
	}
	if !has(h.pos, h.after) || !has(h.headPos, h.head) {
		return false
	}
	if h.hit.To == 0 || slices.ContainsFunc(h.head, func(x byte) bool { return x != 0 }) {
		return true
	}
	// A lost write leaves zeros. But the file may have been truncated and rewritten since, and a valid batch may contain
	// zeros at the same position.
	return !slices.ContainsFunc(bytes.DecodeLog([]bytes.Segment{{Data: b}}).Batches, func(o bytes.Batch) bool { return o.Pos < h.headPos && h.headPos < o.Pos+o.Len })
}

// Undamaged returns the disks as they would be without the damage that is still on them. Brokers
// need not repair damage that they had no occasion to notice. When they notice it, they overwrite
// or remove it.
func (l *Tracker) Undamaged(d checks.Disk) checks.Disk {
	if len(l.damages) == 0 || d == nil {
		return d
	}
	return undamaged{d, l.damages}
}

type undamaged struct {
	checks.Disk
	damages []damage
}

// Read returns the content of a file without the damage.
func (u undamaged) Read(node int32, f checks.FileRef) []byte {
	return u.repair(node, f, u.Disk.Read(node, f))
}

// repair returns the content of a file without the damage.
func (u undamaged) repair(node int32, f checks.FileRef, b []byte) []byte {
	own := false
	for i := len(u.damages) - 1; i >= 0; i-- { // the latest damage may cover an earlier one
		h := &u.damages[i]
		if h.node != node || h.file.Volume != f.Volume || h.file.Path != f.Path || !h.present(b) {
			continue
		}
		if !own {
			b, own = slices.Clone(b), true
		}
		copy(b[h.pos:], h.before)
	}
	return b
}
