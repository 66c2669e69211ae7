package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// ReadFrom gives the checker access to the disks. After a clean shutdown, or if recovery begins in
// the middle of a log, the engine reports only the batches that it has read. The checker then reads
// the other batches from the files, so that W1, W18 and W19 cover the whole log. Without disks it
// checks only the reported batches.
func (c *Checker) ReadFrom(d checks.Disk) { c.disk = d }

// seen converts a batch on a disk to the form in which the engine reports it.
func seen(b *bytes.Batch) view.Batch {
	return view.Batch{Base: b.Base, Last: b.Last, LeaderEpoch: b.LeaderEpoch, CRC: b.CRC, Control: b.Control()}
}

// allBatches returns all batches of a log that was opened: first those that the engine has not read,
// from the disk, then the reported ones. Batches that damage hides are taken from the reference
// log, because the engine has not noticed the damage either.
func (c *Checker) allBatches(n int, f *view.LogOpened) []view.Batch {
	known := f.End
	if len(f.Batches) > 0 {
		known = f.Batches[0].Base
	}
	if c.disk == nil || known <= f.Start {
		return f.Batches
	}
	p := c.part(&f.TP)
	var all []view.Batch
	read, damaged := f.Start, p.rep(n).damaged()
	all = slices.Grow(all, len(p.rep(n).log)) // about as many
	bytes.EachBatch(c.segments(n, p), func(b *bytes.Batch) {
		// A lost write at the end of a segment leaves zeros, which look like preallocated space, and then a gap.
		if afterGap := b.Base > read && read >= damaged; b.Last < known && b.Last >= f.Start && !afterGap {
			all, read = append(all, seen(b)), b.Last+1
		}
	})
	if r := p.rep(n); damaged < known {
		hidden := r.log
		if f.Start < r.start && (len(hidden) == 0 || hidden[0].Base > read) { // a crash has undone a full truncation
			hidden = r.beforeDeletion
		}
		for _, b := range hidden[at(hidden, read):] {
			if b.Last < known {
				all, read = append(all, b), b.Last+1
			}
		}
		r.partial = r.partial || read < known // a crash has undone a truncation, so the reference log lacks the hidden batches
	}
	return append(all, f.Batches...)
}
