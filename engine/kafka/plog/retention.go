package plog

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// RaiseStart increases the log start offset: records below it were deleted, here or on the
// leader (UnifiedLog.maybeIncrementLogStartOffset). The caller must pass an offset at or below
// the high watermark. RaiseStart reports whether the log start offset changed.
func (l *Log) RaiseStart(to int64) bool {
	if to <= l.start || to > l.end || l.usable() != nil {
		return false
	}
	l.start = to
	if l.epochs.truncateFromStart(to) {
		l.saveEpochs()
	}
	l.check()
	return true
}

// OnStart sets the function that is called, in a later event, when Expire has increased the log
// start offset.
func (l *Log) OnStart(f func()) { l.onStart = f }

// StartOnDisk is the log start offset that a restart would find from the names of the files
// alone, whenever a crash occurs. It is at or below Start.
func (l *Log) StartOnDisk() int64 {
	if d := &l.pendingDeletion; d.moving != nil {
		return d.moving.base
	} else if len(d.waiting) > 0 {
		return d.waiting[0].base
	}
	return l.segs[0].base
}

// Expire removes segments at the front of the log: those below the log start offset and, with
// cleanup.policy=delete, those that exceed retention.bytes or are older than retention.ms by
// their largest timestamp. It stops at the first segment that must stay or that ends above the
// high watermark (UnifiedLog.deleteOldSegments). hw returns the current high watermark. The
// files are renamed to .deleted and removed after file.delete.delay.ms, so that fetches in
// progress can complete.
func (l *Log) Expire(hw func() int64) {
	if l.usable() != nil || l.truncating > 0 {
		return
	}
	committed := min(hw(), l.end)
	over := l.Size() - l.cfg.RetentionBytes
	now := l.h.WallMs()
	n := 0
	for ; n < len(l.segs); n++ {
		s := l.segs[n]
		end := l.next
		if n+1 < len(l.segs) {
			end = l.segs[n+1].base
		} else if s.size == 0 {
			break
		}
		if committed < end {
			break
		}
		bySize := l.cfg.Delete && l.cfg.RetentionBytes >= 0 && over >= s.size
		if !bySize && (n+1 == len(l.segs) || end > l.start) {
			if !l.cfg.Delete || l.cfg.RetentionMs < 0 {
				break
			}
			if !s.timesKnown {
				l.expireLater(s, hw)
				break
			}
			if now-s.newest() <= l.cfg.RetentionMs {
				break
			}
			if s.maxTsFromFile && !s.indexChecked {
				// In a later event, because the segments before this one are not removed yet.
				l.verifyMaxTimestamp(s, func() { l.later(func() { l.Expire(hw) }) })
				break
			}
		}
		over -= s.size
	}
	if n > 0 {
		l.removeFirstSegments(n)
	}
}

// newest returns the largest timestamp of a segment. If its records have no timestamps, it
// returns the time when the segment was created or loaded.
func (s *segment) newest() int64 {
	if s.timesKnown && s.maxTs >= 0 {
		return s.maxTs
	}
	return s.createdMs
}

// expireLater reads the time index of a segment and then calls Expire again.
func (l *Log) expireLater(s *segment, hw func() int64) {
	gen := l.gen
	l.loadIndex(s, func(err error) {
		if err == nil && gen == l.gen && s.timesKnown {
			l.Expire(hw)
		}
	})
}

// removeFirstSegments removes the first n segments. If these are all, the log continues in a
// new, empty one.
func (l *Log) removeFirstSegments(n int) {
	l.h.Probe("plog.segment.expired")
	if n == len(l.segs) {
		l.roll()
	}
	gone := l.segs[:n:n]
	l.segs = append([]*segment(nil), l.segs[n:]...)
	for _, s := range gone {
		l.forget(s)
		s.expired = true
	}
	if base := l.segs[0].base; base > l.start {
		l.start = base
		l.epochs.truncateFromStart(base)
		l.saveEpochs()
		if l.onStart != nil {
			l.later(l.onStart)
		}
	}
	l.pendingDeletion.waiting = append(l.pendingDeletion.waiting, gone...)
	l.renameRemoved()
	l.check()
}

// pendingDeletion contains the segments that were removed from the log and whose files still exist.
type pendingDeletion struct {
	waiting []*segment // not renamed yet
	moving  *segment   // being renamed
	renamed []deletedFile
	busy    bool
	timer   engine.Timer
}

// firstUnfinalized returns the first segment that was not finalized and still has its name; nil if there is none.
func (d *pendingDeletion) firstUnfinalized() *segment {
	if d.moving != nil && !d.moving.finalized {
		return d.moving
	}
	if i := slices.IndexFunc(d.waiting, func(s *segment) bool { return !s.finalized }); i >= 0 {
		return d.waiting[i]
	}
	return nil
}

type deletedFile struct {
	at    clock.Instant
	file  engine.FileID
	names []string
}

// renameRemoved renames the files of the next removed segment. Appends to other segments continue.
func (l *Log) renameRemoved() {
	d := &l.pendingDeletion
	if d.busy || l.swapping > 0 || l.finalizing.busy || len(d.waiting) == 0 || l.failure != nil || l.queue.alone() {
		return
	}
	// Close renames the others. But a truncation comes before it, and needs the snapshots of keepProducers.
	if l.state != open && (l.state != closing || l.truncating == 0) {
		return
	}
	// Without any segment file, a restart would continue at offset 0. So Kafka, too, rolls before it deletes.
	if len(d.waiting) == 1 && l.segs[0].awaitsFile {
		return // jobDone calls renameRemoved again
	}
	s := d.waiting[0]
	// Recovery trusts the segment as soon as keepProducers has written the snapshot at its end.
	syncing := !s.finalized && l.sync.ops > 0 && l.synced < l.firstBase(d.waiting[1:])
	if s.dirty || syncing || l.queue.writes(s) {
		return // endSync and onWritten call renameRemoved again
	}
	d.waiting, d.moving = d.waiting[1:], s
	f, steps := l.renameSteps(s)
	l.runDeletion(func() { d.moving, d.renamed = nil, append(d.renamed, f) }, steps)
}

// firstBase returns the base offset of removed[0]. If the list is empty, it returns that of the log's first segment.
func (l *Log) firstBase(removed []*segment) int64 {
	if len(removed) > 0 {
		return removed[0].base
	}
	return l.segs[0].base
}

// runDeletion runs steps on the files of removed segments, and then continues with the next
// segment.
func (l *Log) runDeletion(then func(), steps []step) {
	l.pendingDeletion.busy = true
	l.run(func(err error) {
		l.pendingDeletion.busy = false
		if err != nil {
			l.fail(err)
			return
		}
		then()
		l.armDeletion()
		l.resume()
	}, steps...)
}

// renameSteps returns the steps that durably rename the files of a segment to .deleted.
func (l *Log) renameSteps(s *segment) (deletedFile, []step) {
	steps := l.keepProducers(s)
	suffixes := append([]string{format.Log}, s.indexes()...)
	if len(l.snapshots) > 0 && l.snapshots[0] == s.base {
		suffixes = append(suffixes, format.Snapshot)
		l.snapshots = l.snapshots[1:]
	}
	f, renames := l.renameToDeleted(s, suffixes)
	if s.txnFile {
		renames = slices.Insert(renames, 1, onPath(engine.OpSyncDir, l.dir)) // see removeSteps
	}
	return f, append(append(steps, renames...), onPath(engine.OpSyncDir, l.dir))
}

// renameToDeleted returns the steps that rename files of a segment to .deleted, and the entry for
// their removal after file.delete.delay.ms.
func (l *Log) renameToDeleted(s *segment, suffixes []string) (deletedFile, []step) {
	f := deletedFile{at: l.h.Now().Add(clock.Ms(l.cfg.FileDeleteDelay)), file: s.file}
	var steps []step
	for _, suffix := range suffixes {
		name := format.SegmentName(s.base, suffix)
		f.names = append(f.names, name+format.Deleted)
		steps = append(steps, renamed(l.path(name), l.path(name+format.Deleted)).allowing(engine.ErrNotExist))
	}
	return f, steps
}

// renameRemovedSteps returns the steps that rename the files of all removed segments before the log
// is closed. Otherwise they would belong to the log again after a restart.
func (l *Log) renameRemovedSteps() []step {
	var steps []step
	d := &l.pendingDeletion
	for len(d.waiting) > 0 {
		s := d.waiting[0]
		d.waiting = d.waiting[1:]
		f, more := l.renameSteps(s)
		d.renamed = append(d.renamed, f)
		steps = append(steps, more...)
	}
	return steps
}

// keepProducers returns the steps that write the producer snapshot at the end of a removed
// segment that was not finalized. If the process ends after the segment was removed, the log
// begins there, and no other file has the state of these producers (KIP-360). If it ends before,
// the segment belongs to the log again. So it also needs its transaction index, see orderedFiles.
func (l *Log) keepProducers(s *segment) []step {
	if s.finalized || s.snapshot == nil {
		return nil
	}
	end := l.firstBase(l.pendingDeletion.waiting)
	steps := l.txnSteps(s, "")
	if s.txnFile {
		steps = append(steps, onPath(engine.OpSyncDir, l.dir))
	}
	steps = append(steps, l.writeSmallFile(format.SegmentName(end, format.Snapshot), s.snapshot, l.addSnapshot(end))...)
	return append(steps, onPath(engine.OpSyncDir, l.dir))
}

func (l *Log) armDeletion() {
	if d := &l.pendingDeletion; len(d.renamed) > 0 && !d.timer.Armed() && l.state == open {
		l.h.SetTimer(&d.timer, d.renamed[0].at)
	}
}

// deleteRenamed removes renamed files after file.delete.delay.ms. Files that remain when the
// process ends are removed when the log is opened again.
func (l *Log) deleteRenamed() {
	d := &l.pendingDeletion
	if l.failure != nil || l.state != open || len(d.renamed) == 0 {
		return
	}
	if d.busy || l.swapping > 0 || l.queue.alone() {
		l.h.SetTimer(&d.timer, l.h.Now().Add(clock.Ms(10)))
		return
	}
	f := d.renamed[0]
	d.renamed = d.renamed[1:]
	var steps []step
	if f.file != 0 {
		steps = append(steps, onFile(engine.OpClose, &f.file))
	}
	for _, name := range f.names {
		steps = append(steps, onPath(engine.OpRemove, l.path(name)).allowing(engine.ErrNotExist))
	}
	l.runDeletion(func() {}, steps)
}

// handles returns the file handles of the removed segments, so that they can be closed.
func (d *pendingDeletion) handles() []engine.FileID {
	var hs []engine.FileID
	for _, s := range d.waiting {
		if s.file != 0 {
			hs = append(hs, s.file)
		}
	}
	for _, f := range d.renamed {
		if f.file != 0 {
			hs = append(hs, f.file)
		}
	}
	d.waiting, d.renamed = nil, nil
	return hs
}
