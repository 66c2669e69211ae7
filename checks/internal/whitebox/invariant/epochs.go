package invariant

import (
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// epochView is the leader epoch cache of a replica, as its broker reported it, for a log that
// begins at start.
type epochView struct {
	epochs []view.EpochStart
	start  int64
	when   string
}

// showEpochs prints the entries of a leader epoch cache.
func showEpochs(list []view.EpochStart) string {
	s := xslices.Map(list, func(e view.EpochStart) string { return fmt.Sprintf("epoch %d from offset %d", e.Epoch, e.Start) })
	return "[" + strings.Join(s, ", ") + "]"
}

// hadRecords reports whether a leader epoch ever had a batch between its start offset and end.
func (l *logModel) hadRecords(e view.EpochStart, end int64) bool {
	batches := &l.epochLog(e.Epoch).batches
	i := search(batches, e.Start)
	return i < batches.Len() && batches.At(i).Base < end
}

// epochCache checks W19: the leader epoch cache has exactly the epochs of the batches in the log,
// with the right start offsets. After the last batch it may have one more: begun, the epoch that a
// leader has just started. begun is -1 for other replicas.
func (c *Checker) epochCache(n int, p *partition, r *replica, v *epochView, begun int32) {
	c.r.w19.Evaluated++
	for i := 1; i < len(v.epochs); i++ {
		if a, b := v.epochs[i-1], v.epochs[i]; a.Epoch >= b.Epoch || a.Start >= b.Start {
			c.r.w19.Fail(-1, c.now, p.where(b.Start), "n%d has a leader epoch cache of %s that is out of order %s: leader epoch %d from offset %d, then leader epoch %d from offset %d",
				c.id(n), p.name, checks.Words(v.when), a.Epoch, a.Start, b.Epoch, b.Start)
			return
		}
	}
	if last := len(v.epochs) - 1; begun >= 0 && (last < 0 || v.epochs[last].Epoch != begun) { // a leader adds its epoch before the first record (KAFKA-7415)
		c.r.w19.Fail(-1, c.now, p.where(r.end), "n%d leads %s in leader epoch %d, but its leader epoch cache %v does not have this epoch",
			c.id(n), p.name, begun, showEpochs(v.epochs))
		return
	}
	k, gap, readable, neverCopied := -1, false, c.readable(n, p), c.neverCopied(n, p)
	for _, b := range r.log[at(r.log, v.start):] {
		base, before := max(b.Base, v.start), k
		for k+1 < len(v.epochs) && v.epochs[k+1].Start <= base {
			k++
		}
		if (k < 0 || v.epochs[k].Epoch < b.LeaderEpoch) && (!readable(b.Base) || neverCopied(b)) {
			gap = true // for a damaged batch, the checkpoint file may be too old to have its epoch
			continue
		}
		if k < 0 || v.epochs[k].Epoch != b.LeaderEpoch {
			c.r.w19.Fail(-1, c.now, p.where(b.Base), "n%d has in %s at offset %d a batch of leader epoch %d, but its leader epoch cache %v does not have this epoch there %s",
				c.id(n), p.name, b.Base, b.LeaderEpoch, showEpochs(v.epochs), checks.Words(v.when))
			return
		}
		if before >= 0 && k > before && !gap && !p.topic.Compacted && (k > before+1 || v.epochs[k].Start != base) {
			c.r.w19.Fail(-1, c.now, p.where(b.Base), "n%d has the leader epoch cache %v of %s %s, but leader epoch %d starts at offset %d",
				c.id(n), showEpochs(v.epochs), p.name, checks.Words(v.when), b.LeaderEpoch, b.Base)
			return
		}
		gap = false
	}
	if k < 0 && len(v.epochs) > 0 && v.start == r.end && v.epochs[0].Start == v.start {
		k++ // the log is empty: the last epoch stays (LeaderEpochFileCache.truncateFromStart)
	}
	if begun >= 0 && k+1 < len(v.epochs) && v.epochs[k+1] == (view.EpochStart{Epoch: begun, Start: r.end}) {
		k++
	}
	for p.cleaned != nil && k+1 < len(v.epochs) && p.hadRecords(v.epochs[k+1], r.end) {
		k++ // compaction removed all batches of this epoch, and the later records that had replaced them were removed, too
	}
	if k+1 < len(v.epochs) {
		e := v.epochs[k+1]
		c.r.w19.Fail(-1, c.now, p.where(e.Start), "n%d has in the leader epoch cache of %s %s leader epoch %d from offset %d, but its log, with log end offset %d, has no batch of this epoch",
			c.id(n), p.name, checks.Words(v.when), e.Epoch, e.Start, r.end)
	}
}

// readable returns a function that reports whether an offset of a replica can be read. Damage hides
// the rest of its segment.
func (c *Checker) readable(n int, p *partition) func(offset int64) bool {
	damage := c.storedDamage(n, &p.logModel)
	if len(damage) == 0 || c.disk == nil {
		return func(int64) bool { return true }
	}
	segments := c.segments(n, p)
	return func(offset int64) bool {
		return !slices.ContainsFunc(damage, func(h bytes.Damage) bool {
			i := slices.IndexFunc(segments, func(s bytes.Segment) bool { return s.Base > h.Segment })
			return h.Offsets.From <= offset && (i < 0 || offset < segments[i].Base)
		})
	}
}
