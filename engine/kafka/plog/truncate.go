package plog

import (
	"errors"
	"math"
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/internal/must"
)

// TruncateTo removes every batch that contains an offset at or above the given one, and every
// leader epoch that starts there, even if no batch is removed (UnifiedLog.truncateTo). If the
// offset is inside a batch, the whole batch is removed and End() is below the offset.
// Warm(offset) must have returned true.
//
// Offsets and leader epochs change at once. The files and the producer state follow, durably,
// when everything submitted before has ended. Then done is called. Appends in progress that are
// removed end with ErrTruncated.
//
// ErrDamaged: the log was truncated, but its producer state is unknown because the remaining
// log is damaged. Truncate it to an offset below the damage.
func (l *Log) TruncateTo(offset int64, done func(err error)) {
	if done == nil {
		done = func(error) {}
	}
	if err := l.usable(); err != nil {
		l.later(func() { done(err) })
		return
	}
	if offset < l.start {
		l.TruncateFully(offset, done)
		return
	}
	if _, _, missing := l.firstMissing(&loadRequest{offset: offset, withPrevious: true}); missing {
		must.Fail("log %s: truncation to %d: call Warm first and wait until it returns true", l.dir, offset)
	}
	defer l.check()
	at := l.segmentAt(offset)
	s := l.segs[at]
	newNext, pos := l.next, s.size
	if offset == s.base {
		newNext, pos = min(offset, l.next), 0
	} else if where, f := s.find(offset); f == cached {
		offset = min(where.entry().base, offset) // compaction may have removed the batch that had this offset
		newNext, pos = offset, int64(where.entry().pos)
	} else if at+1 < len(l.segs) { // after the last batch of a segment, and there are later segments
		newNext = min(offset, l.segs[at+1].base)
	}
	l.truncating++
	l.epochs.truncateFromEnd(offset)
	if newNext >= l.next {
		l.enqueue(&job{run: func() { l.later(func() { l.endTruncate(nil, done) }) }, fail: done})
		return
	}
	l.start = min(l.start, newNext)
	l.truncateOffsets(newNext)
	gone := append([]*segment(nil), l.segs[at+1:]...)
	for _, g := range gone {
		l.forget(g)
	}
	l.segs = l.segs[:at+1]
	l.truncateSegment(s, pos)
	l.enqueue(&job{alone: true, fail: done, run: func() { l.truncateFiles(s, pos, newNext, gone, done) }})
}

// forget removes the batch entries of a segment that is being removed from memory.
func (l *Log) forget(s *segment) {
	s.removed = true
	for _, p := range s.pages {
		l.cached -= len(p.entries)
	}
	s.pages = nil
}

// truncateOffsets lowers the offsets of the log to a new end.
func (l *Log) truncateOffsets(next int64) {
	l.gen++
	l.queue.truncate(next)
	l.sync.truncate(next)
	l.next, l.written, l.end, l.synced = next, min(l.written, next), min(l.end, next), min(l.synced, next)
	ps := &l.producers
	if !ps.stale {
		ps.indexed = next
	}
	ps.stale, ps.upto, ps.submittedSince, ps.indexed = true, next, nil, min(ps.indexed, next)
	ps.unreadable = false
	ps.txns.truncate(next)
}

// truncateFiles removes the later segments, each durably, the last one first. Then it truncates the
// file. A crash in between leaves a prefix of the old log: recovery would not notice a gap between
// segments that it trusts. Both changes are durable before anything new is written, so that old and
// new bytes never mix.
func (l *Log) truncateFiles(s *segment, size, next int64, gone []*segment, done func(error)) {
	var steps []step
	for i := len(gone) - 1; i >= 0; i-- {
		steps = append(steps, l.removeSteps(gone[i])...)
		if i > 0 {
			steps = append(steps, onPath(engine.OpSyncDir, l.dir))
		}
	}
	steps = append(steps, l.dropSnapshots(next)...)
	if len(steps) > 0 {
		steps = append(steps, onPath(engine.OpSyncDir, l.dir))
	}
	steps = append(steps, truncated(&s.file, size), onFile(engine.OpSyncFile, &s.file))
	l.openFile(s, func(err error) {
		if err != nil {
			l.endTruncate(err, done)
			return
		}
		l.run(func(err error) { l.rebuildAfterTruncation(err, done) }, steps...)
	})
}

// rebuildAfterTruncation ends a truncation: it rebuilds the producer state of the remaining log.
// The result already includes truncations that are still waiting. If one of these removes the
// whole log, rebuildAfterTruncation does not rebuild the state, because the snapshots on disk
// are those of the old log. A later truncation of the new log does it.
func (l *Log) rebuildAfterTruncation(err error, done func(error)) {
	if err != nil || l.failure != nil || !l.producers.stale || l.fullTruncations > 0 {
		l.endTruncate(err, done)
		return
	}
	l.rebuildProducers(func(err error) {
		l.producers.unreadable = errors.Is(err, ErrDamaged)
		l.endTruncate(err, done)
	})
}

// removeSteps returns the steps that remove the files of a segment, the log file first. If a
// crash leaves its index files, the next start removes them. The transaction index is removed
// only when the removal of the log file is durable. Otherwise the log file could reappear alone
// after a power failure, and its aborted transactions would count as committed.
func (l *Log) removeSteps(s *segment) []step {
	steps := []step{
		{fill: func(op, _ *engine.DiskOp) {
			if s.file != 0 {
				op.Kind, op.File = engine.OpClose, s.file
			}
		}},
		onPath(engine.OpRemove, l.segmentPath(s.base)),
	}
	if s.txnFile {
		steps = append(steps, onPath(engine.OpSyncDir, l.dir))
	}
	for _, suffix := range s.indexes() {
		steps = append(steps, onPath(engine.OpRemove, l.path(format.SegmentName(s.base, suffix))).allowing(engine.ErrNotExist))
	}
	return steps
}

func (l *Log) endTruncate(err error, done func(error)) {
	l.truncating--
	damaged := errors.Is(err, ErrDamaged)
	if err != nil && !damaged {
		l.fail(err)
	} else if l.failure != nil {
		err, damaged = ErrOffline, false
	}
	writesRemovedEpoch := l.epochFile.busy && !slices.Equal(l.epochFile.writing, l.epochs.entries)
	if (err == nil || damaged) && (writesRemovedEpoch || l.epochFile.firstDifference(l.epochs.entries) < math.MaxInt64) {
		l.saveEpochs()
	}
	l.notifyStartSaved()
	done(err)
	l.jobDone()
}

// TruncateFully removes everything, and the log starts again at an offset
// (UnifiedLog.truncateFullyAndStartAt). A follower needs this if its log ends below the log
// start offset of its leader. Otherwise it works like TruncateTo.
func (l *Log) TruncateFully(start int64, done func(err error)) {
	if done == nil {
		done = func(error) {}
	}
	if err := l.usable(); err != nil {
		l.later(func() { done(err) })
		return
	}
	defer l.check()
	l.truncating++
	l.fullTruncations++
	l.truncateOffsets(start)
	fresh := l.newSegment(start)
	reused := false
	gone := l.pendingDeletion.waiting // their files must not exist beside what is written from now on
	l.pendingDeletion.waiting = nil
	for _, s := range gone {
		s.expired = false
	}
	for _, s := range l.segs {
		if s.base == start {
			fresh, reused = s, true
			l.truncateSegment(s, 0)
			continue
		}
		l.forget(s)
		gone = append(gone, s)
	}
	l.segs = []*segment{fresh}
	l.start, l.next, l.written, l.end, l.synced = start, start, start, start, start
	l.cleaned = 0
	l.epochs.truncateFromEnd(-1)
	l.producers = producers{}
	l.enqueue(&job{alone: true, fail: done, run: func() { l.replaceFiles(fresh, reused, gone, done) }})
}

// Replacing reports whether TruncateFully has not finished, so that a crash may leave the old records.
func (l *Log) Replacing() bool { return l.fullTruncations > 0 }

// replaceFiles removes the old segments, each durably, from the last to the first, and then
// creates the new one. A crash in between leaves a prefix of the old log or no segment, and
// both are valid. Old and new segments must never exist together: a restart trusts a segment
// because of its name.
func (l *Log) replaceFiles(fresh *segment, reused bool, gone []*segment, done func(error)) {
	steps := append(l.dropSnapshots(-1), onPath(engine.OpSyncDir, l.dir))
	cut := false
	cutFresh := func() {
		if reused && !cut {
			steps = append(steps, truncated(&fresh.file, 0), onFile(engine.OpSyncFile, &fresh.file))
			cut = true
		}
	}
	for i := len(gone) - 1; i >= 0; i-- {
		if gone[i].base < fresh.base {
			cutFresh()
		}
		steps = append(append(steps, l.removeSteps(gone[i])...), onPath(engine.OpSyncDir, l.dir))
	}
	cutFresh()
	if !reused {
		steps = append(steps, onPath(engine.OpCreate, l.segmentPath(fresh.base)), keepHandle(&fresh.file), onPath(engine.OpSyncDir, l.dir))
	}
	end := func(err error) { l.fullTruncations--; l.endTruncate(err, done) }
	if !reused {
		l.run(end, steps...)
		return
	}
	l.openFile(fresh, func(err error) {
		if err != nil {
			end(err)
			return
		}
		l.run(end, steps...)
	})
}
