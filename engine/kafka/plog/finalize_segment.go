package plog

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// finalizing finalizes rolled segments, one after the other, concurrently with appends. First
// their bytes are synced. Then their index files and the producer snapshot at their end are
// written and synced. A restart need not read a finalized segment, see RecoveryPoint.
type finalizing struct {
	busy bool
}

// finalizeSegments finalizes the next segment that is ready. A truncation has priority: with a slow disk hundreds
// of segments may be waiting, and in Kafka a truncation does not wait for their flushes either.
func (l *Log) finalizeSegments() {
	if l.finalizing.busy || l.swapping > 0 || l.truncating > 0 || l.failure != nil || l.state != open || l.queue.alone() {
		return
	}
	if l.pendingDeletion.firstUnfinalized() != nil {
		return // after a crash, recovery would skip the removed segment, because a later segment has a producer snapshot
	}
	for i, s := range l.segs[:len(l.segs)-1] {
		if s.finalized && !s.indexOutdated {
			continue
		}
		if s.dirty || l.synced < l.segs[i+1].base || !s.indexLoaded {
			return // the sync that was requested when the segment was rolled has not ended
		}
		if !s.finalized && s.snapshot == nil && l.producers.stale {
			return // rolled during a truncation, which rebuilds the producer state later
		}
		l.finalizing.busy = true
		gen := l.gen
		l.run(func(err error) {
			l.finalizing.busy = false
			if err != nil {
				l.fail(err)
				return
			}
			if gen == l.gen && !s.removed { // otherwise a truncation may have shortened the segment
				s.finalized, s.indexOutdated, s.snapshot = true, false, nil
			}
			l.resume()
		}, l.finalizeSteps(s, l.segs[i+1].base)...)
		return
	}
}

// finalizeSteps returns the steps that write the index files and the snapshot of a complete
// segment. The time index gets a last entry (LogSegment.onBecomeInactiveSegment).
func (l *Log) finalizeSteps(s *segment, end int64) []step {
	return append(l.orderedFiles(s, end), onPath(engine.OpSyncDir, l.dir))
}

// orderedFiles returns the steps of filesOfSegment, one file after the other. A restart trusts a
// segment that ends at a snapshot, see trustedEnd, and a missing transaction index means that no
// transaction was aborted. So the name of this index must be durable before the snapshot exists.
func (l *Log) orderedFiles(s *segment, end int64) []step {
	files := l.filesOfSegment(s, end)
	if s.txnFile && s.snapshot != nil {
		files = slices.Insert(files, len(files)-1, []step{onPath(engine.OpSyncDir, l.dir)})
	}
	return slices.Concat(files...)
}

// filesOfSegment returns the steps that write the index files and the snapshot of a complete
// segment, one list per file. The snapshot is the last one.
func (l *Log) filesOfSegment(s *segment, end int64) [][]step {
	s.addToTimeIndex()
	files := l.indexFiles(s, "", s.hasIndexFiles)
	s.hasIndexFiles = true
	if s.snapshot != nil {
		files = append(files, l.writeSmallFile(format.SegmentName(end, format.Snapshot), s.snapshot, l.addSnapshot(end)))
	}
	return files
}

// indexSteps returns the steps that write the index files of a segment. state is appended to
// their suffixes.
func (l *Log) indexSteps(s *segment, state string, exist bool) []step {
	return slices.Concat(l.indexFiles(s, state, exist)...)
}

// indexFiles returns the steps of indexSteps, one list per file.
func (l *Log) indexFiles(s *segment, state string, exist bool) [][]step {
	return [][]step{
		l.writeSmallFile(format.SegmentName(s.base, format.Index+state), format.AppendOffsets(nil, s.base, s.index), exist),
		l.writeSmallFile(format.SegmentName(s.base, format.TimeIndex+state), format.AppendTimes(nil, s.base, s.times), exist),
		l.txnSteps(s, state),
	}
}

// writeSmallFile writes a small file and syncs it. After a crash the file may be incomplete: its
// readers detect that and use the batches instead.
func (l *Log) writeSmallFile(name string, data []byte, exists bool) []step {
	var file engine.FileID
	steps, path := make([]step, 0, 6), l.path(name)
	if exists {
		steps = append(steps, onPath(engine.OpRemove, path).allowing(engine.ErrNotExist))
	}
	steps = append(steps, onPath(engine.OpCreate, path), keepHandle(&file))
	if len(data) > 0 {
		steps = append(steps, step{fill: func(op, _ *engine.DiskOp) { op.Kind, op.File, op.Data = engine.OpAppend, file, data }})
	}
	return append(steps, onFile(engine.OpSyncFile, &file), onFile(engine.OpClose, &file))
}

// RecoveryPoint is the offset up to which a restart can trust the log without reading it:
// segments that end below it are durable, with all their files. A truncation lowers it. A
// caller that has stored the higher value must store the lower one before the next append
// (LogManager.truncateTo).
func (l *Log) RecoveryPoint() int64 {
	if l.fullTruncations > 0 {
		return 0 // a crash may leave segments of the old log, and not all of them are durable
	}
	point := min(l.Synced(), l.epochFile.firstDifference(l.epochs.entries))
	if s := l.pendingDeletion.firstUnfinalized(); s != nil {
		return min(point, s.base)
	}
	for _, s := range l.segs[:max(len(l.segs)-1, 0)] {
		if !s.finalized {
			return min(point, s.base)
		}
	}
	return point
}
