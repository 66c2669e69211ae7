package share

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"trial/clock"
	"trial/engine/kafka/internal/share/state"
)

// window has the records of a share partition that are in flight.
type window struct {
	start, end int64  // end is the offset after the last span
	spans      []span // sorted, without gaps
}

// span is a range of offsets with one state.
type span struct {
	state.Batch
	unit    unit
	singled bool // its unit was acknowledged with a type for each offset, or delivered in a late attempt

	// Of acquired records:
	member  string
	expires clock.Instant
	storing bool         // an acknowledgement is being stored
	becomes state.Status // its result
}

// unit is a range of offsets that were first acquired together (InFlightBatch). Their later deliveries
// depend on it. Offsets that this leader has not read yet have the zero unit.
type unit struct{ first, size int64 }

func size(b state.Batch) int64 { return b.Last - b.First + 1 }

// locked reports whether the holder can still acknowledge the records, and their lock can expire.
func (s *span) locked() bool { return s.Status == state.Acquired && !s.storing }

// byOffset reports whether Kafka has a state for each offset of the span's unit, instead of one for all. Only the text of
// errors depends on that.
func (s *span) byOffset() bool { return s.singled || size(s.Batch) < s.unit.size }

// restore returns the window for a stored state. Offsets between the batches are available: an earlier
// leader has delivered them, and nobody has acknowledged them (KAFKA-18494).
func restore(start int64, stored []state.Batch) (window, error) {
	w := window{start: start, end: start}
	for _, b := range stored {
		if b.First < max(w.end, 0) || b.Last < b.First || b.Last == math.MaxInt64 || b.Deliveries < 0 ||
			b.Status < state.Available || b.Status == state.Acquired || b.Status > state.Archived {
			return window{}, fmt.Errorf("the stored state has the invalid batch %+v", b)
		}
		w.extend(b.First - 1)
		w.spans, w.end = append(w.spans, span{Batch: b, unit: unit{b.First, size(b)}}), b.Last+1
	}
	w.advance()
	return w, nil
}

// extend adds the offsets up to last, as available.
func (w *window) extend(last int64) {
	if last >= w.end {
		w.spans, w.end = append(w.spans, span{Batch: state.Batch{First: w.end, Last: last}}), last+1
	}
}

// index returns the position of the first span that ends at or after an offset.
func (w *window) index(offset int64) int {
	i, _ := slices.BinarySearchFunc(w.spans, offset, func(s span, o int64) int { return cmp.Compare(s.Last, o) })
	return i
}

// split makes a span begin at an offset, and returns its position.
func (w *window) split(offset int64) int {
	i := w.index(offset)
	if i == len(w.spans) || w.spans[i].First >= offset {
		return i
	}
	w.spans = slices.Insert(w.spans, i, w.spans[i])
	w.spans[i].Last, w.spans[i+1].First = offset-1, offset
	return i + 1
}

// update calls f for spans that cover exactly the part of a range that is in the window.
func (w *window) update(first, last int64, f func(s *span)) {
	for i, to := w.split(first), w.split(last+1); i < to; i++ {
		f(&w.spans[i])
	}
}

// find returns the first span that overlaps a range and satisfies f, or nil.
func (w *window) find(first, last int64, f func(s *span) bool) *span {
	for i := w.index(first); i < len(w.spans) && w.spans[i].First <= last; i++ {
		if f(&w.spans[i]) {
			return &w.spans[i]
		}
	}
	return nil
}

// archive archives the records of a range that have a status.
func (w *window) archive(first, last int64, status state.Status) {
	w.update(first, last, func(s *span) {
		if s.Status == status {
			s.Status = state.Archived
		}
	})
	w.advance()
}

// advance moves the start past final records.
func (w *window) advance() {
	for len(w.spans) > 0 && w.spans[0].Status.Final() {
		w.start, w.spans = w.spans[0].Last+1, w.spans[1:]
	}
}

// dropBelow forgets the records below the start of the log.
func (w *window) dropBelow(offset int64) {
	i := w.split(offset)
	w.spans, w.start, w.end = w.spans[i:], max(w.start, offset), max(w.end, offset)
	w.advance()
}

// next returns the offset from which the next fetch reads. ok is false if the window is full.
func (w *window) next(maxLocks int64) (offset int64, ok bool) {
	if s := w.find(w.start, w.end, func(s *span) bool { return s.Status == state.Available }); s != nil {
		return s.First, true
	}
	return w.end, w.end-w.start < maxLocks
}

// complete counts the records that are final when the writes in progress succeed.
func (w *window) complete() int32 {
	var n int64
	for i := range w.spans {
		if s := &w.spans[i]; s.Status.Final() || s.storing && s.becomes.Final() {
			n += size(s.Batch)
		}
	}
	return int32(min(n, math.MaxInt32))
}

// nextExpiry returns when the next lock expires, or clock.Never.
func (w *window) nextExpiry() clock.Instant {
	at := clock.Never
	for i := range w.spans {
		if s := &w.spans[i]; s.locked() {
			at = min(at, s.expires)
		}
	}
	return at
}
