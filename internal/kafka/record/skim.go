package record

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"math"

	"trial/internal/kafka/record/codec"
)

// Skim iterates over the records of a compressed batch without keeping them in memory. So the
// records can have any size. Keys and values are skipped (DefaultRecordBatch.skipKeyValueIterator).
type Skim struct {
	it     Iter // state of the iteration
	stream io.ReadCloser
	r      *bufio.Reader
	left   int64 // unread bytes of the current record
	size   int64 // of the current record
	bytes  int64 // size of all records so far
}

// Skim starts an iteration over the records of b. Call Close at the end.
func (b Batch) Skim() *Skim {
	s := codec.Stream(b[HeaderBytes:], b.Codec())
	return &Skim{it: b.Walk(nil), stream: s, r: bufio.NewReaderSize(s, min(4*len(b), 64<<10))}
}

// Close releases the memory of the decoder.
func (s *Skim) Close() { s.stream.Close() }

// Next reads the next record. It returns false at the end. The key is empty if it is not null, and
// the value is always missing.
func (s *Skim) Next(r *Record) (bool, error) {
	if s.it.left <= 0 {
		if _, err := s.r.ReadByte(); s.it.left < 0 || err == nil {
			return false, ErrMalformed
		} else if err != io.EOF {
			return false, err
		}
		return false, nil
	}
	s.it.left--
	*r = Record{}
	s.left = binary.MaxVarintLen64
	size, err := s.varint()
	if err == nil && (size < 1 || size > math.MaxInt32) {
		err = ErrMalformed
	}
	if err == nil {
		s.left, s.size, s.bytes = size, size, s.bytes+size
		err = s.record(r)
	}
	if err == nil && s.left != 0 {
		err = ErrMalformed
	}
	if errors.Is(err, io.EOF) { // the data ends within a record
		err = ErrMalformed
	}
	return err == nil, err
}

func (s *Skim) record(r *Record) error {
	if err := s.skip(1); err != nil { // attributes, of which none is defined
		return err
	}
	timeDelta, err := s.varint()
	if err != nil {
		return err
	}
	delta, err := s.varint()
	if err != nil {
		return err
	}
	if delta < 0 || delta > math.MaxInt32 {
		return ErrMalformed
	}
	r.Offset, r.Timestamp = s.it.base+delta, s.it.baseTime+timeDelta
	if s.it.fixedTime {
		r.Timestamp = s.it.maxTime
	}
	key, err := s.field()
	if err != nil {
		return err
	}
	if key {
		r.Key = []byte{}
	}
	if _, err = s.field(); err != nil {
		return err
	}
	headers, err := s.varint()
	if err != nil || headers < 0 || headers > s.left {
		return errors.Join(err, ErrMalformed)
	}
	for range headers {
		if there, err := s.field(); err != nil || !there {
			return errors.Join(err, ErrMalformed)
		}
		if _, err := s.field(); err != nil {
			return err
		}
	}
	return nil
}

// field skips a length and that many bytes. It returns false if the length means null.
func (s *Skim) field() (bool, error) {
	n, err := s.varint()
	if err != nil || n == -1 {
		return false, err
	}
	if n < 0 {
		return false, ErrMalformed
	}
	return true, s.skip(n)
}

func (s *Skim) skip(n int64) error {
	if n > s.left {
		return ErrMalformed
	}
	s.left -= n
	_, err := s.r.Discard(int(n))
	return err
}

func (s *Skim) varint() (int64, error) {
	var u uint64
	for shift := 0; ; shift += 7 {
		if s.left == 0 || shift > 63 {
			return 0, ErrMalformed
		}
		b, err := s.r.ReadByte()
		if err != nil {
			return 0, err
		}
		s.left--
		u |= uint64(b&0x7f) << shift
		if b < 0x80 {
			return int64(u>>1) ^ -int64(u&1), nil
		}
	}
}

// ExamineStream is Examine for a compressed batch whose records are too large for memory. It also
// returns their total size.
func (b Batch) ExamineStream() (s Stats, size int64, err error) {
	s = Stats{MinTimestamp: math.MaxInt64, MaxTimestamp: NoTimestamp}
	skim := b.Skim()
	defer skim.Close()
	skim.it.fixedTime = false // Examine uses the timestamps of the records themselves
	var r Record
	for i := int64(0); ; i++ {
		ok, err := skim.Next(&r)
		if !ok || err != nil {
			return s, skim.bytes, err
		}
		if r.Offset != b.BaseOffset()+i {
			return s, skim.bytes, ErrMalformed
		}
		if r.Timestamp != NoTimestamp {
			s.MinTimestamp = min(s.MinTimestamp, r.Timestamp)
			s.MaxTimestamp = max(s.MaxTimestamp, r.Timestamp)
		}
		if s.Largest = max(s.Largest, int32(skim.size)); r.Key == nil {
			s.NullKeys++
		}
	}
}
