package plog

import (
	"cmp"
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// The transaction index of a segment lists the aborted transactions whose marker is in this
// segment. Like the other indexes it is in memory while the segment is written, and in a file
// after the segment was finalized. Without aborted transactions there is no file
// (TransactionIndex).

// indexTxn adds an aborted transaction to the index of the segment that has its marker.
func (l *Log) indexTxn(a Aborted) {
	s := l.segs[l.segmentAt(a.Last)]
	s.txns = append(s.txns, a)
}

// truncateTxns removes the transactions whose marker is at or above an offset.
func (s *segment) truncateTxns(next int64) {
	n := len(s.txns)
	for n > 0 && s.txns[n-1].Last >= next {
		n--
	}
	s.txns = s.txns[:n]
}

// txnSteps returns the steps that write the transaction index of a segment; state is appended
// to its suffix. If there is no aborted transaction, they remove an old file. Otherwise they
// replace it by a rename: after a crash without the file, all transactions would count as
// committed.
func (l *Log) txnSteps(s *segment, state string) []step {
	name := format.SegmentName(s.base, format.TxnIndex+state)
	switch {
	case len(s.txns) > 0 && s.txnFile && state == "":
		temp := name + tempSuffix
		return append(l.writeSmallFile(temp, format.AppendAborted(nil, s.txns), true), renamed(l.path(temp), l.path(name)))
	case len(s.txns) > 0:
		s.txnFile = true
		return l.writeSmallFile(name, format.AppendAborted(nil, s.txns), state != "")
	case !s.txnFile:
		return nil
	}
	return []step{
		onPath(engine.OpRemove, l.path(name)).allowing(engine.ErrNotExist),
		{fill: func(_, _ *engine.DiskOp) { s.txnFile = len(s.txns) > 0 }},
	}
}

// tempSuffix is the suffix of a file that will replace another one.
const tempSuffix = ".tmp"

// loadTxns reads the transaction index of a segment, if it is not in memory.
func (l *Log) loadTxns(s *segment, done func(err error)) {
	if !s.txnsOnDisk {
		done(nil)
		return
	}
	name := format.SegmentName(s.base, format.TxnIndex)
	l.readFile(name, func(data []byte, err error) {
		if !s.txnsOnDisk || s.removed { // changed during the read
			done(nil)
			return
		}
		if err := l.readable(); err != nil {
			done(err)
			return
		}
		list, bad := format.ParseAborted(data)
		if bad == nil && len(list) == 0 {
			bad = errEmptyIndex
		}
		if err != nil || bad != nil {
			l.h.Probe("plog.txnindex.rebuilt")
			l.warnOfIndex(name, cmp.Or(err, bad))
			l.rebuildTxnIndex(s, done)
			return
		}
		s.txns, s.txnsOnDisk = list, false
		done(nil)
	})
}

// rebuildTxnIndex rebuilds the transaction index of a segment from the newest snapshot before the
// segment and the batches after this snapshot.
func (l *Log) rebuildTxnIndex(s *segment, done func(err error)) {
	l.loadSnapshot(l.snapshots[:l.snapshotsTo(s.base)], func(from int64, list []format.Producer, err error) {
		if err != nil {
			done(err)
			return
		}
		var ps producers
		ps.restoreAll(from, list)
		var txns []Aborted
		segs := slices.Clone(l.segs)
		segs = segs[l.segmentAt(from):max(slices.Index(segs, s)+1, l.segmentAt(from))]
		var next func(err error)
		next = func(err error) {
			switch {
			case err != nil || s.removed || !s.txnsOnDisk:
				done(err)
				return
			case len(segs) == 0:
				s.txns, s.txnsOnDisk, s.indexOutdated = txns, false, true
				l.finalizeSegments()
				done(nil)
				return
			}
			seg := segs[0]
			segs = segs[1:]
			l.openFile(seg, func(err error) {
				if err != nil {
					next(err)
					return
				}
				l.readBatches(seg, 0, seg.size, func(e *entry) {
					if e.base < from {
						return
					}
					if a, ok := ps.apply(e); ok && a.Last >= s.base {
						txns = append(txns, a)
					}
				}, next)
			})
		}
		next(nil)
	})
}

// Kinds of control batches, as in entry.marker.
const (
	noMarker uint8 = iota
	abortMarker
	commitMarker
)

// markerOf returns the kind of a control batch, and the coordinator epoch of a transaction
// marker.
func markerOf(b record.Batch) (kind uint8, coordinatorEpoch int32) {
	m, ok := b.EndTxn()
	switch {
	case !ok:
		return noMarker, -1
	case m.Commit:
		return commitMarker, m.CoordinatorEpoch
	}
	return abortMarker, m.CoordinatorEpoch
}
