package plog

import (
	"math"

	"trial/engine"
	"trial/internal/kafka/record"
)

// LookupTimestamp finds the first record below limit whose timestamp is at or
// above ts, with its own timestamp and leader epoch; -1, -1, -1 if there is none
// (UnifiedLog.fetchOffsetByTimestamp).
func (l *Log) LookupTimestamp(ts, limit int64, done func(offset, timestamp int64, epoch int32, err error)) {
	l.search(&search{l: l, ts: ts, limit: min(limit, l.end), done: done})
}

// MaxTimestamp finds the first record below limit with the largest timestamp (KIP-734). Its
// results are those of LookupTimestamp.
func (l *Log) MaxTimestamp(limit int64, done func(offset, timestamp int64, epoch int32, err error)) {
	l.search(&search{l: l, ts: math.MinInt64, limit: min(limit, l.end), max: true, done: done})
}

// search is the work of both methods. The time indexes give the segment and the offset from
// which to search. A walk over the batches finds the only one that can contain the record. Then
// the records of this batch are read.
type search struct {
	l          *Log
	ts         int64
	limit      int64
	max        bool
	gen        int64
	from       int64 // the search continues at this offset
	segmentMax int64 // no timestamp of the segment is above it
	best       entry
	found      bool
	rest       timedOffset // the result if no later batch has a larger timestamp, see finish
	buf        []byte
	done       func(offset, timestamp int64, epoch int32, err error)
}

// timedOffset is a result of a search.
type timedOffset struct {
	offset, timestamp int64
	epoch             int32
}

var notFound = timedOffset{-1, -1, -1}

func (l *Log) search(q *search) {
	q.from, q.rest = l.Start(), notFound
	q.gen = l.gen
	if err := l.usable(); err != nil {
		l.later(func() { q.done(-1, -1, -1, err) })
		return
	}
	l.later(func() { q.segment(l.segmentAt(q.from)) })
}

// segment searches segment k and those after it.
func (q *search) segment(k int) {
	l := q.l
	for ; ; k++ {
		if q.gen != l.gen || l.failure != nil {
			q.end(-1, -1, -1)
			return
		}
		if k >= len(l.segs) || l.segs[k].base >= q.limit {
			q.searchBatch()
			return
		}
		s := l.segs[k]
		if !s.timesKnown || !s.indexLoaded && q.canContain(s.maxTs) {
			l.loadIndex(s, func(err error) {
				if err != nil && q.gen == l.gen && l.failure == nil {
					q.done(-1, -1, -1, err)
					return
				}
				q.segment(l.segmentAt(s.base))
			})
			return
		}
		if q.canContain(s.maxTs) {
			break
		}
	}
	s := l.segs[k]
	end := int64(math.MaxInt64)
	if k+1 < len(l.segs) {
		end = l.segs[k+1].base
	}
	start := s.lookupTime(q.ts)
	if q.segmentMax = math.MaxInt64; q.max {
		start = s.lookupMaxTime(q.limit)
		if end <= q.limit && s.maxAt >= q.from {
			start, q.segmentMax = s.maxAt, s.maxTs
		}
	}
	l.forEachBatch(max(q.from, start), min(end, q.limit), q.visit, func(err error) {
		switch {
		case err != nil && q.gen == l.gen && l.failure == nil:
			q.done(-1, -1, -1, err)
		case q.found && !q.max:
			q.searchBatch()
		default:
			k := l.segmentAt(s.base)
			if l.segs[k].base <= s.base { // otherwise retention has removed s
				k++
			}
			q.segment(k)
		}
	})
}

// lookupTime returns the offset from which to search for the first record with a timestamp at or
// above ts (TimeIndex.lookup).
func (s *segment) lookupTime(ts int64) int64 {
	lo, hi := 0, len(s.times)
	for lo < hi {
		if mid := int(uint(lo+hi) >> 1); s.times[mid].Timestamp <= ts {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	if lo == 0 {
		return s.base
	}
	return s.times[lo-1].Offset
}

// lookupMaxTime returns the offset of the largest timestamp below limit that is in the time index.
func (s *segment) lookupMaxTime(limit int64) int64 {
	for i := len(s.times) - 1; i >= 0; i-- {
		if s.times[i].Offset < limit {
			return s.times[i].Offset
		}
	}
	return s.base
}

func (q *search) visit(e *entry) bool {
	if !q.canContain(e.maxTs) {
		return true
	}
	q.best, q.found = *e, true
	if q.max {
		q.ts = e.maxTs
	}
	return q.max && q.ts < q.segmentMax
}

// canContain reports whether a segment or batch with this largest timestamp can contain the result.
func (q *search) canContain(maxTs int64) bool {
	if q.max {
		return maxTs > q.ts && maxTs >= 0
	}
	return maxTs >= q.ts
}

// searchBatch searches the records of the batch that was found.
func (q *search) searchBatch() {
	l := q.l
	if !q.found {
		q.end(q.rest.offset, q.rest.timestamp, q.rest.epoch)
		return
	}
	if q.gen == l.gen && q.best.next() <= l.start { // retention has removed the batch
		l.h.Probe("plog.search.again")
		q.from, q.found, q.rest = l.start, false, notFound
		if q.max {
			q.ts = math.MinInt64
		}
		q.segment(l.segmentAt(q.from))
		return
	}
	s, err := l.Locate(max(q.best.base, l.start), 0, q.best.next(), true)
	if err == ErrCold {
		l.Load(q.best.base, func(err error) {
			if err != nil || q.gen != l.gen {
				q.end(-1, -1, -1)
				return
			}
			q.searchBatch()
		})
		return
	}
	if err != nil || s.Base != q.best.base || s.Len != int(q.best.size) {
		q.end(-1, -1, -1)
		return
	}
	q.buf = make([]byte, s.Len)
	l.Read(s, q.buf, q.scan)
}

func (q *search) scan(_ int, err error) {
	if err != nil {
		q.done(-1, -1, -1, err)
		return
	}
	b := record.Batch(q.buf)
	if b.Codec() == record.None {
		it := b.Walk(q.buf[record.HeaderBytes:])
		r, ok, _ := firstOrLargest(&it, q.ts, q.l.start, q.limit)
		q.finish(r, ok)
		return
	}
	var found record.Record
	var ok bool
	ts, limit, start := q.ts, q.limit, q.l.start
	job := &engine.Job{Bytes: int64(len(b)), Run: func() {
		it := b.Skim()
		defer it.Close()
		found, ok, err = firstOrLargest(it, ts, start, limit)
	}}
	job.Done = func() {
		if err != nil { // damaged: only the batch header is known
			q.end(q.best.base, b.BaseTimestamp(), q.best.epoch)
			return
		}
		q.finish(found, ok)
	}
	q.l.h.Offload(job)
}

// firstOrLargest looks for the first record in [start, limit) whose timestamp is at or above ts. If there
// is none, it returns the first record with the largest timestamp.
func firstOrLargest(it recordIter, ts, start, limit int64) (best record.Record, found bool, err error) {
	var r record.Record
	for {
		ok, err := it.Next(&r)
		if err != nil || !ok || r.Offset >= limit {
			return best, found, err
		}
		if r.Offset < start || found && r.Timestamp <= best.Timestamp {
			continue
		}
		if best, found = r, true; r.Timestamp >= ts {
			return best, found, nil
		}
	}
}

// finish ends the search with the record that was found in the batch. If the batch has no such record,
// the search continues after it. A batch may have no record with the largest timestamp in its header,
// because the log start offset is above that record. Then the remaining records count.
func (q *search) finish(r record.Record, found bool) {
	if found && r.Timestamp >= q.ts {
		q.end(r.Offset, r.Timestamp, q.best.epoch)
		return
	}
	if q.gen == q.l.gen && q.best.next() <= q.l.start { // retention has removed the batch while it was read
		q.searchBatch()
		return
	}
	if q.max {
		q.ts, q.rest = math.MinInt64, notFound
		if found && r.Timestamp >= 0 {
			q.ts, q.rest = r.Timestamp, timedOffset{r.Offset, r.Timestamp, q.best.epoch}
		}
	}
	q.from, q.found = q.best.next(), false
	q.segment(q.l.segmentAt(q.from))
}

func (q *search) end(offset, ts int64, epoch int32) {
	var err error
	switch {
	case q.l.failure != nil:
		err = ErrOffline
	case q.gen != q.l.gen:
		err = ErrTruncated
	}
	q.done(offset, ts, epoch, err)
}
