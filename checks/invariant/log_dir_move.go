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
	r.copied, r.copiedAt, r.producers, r.volume = r.start, c.now, nil, f.To+1
}

// justCopied reports whether a replica has just switched to a copy. The copy may begin above the original:
// after a crash the original has deleted records again. The log start offset then increases, and so do the
// high watermark and the first record that the producer state covers.
func (c *Checker) justCopied(r *replica) bool { return r.copiedAt > 0 && r.copiedAt == c.now }

// placed notes the volume on which a node has opened a log. The volume may change without a
// ReplicaMoved fact, if the process ended right after the copy had replaced the log.
func (c *Checker) placed(n int, p *partition, start int64) {
	if c.disk == nil {
		return
	}
	r := p.rep(n)
	for _, f := range c.disk.FilesIn(c.id(n), p.name) {
		if _, _, ok := bytes.SplitPath(f.Path); ok {
			if r.volume > 0 && r.volume != f.Volume+1 {
				r.copied = start
			}
			r.volume = f.Volume + 1
			return
		}
	}
}

// wipedAfterMove reports whether a fault empties a volume while the known volume of a replica has no such log.
// The process then ended during a move, right after the copy had replaced the log.
func (c *Checker) wipedAfterMove(n int, p *partition, e *checks.FaultEvent) bool {
	return e.Kind == checks.Wipe && c.disk != nil &&
		!slices.ContainsFunc(c.disk.FilesIn(c.id(n), p.name), func(f checks.FileRef) bool { return f.Volume+1 == p.rep(n).volume })
}
