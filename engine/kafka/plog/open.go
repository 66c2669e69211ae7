package plog

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
)

// Known is the information about a log that the volume's checkpoint files contain when it is
// opened. The zero value is always safe: recovery then reads everything.
type Known struct {
	// Clean is set after a clean shutdown, if nothing has written to the log since. Recovery is
	// skipped.
	Clean bool
	// Recovery is the stored RecoveryPoint of the log.
	Recovery int64
	// Start is the stored log start offset.
	Start int64
	// Cleaned is the stored offset up to which the log was compacted.
	Cleaned int64
	// Durable is an offset below which everything was durable and must not be removed. If
	// recovery finds less, Open fails with ErrDamaged and the files stay as they are.
	Durable int64
	// Rewrite makes recovery write all bytes that it keeps once more before it syncs. After a
	// failed sync the page cache may contain bytes that no later sync writes, because the
	// kernel marked them as clean. Without the rewrite, a power failure could leave a hole
	// below the recovery point, where no restart reads the log.
	Rewrite bool
}

// gapsBelow returns the offset below which a segment may end before the next one begins. Apache
// Kafka's compaction leaves such gaps. Trial's compaction keeps the last batch of each segment.
// Above this offset a gap means that a power failure removed the end of a segment and left the
// next one.
func (k *Known) gapsBelow() int64 { return max(k.Cleaned, k.Recovery) }

// Open loads the log in its directory (LogLoader), or creates the directory if it is missing.
// After an unclean stop it reads every segment from the recovery point on. The log keeps the
// longest prefix of complete and valid batches whose offsets and leader epochs continue each
// other. Everything after it is removed. The rest is made durable before done is called.
//
// Files are removed from the end of the log: first later segments, then the end of the damaged
// one. So a crash during recovery leaves the same prefix for the next recovery.
func (l *Log) Open(k Known, done func(err error)) {
	if l.state != fresh {
		l.later(func() { done(fmt.Errorf("plog: log %s was opened before", l.dir)) })
		return
	}
	l.state, l.cleaned, l.compacted = opening, k.Cleaned, k.Cleaned
	if !k.Clean { // a crash may have prevented the update of Cleaned; but nothing above the recovery point is compacted
		l.cleaned = k.gapsBelow()
	}
	r := &recovery{l: l, known: k, done: done}
	r.onRead = r.onReadDone
	l.enqueue(&job{alone: true, fail: done, run: r.begin})
}

// begin creates the directory, or cleans it up after a crash.
func (r *recovery) begin() {
	l, made := r.l, false
	l.run(func(err error) {
		if err != nil {
			r.end(err)
			return
		}
		l.cleanUpFiles(r.files, func(files []engine.DirEntry, err error) {
			r.files = files
			r.loadEpochs(err)
		})
	},
		onPath(engine.OpList, l.dir).allowing(engine.ErrNotExist),
		step{fill: func(op, prev *engine.DiskOp) {
			if r.files = prev.Entries; errors.Is(prev.Err, engine.ErrNotExist) {
				op.Kind, op.Path, made = engine.OpMkdir, l.dir, true
			}
		}},
		step{fill: func(op, _ *engine.DiskOp) {
			if made || !r.known.Clean { // also for an existing directory: a crash may have prevented this sync
				op.Kind, op.Path = engine.OpSyncDir, path.Dir(l.dir)
			}
		}},
	)
}

// loadEpochs reads the leader epoch file. checkEpochs compares it with the batches later.
func (r *recovery) loadEpochs(err error) {
	if err != nil {
		r.end(err)
		return
	}
	l := r.l
	l.readFile(format.LeaderEpochs, func(data []byte, err error) {
		epochs, bad := format.ParseEpochs(data)
		if r.epochFileUsed = err == nil && bad == nil && len(epochs) > 0; r.epochFileUsed {
			for _, e := range epochs {
				l.epochs.entries = append(l.epochs.entries, view.EpochStart(e))
			}
			l.epochFile.written = slices.Clone(l.epochs.entries)
			r.epochStart = epochs[0].Start
		}
		r.epochFileInvalid = err != nil || bad != nil
		if err != nil && !errors.Is(err, engine.ErrNotExist) {
			r.end(err)
			return
		}
		if bad != nil && err == nil {
			l.h.Probe("plog.epochs.damaged")
			l.warnOfDamage("log %s: %s is damaged, and is rebuilt from the records: %v", l.dir, format.LeaderEpochs, bad)
		}
		r.load()
	})
}

// load sorts the files of the directory by their kind.
func (r *recovery) load() {
	l := r.l
	for _, f := range r.files {
		base, suffix, ok := format.ParseSegmentName(f.Name)
		switch {
		case !ok || f.Dir:
		case suffix == format.Log: // the order of the names is the order of the offsets
			r.segmentFiles = append(r.segmentFiles, segmentFile{base: base, size: f.Size})
		case suffix == format.Index || suffix == format.TimeIndex:
			r.indexFiles = append(r.indexFiles, base)
		case suffix == format.TxnIndex:
			r.txnFiles = append(r.txnFiles, base)
		case suffix == format.Snapshot:
			l.snapshots = append(l.snapshots, base)
		}
	}
	r.checkSnapshots(0)
}

// addTrustedSegments adds the segments that can be trusted to the log, and starts to read the
// others.
func (r *recovery) addTrustedSegments() {
	l := r.l
	if len(r.segmentFiles) == 0 {
		r.create(max(r.known.Start, 0))
		return
	}
	trusted := 0
	if !r.readAll {
		trusted = len(r.segmentFiles)
		if !r.known.Clean {
			// A segment that ends at the recovery point is not trusted. It may have been the
			// active one when the recovery point was stored, so its index files may be missing.
			for trusted--; trusted > 0 && r.segmentFiles[trusted].base >= r.trustedEnd(); {
				trusted--
			}
		}
	}
	for r.at = 0; r.at < trusted; r.at++ {
		f := r.segmentFiles[r.at]
		txns := r.hasTxnIndex(f.base)
		l.segs = append(l.segs, &segment{
			base: f.base, size: f.size, createdMs: l.h.WallMs(), finalized: true, hasIndexFiles: r.hasIndexFiles(f.base), txnFile: txns, txnsOnDisk: txns,
		})
	}
	r.readUntrustedSegments()
}

// readUntrustedSegments reads the segments that cannot be trusted.
func (r *recovery) readUntrustedSegments() {
	l := r.l
	if r.at == len(r.segmentFiles) {
		r.findEnd()
		return
	}
	r.next, r.scan.epoch = r.segmentFiles[r.at].base, -1
	r.scannedFrom = r.next
	l.epochs.truncateFromEnd(r.next)
	if r.at == 0 { // earlier epochs are of removed segments: a crash came before the epoch file was updated
		l.epochs.entries = nil
	}
	r.openSegment()
}

func (r *recovery) hasIndexFiles(base int64) bool { return slices.Contains(r.indexFiles, base) }

func (r *recovery) hasTxnIndex(base int64) bool { return slices.Contains(r.txnFiles, base) }

// create creates the first segment of an empty log.
func (r *recovery) create(base int64) {
	l := r.l
	s := l.newSegment(base)
	l.segs = append(l.segs, s)
	r.next = base
	l.run(r.onFilesReady, onPath(engine.OpCreate, l.segmentPath(base)), keepHandle(&s.file), onPath(engine.OpSyncDir, l.dir))
}

// findEnd reads the end of a log that was closed cleanly, to find its end offset. If that
// fails, recovery starts again and reads everything.
func (r *recovery) findEnd() {
	l := r.l
	s := l.active()
	s.finalized = false
	r.next = s.base
	l.next, l.end = s.base, s.base
	l.openFile(s, func(err error) {
		if err != nil {
			r.end(err)
			return
		}
		l.loadIndex(s, func(err error) {
			if err != nil {
				r.restartReadingAll(err)
				return
			}
			r.readTail(s)
		})
	})
}

// readTail reads the batches after the last entry of the index, and the first batch for its
// timestamp.
func (r *recovery) readTail(s *segment) {
	l := r.l
	from := int64(0)
	if n := len(s.index); n > 0 {
		from = int64(s.index[n-1].Pos)
	}
	p := &page{seg: s}
	l.readBatches(s, from, s.size, func(e *entry) { p.entries = append(p.entries, *e) }, func(err error) {
		if l.indexMisleads(s, from, p, err) {
			l.checkIndexes(s, func(err error) {
				if err != nil {
					r.restartReadingAll(err)
					return
				}
				r.readTail(s)
			})
			return
		}
		if err != nil {
			r.restartReadingAll(err)
			return
		}
		if len(p.entries) > 0 {
			l.addPage(p)
			s.recomputeMaxTimestamp()
			r.next = p.entries[len(p.entries)-1].next()
		}
		if _, there := slices.BinarySearch(l.snapshots, r.next); s.hasIndexFiles && (there || r.next == 0) {
			l.cleanEnd = cleanEnd{seg: s, next: r.next, gen: l.gen}
		}
		l.firstTimestamp(s, func(err error) {
			if errors.Is(err, ErrDamaged) { // the damage is reported when the batch is read
				err = nil
			}
			r.onFilesReady(err)
		})
	})
}

// firstTimestamp reads the timestamp of the first batch of a segment. segment.ms counts from
// it.
func (l *Log) firstTimestamp(s *segment, done func(err error)) {
	s.firstTs, s.firstKnown = -1, true
	switch {
	case s.size == 0:
		done(nil)
	case len(s.pages) > 0 && s.pages[0].pos() == 0:
		s.firstTs = s.pages[0].entries[0].maxTs
		done(nil)
	default:
		end := s.size
		if len(s.index) > 0 {
			end = int64(s.index[0].Pos)
		}
		s.firstKnown = false // until the read has ended
		l.readBatches(s, 0, end, func(e *entry) {
			if e.pos == 0 {
				s.firstTs = e.maxTs
			}
		}, func(err error) {
			s.firstKnown = true
			done(err)
		})
	}
}

// Doubted reports whether the log was found damaged when it was opened, although it had been
// closed cleanly. Records may be missing.
func (l *Log) Doubted() bool { return l.doubted }

// restartReadingAll starts recovery again and reads all segments.
func (r *recovery) restartReadingAll(err error) {
	l := r.l
	if e := l.readable(); e != nil {
		r.end(e)
		return
	}
	l.h.Probe("plog.clean.distrusted")
	l.warnOfDamage("log %s: recovering all segments, because data that should be intact is corrupt: %v", l.dir, err)
	l.run(func(err error) {
		if err != nil {
			r.end(err)
			return
		}
		l.segs, l.snapshots, l.epochs, l.cached, r.segmentFiles, r.indexFiles, r.txnFiles = nil, nil, epochCache{}, 0, nil, nil, nil
		l.doubted = r.known.Clean
		r.readAll, r.known.Clean, r.aborted = true, false, nil
		r.begin()
	}, l.closeSteps(nil)...)
}
