package plog

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// syncNewSegment makes the new segment and its indexes durable. Then the segment replaces its group
// (UnifiedLog.replaceSegments). After a crash, .cleaned files are deleted. If there are .swap
// files instead, the new segment is complete and the next start finishes the replacement, see
// Log.cleanUpFiles.
func (r *compaction) syncNewSegment() {
	l, s := r.l, r.newSegment
	s.addToTimeIndex()
	s.hasIndexFiles, s.dirty, s.finalized, s.txns = true, false, true, r.c.filter.Kept()
	steps := append([]step{onFile(engine.OpSyncFile, &s.file)}, l.indexSteps(s, format.Cleaned, true)...)
	l.run(func(err error) {
		if !r.endIfStale(err) {
			r.swap()
		}
	}, steps...)
}

// swap renames the files and replaces the group. Truncations and other renames wait until it
// has ended, but the log may change in memory: then the new segment is dropped.
func (r *compaction) swap() {
	l := r.l
	l.swapping++
	end := func(err error) {
		l.swapping--
		if err != nil {
			l.fail(err)
		}
		if !r.endIfStale(err) {
			r.cleanNextGroup()
		}
		l.resume()
	}
	l.run(func(err error) {
		group := r.groups[0]
		at := slices.Index(l.segs, group[0])
		if err != nil || at < 0 || r.gen != l.gen || slices.ContainsFunc(group, func(s *segment) bool { return s.removed }) {
			r.deleteNewSegment(err, end)
			return
		}
		l.segs = slices.Replace(l.segs, at, at+len(group), r.newSegment)
		l.cleaned = max(l.cleaned, r.c.Keys.End())
		steps := r.replaceGroup(group)
		r.groups, r.newSegment = r.groups[1:], nil
		l.run(end, steps...)
	}, append(r.rename(format.Cleaned, format.Swap), onPath(engine.OpSyncDir, l.dir))...)
}

// rename renames the files of the new segment from one state to the next. The log file is the
// last one.
func (r *compaction) rename(from, to string) []step {
	var steps []step
	for _, suffix := range append(r.newSegment.indexes(), format.Log) {
		steps = append(steps, renamed(r.l.path(r.fileName(suffix, from)), r.l.path(r.fileName(suffix, to))))
	}
	return steps
}

// deleteNewSegment deletes a new segment that can no longer replace its group, because the log
// was changed.
func (r *compaction) deleteNewSegment(err error, end func(error)) {
	if err != nil {
		end(err)
		return
	}
	l := r.l
	steps := []step{onFile(engine.OpClose, &r.newSegment.file)}
	for _, suffix := range append([]string{format.Log}, r.newSegment.indexes()...) {
		steps = append(steps, onPath(engine.OpRemove, l.path(r.fileName(suffix, format.Swap))))
	}
	l.run(func(err error) { r.newSegment = nil; end(err) }, append(steps, onPath(engine.OpSyncDir, l.dir))...)
}

// replaceGroup renames the old segments to .deleted and then gives the new segment its final name.
// This order must also hold after a power failure: if an old segment existed beside the new
// one, recovery would end the log there. The .deleted files are removed later. Snapshots
// between the old segments are deleted, too (UnifiedLog.deleteProducerSnapshots).
func (r *compaction) replaceGroup(group []*segment) []step {
	l := r.l
	var steps []step
	for i, s := range group {
		l.forget(s)
		suffixes := []string{format.Log, format.Index, format.TimeIndex}
		if s.txnFile {
			suffixes = append(suffixes, format.TxnIndex)
		}
		if k, found := slices.BinarySearch(l.snapshots, s.base); found && i > 0 {
			l.snapshots = slices.Delete(l.snapshots, k, k+1)
			suffixes = append(suffixes, format.Snapshot)
		}
		f, renames := l.renameToDeleted(s, suffixes)
		steps = append(steps, renames...)
		l.pendingDeletion.renamed = append(l.pendingDeletion.renamed, f)
	}
	// After this sync no old segment can reappear beside the new one after a crash.
	steps = append(steps, onPath(engine.OpSyncDir, l.dir))
	steps = append(append(steps, r.rename(format.Swap, "")...), onPath(engine.OpSyncDir, l.dir))
	return append(steps, step{fill: func(_, _ *engine.DiskOp) { l.armDeletion() }})
}
