package allowedloss

import (
	"encoding/binary"
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/bytes"
)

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

// damaged stores the batches that a corruption has changed.
func (l *Tracker) damaged(e *checks.FaultEvent, d checks.Disk) {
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
			h := checks.Damage{Seq: e.Seq}
			h.Partition, _, _ = bytes.SplitPath(f.Path)
			whole := bytes.Intact(d).Read(e.Node, checks.FileRef{Volume: f.Volume, Path: f.Path}) // earlier damage would hide the batches after it
			for _, b := range bytes.DecodeLog([]bytes.Segment{{Data: whole}}).Batches {
				if b.Pos < to && from < b.Pos+b.Len {
					if h.Offsets.To == 0 {
						h.Offsets.From = bytes.EndBefore(bytes.Segments(bytes.Intact(d), e.Node, h.Partition), b.Base)
					}
					h.Offsets.To = b.Last + 1
					h.Misplaced = misplacedAt(&b, from, to, f.After)
				}
			}
			l.damages = append(l.damages, h)
		}
	}
}

// Stuck reports whether damage in the log of a partition's leader stops replication: followers and
// consumers cannot fetch past it, and it isn't repaired, or no other replica has the later records (case F). Only the last damage counts,
// because a follower that has passed earlier damage stops there.
func (l *Tracker) Stuck(dir string, leader int32, replicas []int32, d checks.Disk) bool {
	last := int64(-1)
	for _, h := range l.damageOf(leader, dir, d) {
		last = max(last, lastHidden(&h, d, leader, dir))
	}
	if last >= 0 && !l.cfg.Repaired {
		return true
	}
	return last >= 0 && !slices.ContainsFunc(replicas, func(n int32) bool {
		return n != leader && end(batches(d, n, dir)) > last
	})
}

// OnCorruptRead notes whether a partition is stuck when the final read stops at its damage. By the end of the run, retention may have
// deleted the corrupt segment.
func (l *Tracker) OnCorruptRead(dir string, leader int32, replicas []int32, d checks.Disk) {
	if l.Stuck(dir, leader, replicas, d) {
		l.stuckAtRead = append(l.stuckAtRead, dir)
	}
}

// HasDamage reports whether a replica of a partition has damage on its disk that no process has
// noticed yet.
func (l *Tracker) HasDamage(dir string, d checks.Disk) bool {
	return slices.ContainsFunc(l.cfg.Brokers, func(n int32) bool { return len(l.damageOf(n, dir, d)) > 0 })
}

// everDamaged reports whether a fault has corrupted a log on any node.
func (l *Tracker) everDamaged(dir string) bool {
	return slices.ContainsFunc(l.damages, func(h checks.Damage) bool { return h.Partition == dir })
}

// damageOf returns the damage that a log of a node has now.
func (l *Tracker) damageOf(node int32, dir string, d checks.Disk) []bytes.Damage {
	if !l.everDamaged(dir) || !slices.Contains(l.cfg.Brokers, node) { // a partition may have no leader
		return nil
	}
	return bytes.Damaged(d, node, dir)
}

// lastHidden returns the last offset that damage hides from a reader of the log. A reader finds the next
// batch only at the next entry of the offset index, or in the next segment.
func lastHidden(h *bytes.Damage, d checks.Disk, node int32, dir string) int64 {
	index := d.Read(node, checks.FileRef{Volume: h.File.Volume, Path: strings.TrimSuffix(h.File.Path, ".log") + ".index"})
	for ; len(index) >= 8; index = index[8:] {
		if pos := binary.BigEndian.Uint32(index[4:]); int64(pos) >= int64(h.End) {
			return h.Segment + int64(binary.BigEndian.Uint32(index)) - 1
		}
	}
	for _, s := range bytes.Segments(d, node, dir) {
		if s.Base > h.Segment {
			return s.Base - 1
		}
	}
	return h.Offsets.To - 1
}
