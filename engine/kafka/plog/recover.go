package plog

import (
	"errors"
	"fmt"
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
)

// recoverChunk is the number of bytes that recovery reads and checks in one event.
const recoverChunk = 1 << 20

// recovery is the job that Open starts.
type recovery struct {
	l     *Log
	known Known
	done  func(err error)

	files            []engine.DirEntry
	epochFileUsed    bool          // the leader epoch file could be read
	epochFileInvalid bool          // the leader epoch file is missing or damaged
	epochStart       int64         // first offset in the leader epoch file; the largest offset if it has no entries
	readAll          bool          // no segment is trusted without reading it, see restartReadingAll
	segmentFiles     []segmentFile // ascending
	indexFiles       []int64       // segments with index files
	txnFiles         []int64       // segments with a transaction index
	at               int           // index of the segment being read
	seg              *segment
	size             int64       // size of its file
	pos              int64       // the file has been read up to here
	buf              *engine.Buf // bytes that were read and not checked yet
	scan             scan
	op               engine.DiskOp
	next             int64    // the offset that must come next
	scannedFrom      int64    // offset of the first segment of which all batches are read
	scannedFromEpoch int32    // leader epoch of the first batch there; -1 without one
	aborted          *segment // the first segment with an aborted transaction that is in no index

	onRead func(op *engine.DiskOp)
}

type segmentFile struct{ base, size int64 }

// openSegment reads the next segment, if it continues the log.
func (r *recovery) openSegment() {
	l := r.l
	if r.at == len(r.segmentFiles) || !continues(r.segmentFiles[r.at].base, r.next, r.segmentFiles[r.at].base <= r.known.gapsBelow()) {
		r.removeInvalid(-1)
		return
	}
	r.seg = l.newSegment(r.segmentFiles[r.at].base)
	r.seg.hasIndexFiles, r.seg.txnFile = r.hasIndexFiles(r.seg.base), r.hasTxnIndex(r.seg.base)
	r.next = r.seg.base
	l.segs = append(l.segs, r.seg)
	r.pos = 0
	l.run(func(err error) {
		if err != nil {
			r.end(err)
			return
		}
		r.prepareBuf()
		r.scan = scan{end: r.size, next: r.next, base: r.seg.base, epoch: r.scan.epoch, gaps: l.cfg.Gaps, chunk: r.scan.chunk, accept: r.accept}
		r.readNext()
	}, onPath(engine.OpOpen, l.segmentPath(r.seg.base)),
		step{fill: func(_, prev *engine.DiskOp) { r.seg.file, r.size = prev.File, prev.Size }})
}

// prepareBuf provides a buffer for a piece of the segment. It is not larger than the file: many
// logs may open at the same time, and most are small.
func (r *recovery) prepareBuf() {
	r.scan.chunk = int(min(recoverChunk, r.size))
	if r.buf != nil && cap(r.buf.B) < r.scan.chunk {
		r.l.h.Release(r.buf)
		r.buf = nil
	}
	if r.buf == nil {
		r.buf = r.l.h.Buf(r.scan.chunk)
	}
	r.buf.B = r.buf.B[:0]
}

// readNext reads the next piece of the segment. At the end of the file it continues with the next
// segment.
func (r *recovery) readNext() {
	if r.l.failure != nil {
		r.end(ErrOffline)
		return
	}
	if r.pos == r.size {
		if r.scan.pos < r.size {
			r.removeInvalid(r.scan.pos)
			return
		}
		r.at++
		r.openSegment()
		return
	}
	have := len(r.buf.B)
	n := min(int64(r.scan.chunk-have), r.size-r.pos)
	r.op = engine.DiskOp{
		Kind: engine.OpReadAt, Volume: r.l.vol, File: r.seg.file, Pos: r.pos, Data: r.buf.B[have : int64(have)+n], Done: r.onRead,
	}
	r.l.h.Disk(&r.op)
}

func (r *recovery) onReadDone(op *engine.DiskOp) {
	err := op.Err
	if err == nil && op.N == 0 {
		err = fmt.Errorf("%w: a file of %s ended at position %d of %d", engine.ErrIO, r.l.dir, r.pos, r.size)
	}
	if err != nil {
		r.end(err)
		return
	}
	if r.known.Rewrite && op.Kind == engine.OpReadAt {
		*op = engine.DiskOp{Kind: engine.OpWriteAt, Volume: r.l.vol, File: r.seg.file, Pos: r.pos, Data: op.Data[:op.N], Done: r.onRead}
		r.l.h.Disk(op)
		return
	}
	if op.Kind == engine.OpWriteAt && op.N < len(op.Data) {
		r.end(fmt.Errorf("%w: %d of %d bytes of %s rewritten", engine.ErrIO, op.N, len(op.Data), r.l.dir))
		return
	}
	r.pos += int64(op.N)
	r.buf.B = r.buf.B[:len(r.buf.B)+op.N]
	rest, ok := r.scan.feed(r.buf.B)
	if !ok {
		r.removeInvalid(r.scan.pos)
		return
	}
	r.buf.B = r.buf.B[:copy(r.buf.B[:r.scan.chunk], rest)]
	r.readNext()
}

// accept adds a valid batch to the log.
func (r *recovery) accept(e *entry) {
	l := r.l
	l.end = e.next() // pages below the end may be dropped from memory
	if e.base == r.scannedFrom {
		r.scannedFromEpoch = e.epoch
	}
	l.add(r.seg, *e)
	if e.marker == abortMarker && r.aborted == nil {
		r.aborted = r.seg
	}
	l.epochs.assign(e.epoch, e.base)
	r.next = e.next()
}

// removeInvalid removes everything after the valid prefix: all segments that were not added to
// the log and, with cut >= 0, the end of the last one that was. Then everything that was read is
// synced.
func (r *recovery) removeInvalid(cut int64) {
	l := r.l
	if r.next < r.known.Durable {
		r.end(fmt.Errorf("%w: the records from offset %d to %d were durable, but cannot be read: %s", ErrDamaged, r.next, r.known.Durable, r.endReason(cut)))
		return
	}
	var steps []step
	kept := len(l.segs)
	for i := len(r.segmentFiles) - 1; i >= kept; i-- {
		base := r.segmentFiles[i].base
		steps = append(steps, l.removeSteps(&segment{base: base, hasIndexFiles: r.hasIndexFiles(base), txnFile: r.hasTxnIndex(base)})...)
	}
	if kept < len(r.segmentFiles) || cut >= 0 {
		r.logRemoval(cut)
		steps = append(steps, onPath(engine.OpSyncDir, l.dir))
	}
	if cut >= 0 {
		steps = append(steps, truncated(&r.seg.file, cut))
	}
	for _, s := range l.segs {
		if !s.finalized {
			steps = append(steps, onFile(engine.OpSyncFile, &s.file))
		}
	}
	steps = append(steps, onPath(engine.OpSyncDir, l.dir))
	l.run(r.onFilesReady, steps...)
}

// logRemoval logs what recovery removes, and why.
func (r *recovery) logRemoval(cut int64) {
	r.l.h.Probe("plog.recovery.truncated")
	r.l.warnOfDamage("log %s: recovery keeps the records below offset %d and removes the others: %s. If no other replica has them, restore the directory from a copy", r.l.dir, r.next, r.endReason(cut))
}

// endReason returns why the log ends where it does.
func (r *recovery) endReason(cut int64) string {
	if cut < 0 {
		return "the next segment does not begin at this offset"
	}
	return fmt.Sprintf("%s has no valid batch at position %d of %d: %v", format.SegmentName(r.seg.base, format.Log), cut, r.size, r.scan.reason())
}

// onFilesReady continues when the files match the log. A log that ends below its log start offset
// restarts there, empty: the records below the start were deleted, and a power failure removed
// the others (LogLoader.deleteSegmentsIfLogStartGreaterThanLogEnd).
func (r *recovery) onFilesReady(err error) {
	l := r.l
	if err == nil && l.failure != nil {
		err = ErrOffline
	}
	if err != nil {
		r.end(err)
		return
	}
	l.next, l.written, l.end, l.synced = r.next, r.next, r.next, r.next
	r.known.Start = r.verifiedStart()
	if start := r.known.Start; start > r.next {
		l.h.Probe("plog.recovery.below-start")
		l.h.Logf(engine.Warn, "log %s: log end offset %d is below log start offset %d; the log restarts there, empty", l.dir, r.next, start)
		l.run(func(err error) {
			if err != nil {
				r.end(err)
				return
			}
			l.segs, l.epochs, l.snapshots, l.cached = nil, epochCache{}, nil, 0
			r.known.Start = 0
			r.create(start)
		}, r.removeAllSteps()...)
		return
	}
	l.start = max(r.known.Start, l.segs[0].base)
	l.epochs.truncateFromEnd(l.next)
	l.epochs.truncateFromStart(l.start)
	r.keepLastEpoch()
	r.removeStraySnapshots()
}

// keepLastEpoch keeps the last leader epoch of a log whose records were all removed. With this
// epoch a leader can detect that the logs differ. Without it the leader does not check the
// follower, even if the leader has other records below that offset. (Kafka loses the epoch at a
// restart, see LogLoader.)
func (r *recovery) keepLastEpoch() {
	l := r.l
	if l.start != l.next || l.next == 0 || len(l.epochs.entries) > 0 {
		return
	}
	file := epochCache{entries: l.epochFile.written}
	if epoch, ok := file.at(l.next); ok {
		l.h.Probe("plog.epoch.kept")
		l.epochs.assign(epoch, l.next)
	}
}

// removeAllSteps returns the steps that remove all segments, the last one first. The producer snapshots are removed before
// them: after a crash, an empty log would take an old snapshot for the state at its start.
func (r *recovery) removeAllSteps() []step {
	steps := append(r.l.dropSnapshots(-1), onPath(engine.OpSyncDir, r.l.dir))
	for _, s := range slices.Backward(r.l.segs) {
		steps = append(steps, r.l.removeSteps(s)...)
	}
	return append(steps, onPath(engine.OpSyncDir, r.l.dir))
}

// removeStraySnapshots removes the snapshots above the log end, and those that are neither at
// the start of a segment nor the newest one (ProducerStateManager.removeStraySnapshots).
func (r *recovery) removeStraySnapshots() {
	l := r.l
	steps := l.dropSnapshots(l.next)
	kept := l.snapshots[:0]
	for i, at := range l.snapshots {
		if i == len(l.snapshots)-1 || slices.ContainsFunc(l.segs, func(s *segment) bool { return s.base == at }) {
			kept = append(kept, at)
			continue
		}
		steps = append(steps, onPath(engine.OpRemove, l.path(format.SegmentName(at, format.Snapshot))).allowing(engine.ErrNotExist))
	}
	l.snapshots = kept
	if len(steps) > 0 {
		steps = append(steps, onPath(engine.OpSyncDir, l.dir))
	}
	l.run(r.rebuildProducers, steps...)
}

// rebuildProducers builds the producer state.
func (r *recovery) rebuildProducers(err error) {
	if err != nil {
		r.end(err)
		return
	}
	l := r.l
	l.producers.stale, l.producers.upto, l.producers.indexed = true, l.next, l.next
	if r.aborted != nil {
		l.producers.indexed = r.aborted.base
	}
	l.rebuildProducers(func(err error) {
		if err == nil && !l.Warm(l.next, r.onProducersRebuilt) { // the last batch stays in memory from now on
			return
		}
		r.onProducersRebuilt(err)
	})
}

// onProducersRebuilt ends recovery. If a segment that was trusted turns out to be damaged,
// recovery starts again.
func (r *recovery) onProducersRebuilt(err error) {
	if errors.Is(err, ErrDamaged) && !r.readAll {
		r.restartReadingAll(err)
		return
	}
	if err != nil {
		r.end(err)
		return
	}
	r.checkEpochs()
}

// end ends Open. The log is now open, or offline after an error.
func (r *recovery) end(err error) {
	l := r.l
	if r.buf != nil {
		l.h.Release(r.buf)
		r.buf = nil
	}
	if err == nil && l.failure != nil {
		err = ErrOffline
	}
	if err == nil {
		if l.state == opening {
			l.state, l.sync.last = open, l.h.Now()
		}
		l.CapCleaned() // the checkpoint files may be older than a truncation
		l.check()
		if l.epochFile.firstDifference(l.epochs.entries) < noDifference {
			l.saveEpochs()
		}
	} else {
		l.fail(err)
	}
	r.done(err)
	l.jobDone()
}
