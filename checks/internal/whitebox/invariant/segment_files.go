package invariant

import (
	"path"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
)

// owner returns the partition whose open and undamaged replica has a file in its directory, or nil.
func (c *Checker) owner(n int, f *StoredFile) *partition {
	p := c.nodes[n].dirOf[path.Dir(f.Path)]
	if p == nil || !p.rep(n).openOn(f.Volume) || p.rep(n).corruptedBy.kind != 0 || c.nodes[n].diskFailed || c.disk == nil {
		return nil
	}
	return p
}

// onIndex checks W20 for an index that a broker has written. A restart trusts it without reading its segment.
func (c *Checker) onIndex(n int, f *StoredFile, index bytes.IndexFile) {
	p := c.owner(n, f)
	if p == nil {
		return
	}
	segment := c.disk.Read(f.Node, checks.FileRef{Volume: f.Volume, Path: index.Segment})
	if len(segment) == 0 { // retention or a truncation was faster
		return
	}
	entries, whole := index.Decode(f.Data)
	largest, indexed, end := int64(-1), int64(-1), index.Base
	bytes.Headers(segment, func(h bytes.Header) bool {
		isLargest := h.MaxTimestamp > largest
		largest, end = max(largest, h.MaxTimestamp), h.Last+1
		switch {
		case len(entries) == 0 || entries[0].Last != h.Last:
		case index.Suffix == bytes.OffsetIndex && entries[0].Value == int64(h.Pos), index.Suffix == bytes.TimeIndex && entries[0].Value == largest && isLargest:
			indexed, entries = entries[0].Value, entries[1:]
		}
		return true
	})
	p.rep(n).indexed = checks.Range{From: index.Base, To: end}
	c.r.w20.Evaluated++
	var why *checks.Sentence
	switch {
	case !whole:
		why = checks.Say("its last entry is incomplete")
	case len(entries) > 0:
		why = checks.Say("no batch of the segment matches its entry %d for offset %d", entries[0].Value, entries[0].Last)
	case index.Suffix == bytes.TimeIndex && indexed != largest: // retention deletes a segment by the last entry
		why = checks.Say("it ends at timestamp %d, and the segment has timestamp %d", indexed, largest)
	default:
		return
	}
	c.r.w20.Fail(-1, c.now, p.where(index.Base), "n%d wrote the index %s, but %s", f.Node, f.Path, why)
}

// checkTxnIndex checks W20 when a segment gets the producer snapshot at its end, after which a restart trusts it. Its transaction
// index has exactly the transactions that were aborted in it. m is the producer state at that end.
func (c *Checker) checkTxnIndex(p *partition, f *StoredFile, segment checks.Range, m *producerState) {
	if _, rolled := f.Durable(bytes.SegmentPath(p.name, segment.To, ".log")); !rolled || !m.complete || m.unknownMarker {
		return // a shutdown writes the files of the active segment in any order
	}
	name := bytes.SegmentPath(p.name, segment.From, bytes.TxnIndex)
	stored := bytes.DecodeTxnIndex(c.disk.Read(f.Node, checks.FileRef{Volume: f.Volume, Path: name}))
	c.r.w20.Evaluated++
	for _, t := range slices.Backward(m.completed) {
		if t.last < segment.From {
			break
		}
		if !t.aborted {
			continue
		}
		last := len(stored) - 1
		// A fetch stops its search at an entry whose last stable offset is above its records (TransactionIndex.collectAbortedTxns).
		if last < 0 || stored[last] != (bytes.AbortedTxn{Producer: t.producer, First: t.first, Marker: t.last, Stable: min(stored[last].Stable, m.stable(t.last+1))}) {
			c.r.w20.Fail(-1, c.now, p.where(t.first), "n%d completed a segment, but %s has no right entry for the aborted transaction of %v from offset %d to its marker at offset %d",
				f.Node, name, checks.ProducerID(t.producer), t.first, t.last)
			return
		}
		stored = stored[:last]
	}
	if len(stored) > 0 {
		c.r.w20.Fail(-1, c.now, p.where(stored[0].First), "n%d completed a segment, but %s has a transaction of %v from offset %d, which was not aborted in that segment",
			f.Node, name, checks.ProducerID(stored[0].Producer), stored[0].First)
	}
}

// checkEpochFile checks W19 for the leader epoch file. A restart takes the epochs of the records below an offset from it.
func (c *Checker) checkEpochFile(n int, p *partition, f *StoredFile, below int64, claim *checks.Sentence) {
	r := p.rep(n)
	if !r.open || !p.hostedOn(n, f.Volume) || p.cleaned != nil || r.corruptedBy.kind != 0 || r.wrongEpochs || r.partial || min(below, r.end) <= r.start {
		return
	}
	if len(oneVolume{c.disk, f.Volume}.FilesIn(f.Node, p.name)) == 0 { // a move to another volume has just renamed the directory
		return
	}
	stored := bytes.EpochCheckpoint(c.disk.Read(f.Node, checks.FileRef{Volume: f.Volume, Path: p.name + "/" + bytes.LeaderEpochs}))
	c.r.w19.Evaluated++
	k := -1
	for _, b := range r.log[at(r.log, r.start):at(r.log, below)] {
		for k+1 < len(stored) && stored[k+1].Start <= max(b.Base, r.start) {
			k++
		}
		if k < 0 || stored[k].Epoch != b.LeaderEpoch {
			c.r.w19.Fail(-1, c.now, p.where(b.Base), "n%d %s, but its file %s does not have leader epoch %d at offset %d of %s: it has %v",
				f.Node, claim, checks.Words(bytes.LeaderEpochs), b.LeaderEpoch, b.Base, p.name, stored)
			return
		}
	}
}
