package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// onMoved checks W18 when a replica switches to a copy of its log on another volume: both have the
// same end. The content of the copy is checked at the next recovery.
func (c *Checker) onMoved(n int, f *view.ReplicaMoved) {
	p := c.part(&f.TP)
	r := p.rep(n)
	c.r.w18.Evaluated++
	if f.End != r.end {
		c.r.w18.Fail(-1, c.now, p.where(min(f.End, r.end)), "n%d switched to a copy of %s on volume %d with log end offset %d, but its log on volume %d has log end offset %d",
			c.id(n), p.name, f.To, f.End, f.From, r.end)
	}
	r.partial, r.copiedAt, r.producers, r.volume = r.start > 0, c.now, nil, f.To+1
}

// onCopyContinues checks W1 for the copy of a log on another volume: its last record has the same leader epoch as that
// record of the original.
func (c *Checker) onCopyContinues(n int, f *view.CopyContinues) {
	p := c.part(&f.TP)
	r := p.rep(n)
	b, there := batchAt(r.log, f.End-1)
	switch c.r.w1.Evaluated++; {
	case f.End > r.end:
		c.r.w1.Fail(-1, c.now, p.where(r.end), "n%d continues its copy of %s at offset %d, but the original ends at offset %d", c.id(n), p.name, f.End, r.end)
	case there && f.End > r.start && b.LeaderEpoch != f.LastEpoch:
		c.r.w1.Fail(-1, c.now, p.where(f.End-1), "n%d continues its copy of %s after offset %d from leader epoch %d, but the original has this offset from leader epoch %d",
			c.id(n), p.name, f.End-1, f.LastEpoch, b.LeaderEpoch)
	}
}

// justCopied reports whether a replica has just switched to a copy. It then gives the copy the log start offset and
// the high watermark of the original.
func (c *Checker) justCopied(r *replica) bool { return r.copiedAt > 0 && r.copiedAt == c.now }

// neverCopied returns a function that reports whether a copy on another volume lacks a batch of the reference log, because
// compaction had removed it from the original. W17 checks that removal.
func (c *Checker) neverCopied(n int, p *partition) func(view.Batch) bool {
	var stored []view.Batch
	return func(b view.Batch) bool {
		if p.cleaned == nil || p.rep(n).copiedAt == 0 || c.disk == nil {
			return false
		}
		if stored == nil {
			bytes.EachBatch(c.segments(n, p), func(b *bytes.Batch) { stored = append(stored, seen(b)) })
		}
		_, there := batchAt(stored, b.Base)
		return !there
	}
}

// placed notes the volume on which a node has opened a log. The volume may change without a
// ReplicaMoved fact, if the process ended right after the copy had replaced the log.
func (c *Checker) placed(n int, p *partition, f *view.LogOpened) {
	if c.disk == nil {
		return
	}
	r := p.rep(n)
	if r.volume > 0 && r.volume != f.Volume+1 {
		r.partial = true
	}
	r.volume = f.Volume + 1
}

// segments returns the segments of an open replica. Other volumes may have a directory of the same name: a copy, or the log
// of a deleted topic on a volume that has failed.
func (c *Checker) segments(n int, p *partition) []bytes.Segment {
	if v := p.rep(n).volume; v > 0 {
		if list := bytes.Segments(oneVolume{c.disk, v - 1}, c.id(n), p.name); len(list) > 0 {
			return list
		}
	}
	return bytes.Segments(c.disk, c.id(n), p.name) // a copy is replacing the log
}

// hasTwin reports whether another volume has a directory with the name of a replica's log.
func (c *Checker) hasTwin(n int, p *partition) bool {
	v := p.rep(n).volume
	return v > 0 && c.disk != nil && slices.ContainsFunc(c.disk.FilesIn(c.id(n), p.name), func(f checks.FileRef) bool { return f.Volume+1 != v })
}

// oneVolume shows the directories of one volume.
type oneVolume struct {
	checks.Disk
	volume int32
}

func (d oneVolume) FilesIn(node int32, dir string) []checks.FileRef {
	return slices.DeleteFunc(d.Disk.FilesIn(node, dir), func(f checks.FileRef) bool { return f.Volume != d.volume })
}
