package plog

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"trial/internal/kafka/record"
)

// scan splits the bytes of a segment file into batches, in order, and verifies each of them:
// header, place in the log, checksum. Batches may be larger than the pieces in which the bytes
// arrive.
type scan struct {
	pos   int64 // the file is valid up to here
	end   int64 // no batch may end after this position
	next  int64 // offset that must come next
	base  int64 // base offset of the segment
	epoch int32 // leader epoch of the previous batch
	gaps  bool  // offsets may be missing
	chunk int   // size of the pieces

	accept func(e *entry)
	why    error // error at the first byte that cannot be part of the log

	large bool // a batch is being checked in pieces
	head  [record.HeaderBytes]byte
	crc   uint32
	left  int64
}

// feed reads complete batches from data and returns the rest, with which the next piece must
// begin. It returns false at the first byte that cannot be part of the log.
func (s *scan) feed(data []byte) (rest []byte, ok bool) {
	for {
		if s.large {
			n := min(s.left, int64(len(data)))
			s.crc = record.CRCUpdate(s.crc, data[:n])
			s.left -= n
			data = data[n:]
			if s.left > 0 {
				return nil, true
			}
			b := record.Batch(s.head[:])
			if s.crc != b.CRC() {
				s.why = record.ErrCRC
				return nil, false
			}
			s.large = false
			s.acceptBatch(b)
		}
		if len(data) < record.HeaderBytes {
			return data, true
		}
		b := record.Batch(data)
		if s.why = s.checkNext(b); s.why != nil {
			return nil, false
		}
		n := b.Size()
		if n > int64(len(data)) {
			if n <= int64(s.chunk) {
				return data, true
			}
			s.large = true
			copy(s.head[:], data)
			s.crc = record.CRCUpdate(0, data[record.CRCFrom:])
			s.left = n - int64(len(data))
			return nil, true
		}
		b = b[:n]
		if s.why = b.Check(); s.why != nil {
			return nil, false
		}
		s.acceptBatch(b)
		data = data[n:]
	}
}

// checkNext returns the reason why a batch with this header cannot come next, or nil.
func (s *scan) checkNext(b record.Batch) error {
	switch err := b.CheckHeader(); {
	case err != nil:
		return err
	case !continues(b.BaseOffset(), s.next, s.gaps):
		return fmt.Errorf("a batch at offset %d follows offset %d", b.BaseOffset(), s.next-1)
	case b.LastOffset()-s.base > math.MaxInt32: // no checksum covers a base offset (LogSegment.ensureOffsetInRange)
		return fmt.Errorf("offset %d is too large for a segment with base offset %d", b.BaseOffset(), s.base)
	case b.LeaderEpoch() < s.epoch:
		return fmt.Errorf("a batch with leader epoch %d follows a batch with leader epoch %d", b.LeaderEpoch(), s.epoch)
	case s.pos+b.Size() > min(s.end, math.MaxInt32):
		return errEndsEarly
	}
	return nil
}

// errEndsEarly means that the file ends within a batch, as after a crash.
var errEndsEarly = errors.New("the batch is incomplete")

// reason returns why the scan stopped at pos.
func (s *scan) reason() error { return cmp.Or(s.why, errEndsEarly) }

// continues reports whether a batch or segment at offset may follow a log that ends at next.
func continues(offset, next int64, gaps bool) bool {
	return offset == next || offset > next && gaps
}

// acceptBatch accepts a valid batch, of which only the header is needed.
func (s *scan) acceptBatch(b record.Batch) {
	e := entryOf(b, s.pos)
	s.pos += int64(e.size)
	s.next = e.next()
	s.accept(&e)
	s.epoch = e.epoch
}
