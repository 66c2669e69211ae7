package plog

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// pageLoader reads pages that are not in memory, one region of one file at a time.
type pageLoader struct {
	waiting []loadRequest
	busy    bool
}

// loadRequest is a request for the batches around an offset.
type loadRequest struct {
	offset       int64
	withPrevious bool // the batch before it is needed, too
	done         func(err error)
}

// Load reads the entries of the batch that contains offset, and of batches after it, into
// memory. Call it when Locate has returned ErrCold, or before BatchAt. Done is called in a
// later event. Use the batches in this event, because they may be dropped afterwards.
func (l *Log) Load(offset int64, done func(err error)) {
	l.requestLoad(loadRequest{offset: offset, done: done})
}

// Warm reports whether everything that TruncateTo(offset) needs is in memory. If not, it loads
// it and then calls done.
func (l *Log) Warm(offset int64, done func(err error)) bool {
	w := loadRequest{offset: offset, withPrevious: true, done: done}
	if _, _, missing := l.firstMissing(&w); !missing || l.readable() != nil {
		return true
	}
	l.requestLoad(w)
	return false
}

func (l *Log) requestLoad(w loadRequest) {
	l.loader.waiting = append(l.loader.waiting, w)
	l.later(l.loadNext)
}

// readable returns the reason why nothing can be read, or nil.
func (l *Log) readable() error {
	switch {
	case l.failure != nil:
		return ErrOffline
	case l.state == closed || l.closesFiles:
		return ErrClosed
	}
	return nil
}

// loadNext serves the waiting requests in order.
func (l *Log) loadNext() {
	d := &l.loader
	for !d.busy && len(d.waiting) > 0 {
		w := d.waiting[0]
		err := l.readable()
		if err == nil {
			if s, offset, missing := l.firstMissing(&w); missing {
				d.busy = true
				l.h.Probe("plog.page.read")
				l.loadPage(s, offset, l.onPageLoaded)
				return
			}
		}
		d.waiting = d.waiting[1:]
		w.done(err)
	}
}

// onPageLoaded completes one region. An error is reported to the first waiting request only. Other
// requests for the same batches read them again.
func (l *Log) onPageLoaded(err error) {
	d := &l.loader
	d.busy = false
	if err != nil && len(d.waiting) > 0 {
		w := d.waiting[0]
		d.waiting = d.waiting[1:]
		w.done(err)
	}
	l.loadNext()
}

// firstMissing returns the first segment and offset that must be read for w.
func (l *Log) firstMissing(w *loadRequest) (s *segment, offset int64, missing bool) {
	if len(l.segs) == 0 {
		return nil, 0, false
	}
	at := l.segmentAt(w.offset)
	s = l.segs[at]
	if w.withPrevious && w.offset == s.base { // truncation to the start of a segment needs none of its batches
		return l.lastBatchMissing(at - 1)
	}
	if !s.indexLoaded && w.withPrevious {
		return s, w.offset, true
	}
	where, f := s.find(w.offset)
	if f == notCached {
		return s, w.offset, true
	}
	for k, next := at+1, f; next == pastEnd && k < len(l.segs); k++ {
		if _, next = l.segs[k].find(w.offset); next == notCached {
			return l.segs[k], l.segs[k].base, true
		}
	}
	if !w.withPrevious || f == cached && where.i > 0 {
		return nil, 0, false
	}
	if f == cached && where.entry().pos > 0 {
		if k := slices.Index(s.pages, where.page); k == 0 || s.pages[k-1].end() != where.page.pos() {
			return s, where.page.first() - 1, true
		}
		return nil, 0, false
	}
	if f == cached {
		at-- // the batch before the first one of a segment is in an earlier segment
	}
	return l.lastBatchMissing(at)
}

// lastBatchMissing is like firstMissing, for the last batch of the segments up to index at.
func (l *Log) lastBatchMissing(at int) (s *segment, offset int64, missing bool) {
	for ; at >= 0; at-- {
		if s = l.segs[at]; s.size > 0 {
			n := len(s.pages)
			return s, math.MaxInt64, n == 0 || s.pages[n-1].end() != s.size
		}
	}
	return nil, 0, false
}

// loadPage reads one page around offset. It begins at an index entry or at the end of the
// previous page, and ends at a later index entry or at the next page.
func (l *Log) loadPage(s *segment, offset int64, done func(err error)) {
	gen := l.gen
	stale := func(err error) bool {
		if why := l.readable(); err == nil || why == ErrClosed {
			err = why
		}
		if s.removed || gen != l.gen { // no error: loadNext checks again what is missing
			err = nil
		} else if err == nil {
			return false
		}
		done(err)
		return true
	}
	l.openFile(s, func(err error) {
		if stale(err) {
			return
		}
		l.loadIndex(s, func(err error) {
			if stale(err) {
				return
			}
			from, to := s.uncachedRegion(offset)
			p := &page{seg: s}
			l.readBatches(s, from, to, func(e *entry) { p.entries = append(p.entries, *e) }, func(err error) {
				if l.indexMisleads(s, from, p, err) {
					l.checkIndexes(s, done)
					return
				}
				if n := len(p.entries); errors.Is(err, ErrDamaged) && n > 0 && p.entries[n-1].last() >= offset {
					err = nil // the requested batch is before the damage
				}
				if stale(err) {
					return
				}
				if _, f := s.find(offset); f == notCached { // otherwise it was loaded in the meantime
					l.addPage(p)
				}
				done(nil)
			})
		})
	})
}

// uncachedRegion returns the region of the file that must be read to find offset: one page, or more
// where the index has no entry for a long distance.
func (s *segment) uncachedRegion(offset int64) (from, to int64) {
	from, to = s.indexedPos(offset), s.size
	k := s.pageAt(offset)
	if k > 0 {
		from = max(from, s.pages[k-1].end())
	}
	if k < len(s.pages) {
		to = s.pages[k].pos()
	}
	most := from + pageBytes
	if to <= most {
		return from, to
	}
	end := to
	i, _ := slices.BinarySearchFunc(s.index, from+1, func(e format.OffsetEntry, pos int64) int { return cmp.Compare(int64(e.Pos), pos) })
	for ; i < len(s.index) && int64(s.index[i].Pos) < to; i++ {
		pos := int64(s.index[i].Pos)
		if pos > most && end < to {
			break
		}
		if end = pos; pos > most {
			break
		}
	}
	return from, end
}

// openFile opens the file of a segment that has no handle yet. The new handle is closed at once if another reader
// has opened the file first, or if the log has closed its files meanwhile.
func (l *Log) openFile(s *segment, done func(err error)) {
	if s.file != 0 {
		done(nil)
		return
	}
	keep := step{fill: func(op, opened *engine.DiskOp) {
		if s.file != 0 || l.closesFiles {
			op.Kind, op.File = engine.OpClose, opened.File
		} else {
			s.file = opened.File
		}
	}}
	l.run(func(err error) {
		if err != nil && !s.removed && l.readable() == nil {
			l.fail(err)
		}
		if err == nil && l.closesFiles {
			err = ErrClosed
		}
		done(err)
	}, onPath(engine.OpOpen, l.segmentPath(s.base)), keep)
}

// batchReader reads the batches in a part of a segment's file.
type batchReader struct {
	l    *Log
	s    *segment
	pos  int64 // up to where the file has been read
	buf  *engine.Buf
	scan scan
	op   engine.DiskOp
	done func(err error)
}

// readBatches reads and verifies the batches in [from, to) of a file. Both positions must be
// the start or the end of a batch. Invalid bytes are ErrDamaged.
func (l *Log) readBatches(s *segment, from, to int64, visit func(e *entry), done func(err error)) {
	if from >= to {
		l.later(func() { done(nil) })
		return
	}
	r := &batchReader{l: l, s: s, pos: from, done: done}
	r.scan = scan{pos: from, end: to, next: s.base, base: s.base, epoch: -1, gaps: true, chunk: int(min(to-from, recoverChunk)), accept: visit}
	r.buf = l.h.Buf(r.scan.chunk)
	r.op.Done = r.onRead
	r.readNext()
}

func (r *batchReader) readNext() {
	have := len(r.buf.B)
	n := min(r.scan.end-r.pos, int64(r.scan.chunk-have))
	r.op = engine.DiskOp{Kind: engine.OpReadAt, Volume: r.l.vol, File: r.s.file, Pos: r.pos, Data: r.buf.B[have : int64(have)+n], Done: r.onRead}
	r.l.h.Disk(&r.op)
}

func (r *batchReader) onRead(op *engine.DiskOp) {
	if op.Err != nil {
		if !r.s.removed && r.l.readable() == nil {
			r.l.fail(op.Err)
		}
		r.finish(op.Err)
		return
	}
	r.pos += int64(op.N)
	r.buf.B = r.buf.B[:len(r.buf.B)+op.N]
	rest, ok := r.scan.feed(r.buf.B)
	if !ok || op.N == 0 || r.pos == r.scan.end && r.scan.pos < r.scan.end {
		r.finish(&DamagedSegment{r.s.base, fmt.Errorf("%w: no valid batch at position %d of %s: %w", ErrDamaged, r.scan.pos, r.l.segmentPath(r.s.base), r.scan.reason())})
		return
	}
	if r.pos == r.scan.end {
		r.finish(nil)
		return
	}
	r.buf.B = r.buf.B[:copy(r.buf.B[:r.scan.chunk], rest)]
	r.readNext()
}

func (r *batchReader) finish(err error) {
	r.l.h.Release(r.buf)
	r.done(err)
}

// loadIndex reads the indexes of a segment if they are not in memory. If the files are missing
// or invalid, it rebuilds them from the batches, as Kafka does.
func (l *Log) loadIndex(s *segment, done func(err error)) {
	if s.indexLoaded {
		done(nil)
		return
	}
	if s.txnsOnDisk {
		l.loadTxns(s, func(err error) {
			if err != nil || s.removed {
				done(err)
				return
			}
			l.loadIndex(s, done)
		})
		return
	}
	l.readFile(format.SegmentName(s.base, format.Index), func(data []byte, err error) {
		index, bad := format.ParseOffsets(data, s.base)
		if n := len(index); n > 0 && int64(index[n-1].Pos) >= s.size {
			bad = fmt.Errorf("it points to position %d of %d bytes", index[n-1].Pos, s.size)
		}
		if err != nil || bad != nil {
			l.rebuildIndex(s, format.Index, cmp.Or(err, bad), done)
			return
		}
		l.readFile(format.SegmentName(s.base, format.TimeIndex), func(data []byte, err error) {
			times, bad := format.ParseTimes(data, s.base)
			if bad == nil && len(times) == 0 && s.size > 0 {
				bad = errEmptyIndex // the last entry always has the largest timestamp of the segment
			}
			switch {
			case err != nil || bad != nil:
				l.rebuildIndex(s, format.TimeIndex, cmp.Or(err, bad), done)
				return
			case s.indexLoaded || s.removed: // changed during the read
			default:
				s.index, s.times = index, times
				s.maxTsFromFile = s.maxTsFromFile || !s.timesKnown
				s.finishIndexLoad()
			}
			done(nil)
		})
	})
}

// finishIndexLoad completes the loading of an index. The last entry of the time index has the
// largest timestamp.
func (s *segment) finishIndexLoad() {
	s.indexLoaded = true
	s.countSinceIndex()
	if !s.timesKnown {
		s.timesKnown, s.maxTs, s.maxAt = true, record.NoTimestamp, 0
		if n := len(s.times); n > 0 {
			s.maxTs, s.maxAt = s.times[n-1].Timestamp, s.times[n-1].Offset
		}
	}
}

// rebuildIndex rebuilds the indexes of a segment from its batches, because one of the files is
// missing or invalid.
func (l *Log) rebuildIndex(s *segment, suffix string, why error, done func(err error)) {
	if l.closesFiles { // Delete may have renamed the directory during the read
		done(ErrClosed)
		return
	}
	if s.removed { // retention or compaction has renamed the files during the read
		done(nil)
		return
	}
	l.h.Probe("plog.index.rebuilt")
	l.warnOfIndex(format.SegmentName(s.base, suffix), why)
	l.openFile(s, func(err error) {
		if err != nil {
			done(err)
			return
		}
		fresh := &segment{base: s.base, maxTs: record.NoTimestamp, firstTs: record.NoTimestamp}
		l.readBatches(s, 0, s.size, func(e *entry) { fresh.addToIndexes(e, l.cfg.IndexIntervalBytes) }, func(err error) {
			if err == nil && !s.indexLoaded && !s.removed {
				s.index, s.times, s.sinceIndex = fresh.index, fresh.times, fresh.sinceIndex
				s.maxTs, s.maxAt, s.firstTs, s.firstKnown = fresh.maxTs, fresh.maxAt, fresh.firstTs, true
				s.indexLoaded, s.timesKnown, s.indexOutdated = true, true, true
				l.finalizeSegments()
			}
			done(err)
		})
	})
}

// readFile reads a small file of the log's directory.
func (l *Log) readFile(name string, done func(data []byte, err error)) {
	var file engine.FileID
	var data []byte
	read := 0
	finish := func(err error) {
		if file == 0 {
			done(nil, err)
			return
		}
		// No later step depends on this close.
		l.h.Disk(&engine.DiskOp{Kind: engine.OpClose, Volume: l.vol, File: file, Done: func(*engine.DiskOp) {}})
		done(data[:read], err)
	}
	l.run(func(err error) {
		if err != nil {
			finish(err)
			return
		}
		var on func()
		on = func() {
			if read == len(data) {
				finish(nil)
				return
			}
			op := &engine.DiskOp{Kind: engine.OpReadAt, Volume: l.vol, File: file, Pos: int64(read),
				Data: data[read:min(len(data), read+recoverChunk)]}
			op.Done = func(op *engine.DiskOp) {
				if op.Err != nil || op.N == 0 {
					finish(op.Err)
					return
				}
				read += op.N
				on()
			}
			l.h.Disk(op)
		}
		on()
	}, onPath(engine.OpOpen, l.path(name)), step{fill: func(_, prev *engine.DiskOp) {
		file, data = prev.File, make([]byte, min(prev.Size, maxSmallFile))
	}})
}

// maxSmallFile is the largest size of an index or another small file that is read into memory. The
// index of a segment of 2 GiB with an entry for every batch of 100 bytes has 160 MiB.
const maxSmallFile = 256 << 20
