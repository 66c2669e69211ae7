package plog

import (
	"errors"
	"fmt"
	"math"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/engine/kafka/view"
)

// Slice is a part of one segment file that contains complete batches.
type Slice struct {
	File engine.FileID
	Pos  int64
	Len  int
	// Base is the offset of the first batch, which may be below the requested offset. Next is
	// the offset after the last batch. They are equal in an empty slice.
	Base, Next int64
	// Gen is the number of truncations of the log when the slice was made.
	Gen int64
}

// Locate finds complete visible batches, beginning with the one that contains offset. They end
// at or below limit, are in one segment and have at most maxBytes. With minOne the first batch
// is returned even if it is larger (KIP-74). The slice is empty at the log end, or if no batch
// fits. errOutOfRange: offset is not in [Start, End]. ErrCold: call Load for this offset, then
// Locate again.
func (l *Log) Locate(offset int64, maxBytes int, limit int64, minOne bool) (Slice, error) {
	if l.failure != nil {
		return Slice{}, ErrOffline
	}
	if l.state != open && l.state != closing {
		return Slice{}, ErrClosed
	}
	if offset < l.Start() || offset > l.end {
		return Slice{}, errOutOfRange
	}
	limit = min(limit, l.end)
	empty := Slice{Base: offset, Next: offset, Gen: l.gen}
	if offset >= limit {
		return empty, nil
	}
	s, from, f := l.find(offset)
	switch f {
	case notCached:
		return empty, ErrCold
	case pastEnd:
		return empty, nil
	}
	l.markUsed(from.page)
	first := from.entry()
	l.reportGap(s, offset, first.base)
	most := int64(first.pos) + int64(min(max(maxBytes, 0), math.MaxInt32))
	last, fits := from, false
	for at, more := from, true; more; {
		n := at.page.findNext(at.i, most, limit)
		if n > at.i {
			last, fits = entryPos{at.page, n - 1}, true
		}
		if n < len(at.page.entries) {
			break
		}
		at, more = s.after(entryPos{at.page, n - 1})
	}
	if !fits && (!minOne || first.next() > limit) {
		return empty, nil
	}
	end := last.entry()
	return Slice{
		File: s.file, Pos: int64(first.pos), Len: int(end.end() - int64(first.pos)),
		Base: first.base, Next: end.next(), Gen: l.gen,
	}, nil
}

// SameSegment reports whether two offsets belong to one segment. The log end belongs to the active segment.
func (l *Log) SameSegment(a, b int64) bool { return l.segmentAt(a) == l.segmentAt(b) }

// reportGap logs that records before a segment are missing, once per segment. As in Kafka,
// consumers continue with the records after the gap (LocalLog.read). Gaps that compaction has
// left are not reported.
func (l *Log) reportGap(s *segment, offset, next int64) {
	if s.gapLogged || next <= offset || next != s.base || l.cfg.Keyed || offset < l.compacted {
		return
	}
	s.gapLogged = true
	l.h.Probe("plog.segment.missing")
	l.h.Logf(engine.Error, "log %s: the records from offset %d to %d are missing: there is no segment file for them before %s. Consumers continue at offset %d. Stop the broker and restore the file from a copy, if there is one",
		l.dir, offset, next-1, format.SegmentName(next, format.Log), next)
}

// find returns the first batch of the log whose last offset is at or above offset.
func (l *Log) find(offset int64) (*segment, entryPos, findResult) {
	k := l.segmentAt(offset)
	for ; k < len(l.segs); k++ {
		if at, f := l.segs[k].find(offset); f != pastEnd {
			return l.segs[k], at, f
		}
	}
	return nil, entryPos{}, pastEnd
}

// BatchAt returns the visible batch that contains offset, if it is in memory. The batches at
// the end of the log always are, others after a Load.
func (l *Log) BatchAt(offset int64) (view.Batch, bool) {
	if len(l.segs) == 0 || offset < l.start || offset >= l.end {
		return view.Batch{}, false
	}
	if _, at, f := l.find(offset); f == cached && at.entry().base <= offset {
		return at.entry().view(), true
	}
	return view.Batch{}, false
}

// Batches returns the visible batches after the last one that is not in memory. For a small log
// that was just recovered these are all batches.
func (l *Log) Batches() []view.Batch {
	var list []view.Batch
	for _, s := range l.segs {
		pos := int64(0)
		for _, p := range s.pages {
			if p.pos() != pos {
				list = nil
			}
			for i := range p.entries {
				e := &p.entries[i]
				if e.next() > l.end {
					return list
				}
				list = append(list, e.view())
			}
			pos = p.end()
		}
		if pos != s.size {
			list = nil
		}
	}
	return list
}

// readPool keeps reads for reuse.
type readPool struct {
	free     []*read
	onRead   func(op *engine.DiskOp)
	inFlight []*read
}

type read struct {
	op   engine.DiskOp
	s    Slice
	buf  []byte
	n    int
	done func(n int, err error)
}

// Read reads a slice into buf, which must be large enough. buf belongs to the log until done is
// called. ErrTruncated: the log was truncated, or the segment was removed, since Locate. After
// any other read error the log is offline.
func (l *Log) Read(s Slice, buf []byte, done func(n int, err error)) {
	if l.failure != nil || l.state == closed || s.Len == 0 || s.Gen != l.gen {
		var err error
		switch {
		case l.failure != nil:
			err = ErrOffline
		case l.state == closed:
			err = ErrClosed
		case s.Gen != l.gen:
			err = ErrTruncated
		}
		l.later(func() { done(0, err) })
		return
	}
	p := &l.reads
	var r *read
	if n := len(p.free); n > 0 {
		r, p.free = p.free[n-1], p.free[:n-1]
	} else {
		r = &read{}
	}
	*r = read{s: s, buf: buf[:s.Len], done: done}
	p.inFlight = append(p.inFlight, r)
	l.readRest(r)
}

func (l *Log) readRest(r *read) {
	r.op = engine.DiskOp{
		Kind: engine.OpReadAt, Volume: l.vol, File: r.s.File, Pos: r.s.Pos + int64(r.n), Data: r.buf[r.n:], Done: l.reads.onRead,
	}
	l.h.Disk(&r.op)
}

func (l *Log) onRead(op *engine.DiskOp) {
	p := &l.reads
	at := 0
	for &p.inFlight[at].op != op {
		at++
	}
	r := p.inFlight[at]
	r.n += op.N
	var err error
	switch {
	case l.failure != nil:
		err = ErrOffline
	case r.s.Gen != l.gen:
		err = ErrTruncated
	case errors.Is(op.Err, engine.ErrBadFile): // the segment was removed by retention or compaction
		err = ErrTruncated
	case op.Err != nil:
		err = op.Err
	case op.N == 0:
		err = fmt.Errorf("%w: %s ends at position %d, within a batch", engine.ErrIO, l.dir, op.Pos)
	case r.n < r.s.Len:
		l.readRest(r) // a short read
		return
	}
	p.inFlight = append(p.inFlight[:at], p.inFlight[at+1:]...)
	done, n := r.done, r.n
	*r = read{}
	p.free = append(p.free, r)
	if err != nil && err != ErrOffline && err != ErrTruncated {
		if l.state == closed {
			err = ErrClosed
		} else {
			l.fail(err)
		}
	}
	done(n, err)
}
