package record

import (
	"encoding/binary"
	"math"
	"slices"

	"trial/internal/kafka/record/codec"
)

// Record is one record of a batch. Its slices refer to the memory of the batch, or of the
// decompressed records.
type Record struct {
	Offset    int64
	Timestamp int64
	Key       []byte // nil: null
	Value     []byte // nil: null

	numHeaders int32
	headers    []byte
}

// Header is a record header.
type Header struct {
	Key   string
	Value []byte // nil: null
}

// NumHeaders returns the number of headers.
func (r *Record) NumHeaders() int { return int(r.numHeaders) }

// Headers decodes the headers. They were checked when the record was read.
func (r *Record) Headers() []Header {
	if r.numHeaders == 0 {
		return nil
	}
	return r.AppendHeaders(make([]Header, 0, r.numHeaders))
}

// AppendHeaders appends the decoded headers to dst. Consecutive records mostly have the same header
// keys: if dst was used for the record before, its strings are used again.
func (r *Record) AppendHeaders(dst []Header) []Header {
	c := cursor{b: r.headers}
	dst = slices.Grow(dst, int(r.numHeaders))
	for range r.numHeaders {
		n := len(dst)
		dst = dst[:n+1]
		if key := c.bytes(); dst[n].Key != string(key) {
			dst[n].Key = string(key)
		}
		dst[n].Value = c.bytes()
	}
	return dst
}

// Records returns the encoded records, which Walk and Examine need. For an uncompressed batch they
// are a part of it. Otherwise they are decompressed into dst[:0].
func (b Batch) Records(dst []byte) ([]byte, error) {
	switch {
	case len(b) < HeaderBytes:
		return nil, ErrShort
	case b.Codec() == None:
		return b[HeaderBytes:], nil
	}
	return codec.Decompress(dst[:0], b[HeaderBytes:], b.Codec(), MaxUncompressed)
}

// Small is like Records, but returns codec.ErrTooLarge for records that should not be in memory.
// Use Skim for those.
func (b Batch) Small(dst []byte) ([]byte, error) {
	if len(b) < HeaderBytes || b.Codec() == None {
		return b.Records(dst)
	}
	return codec.Decompress(dst[:0], b[HeaderBytes:], b.Codec(), codec.InMemory)
}

// Each calls f for every record, in order, until f returns an error. It returns ErrMalformed if the
// records do not match the header, or an error of package codec. For many compressed batches use
// Records and Walk, which can reuse the buffer.
func (b Batch) Each(f func(Record) error) error {
	records, err := b.Records(nil)
	if err != nil {
		return err
	}
	it := b.Walk(records)
	var r Record
	for {
		ok, err := it.Next(&r)
		if err != nil || !ok {
			return err
		}
		if err := f(r); err != nil {
			return err
		}
	}
}

// Iter iterates over the records of a batch.
type Iter struct {
	c         cursor
	left      int32
	base      int64
	baseTime  int64
	fixedTime bool // log append time: all records have the timestamp of the batch
	maxTime   int64
}

// Walk returns an iterator over the records of b. records is the result of Records.
func (b Batch) Walk(records []byte) Iter {
	return Iter{
		c: cursor{b: records}, left: b.NumRecords(), base: b.BaseOffset(),
		baseTime: b.BaseTimestamp(), fixedTime: b.LogAppendTime(), maxTime: b.MaxTimestamp(),
	}
}

// Iter returns an iterator over the records of an uncompressed batch.
func (b Batch) Iter() (Iter, error) {
	if len(b) < HeaderBytes {
		return Iter{}, ErrShort
	}
	if b.Codec() != None {
		return Iter{}, errCompressed
	}
	return b.Walk(b[HeaderBytes:]), nil
}

// Next reads the next record into r. It returns false at the end.
func (it *Iter) Next(r *Record) (bool, error) {
	if it.left <= 0 {
		if it.left < 0 || len(it.c.b) != 0 {
			return false, ErrMalformed
		}
		return false, nil
	}
	it.left--
	var p prefix
	body, ok := it.c.record(&p)
	if !ok {
		return false, ErrMalformed
	}
	r.Offset, r.Timestamp = it.base+int64(p.offsetDelta), it.baseTime+p.timeDelta
	if it.fixedTime {
		r.Timestamp = it.maxTime
	}
	r.Key = body.bytes()
	r.Value = body.bytes()
	n := body.varint()
	r.headers = body.b
	if n < 0 || n > int64(len(body.b)) { // a header is at least two bytes
		return false, ErrMalformed
	}
	r.numHeaders = int32(n)
	if !body.skipHeaders(n) {
		return false, ErrMalformed
	}
	return true, nil
}

// Stats is the result of Examine.
type Stats struct {
	MinTimestamp int64 // over records that have one; MaxInt64 if none has
	MaxTimestamp int64 // NoTimestamp if none has
	NullKeys     int32
	Largest      int32 // size of the largest record, without its length
}

// Examine verifies the records of b, which Records has returned: they must be well-formed and have
// the offset deltas 0, 1, 2 and so on. A broker must check this before it stores a batch from a
// client (LogValidator).
func (b Batch) Examine(records []byte) (Stats, error) {
	s := Stats{MinTimestamp: math.MaxInt64, MaxTimestamp: NoTimestamp}
	baseTime, n, at := b.BaseTimestamp(), b.NumRecords(), 0
	for i := int32(0); i < n; i++ {
		size, from := varintAt(records, at)
		if from > len(records) || size < 1 || size > int64(len(records)-from) {
			return s, ErrMalformed
		}
		at, s.Largest = from+int(size), max(s.Largest, int32(size))
		if !s.record(records[:at], from+1, baseTime, int64(i)) { // after the attributes, none of which is defined
			return s, ErrMalformed
		}
	}
	if n < 0 || at != len(records) {
		return s, ErrMalformed
	}
	return s, nil
}

// Scan is Examine for an uncompressed batch.
func (b Batch) Scan() (Stats, error) {
	switch {
	case len(b) < HeaderBytes:
		return Stats{}, ErrShort
	case b.Codec() != None:
		return Stats{}, errCompressed
	}
	return b.Examine(b[HeaderBytes:])
}

// record checks one record, which ends at the end of b. It runs for every record that is produced,
// so it uses positions instead of a cursor.
func (s *Stats) record(b []byte, at int, baseTime, index int64) bool {
	timeDelta, at := varintAt(b, at)
	offsetDelta, at := varintAt(b, at)
	if offsetDelta != index {
		return false
	}
	if ts := baseTime + timeDelta; ts != NoTimestamp {
		s.MinTimestamp = min(s.MinTimestamp, ts)
		s.MaxTimestamp = max(s.MaxTimestamp, ts)
	}
	key, at := varintAt(b, at)
	if key == -1 {
		s.NullKeys++
	} else if key < 0 || key > int64(len(b)-at) {
		return false
	} else {
		at += int(key)
	}
	value, at := varintAt(b, at)
	if value != -1 {
		if value < 0 || value > int64(len(b)-at) {
			return false
		}
		at += int(value)
	}
	headers, at := varintAt(b, at)
	if headers == 0 || at > len(b) {
		return at == len(b)
	}
	c := cursor{b: b[at:]}
	return headers > 0 && c.skipHeaders(headers)
}

// varintAt reads a zigzag-encoded number and returns it with the position after it. If the number
// is malformed, this position is after the end of b, and all later calls return the same.
func varintAt(b []byte, at int) (int64, int) {
	if at+1 < len(b) { // most are one or two bytes long
		lo, hi := int64(b[at]), int64(b[at+1])
		if lo < 0x80 {
			return lo>>1 ^ -(lo & 1), at + 1
		}
		if hi < 0x80 {
			lo = lo&0x7f | hi<<7
			return lo>>1 ^ -(lo & 1), at + 2
		}
	}
	return longVarintAt(b, at)
}

func longVarintAt(b []byte, at int) (int64, int) {
	if at < len(b) {
		if u, n := binary.Uvarint(b[at:]); n > 0 {
			return int64(u>>1) ^ -int64(u&1), at + n
		}
	}
	return 0, len(b) + 1
}

// prefix is the part of a record before its key.
type prefix struct {
	timeDelta   int64
	offsetDelta int32
}

// cursor reads from the start of b. After an error bad is set and b is empty.
type cursor struct {
	b   []byte
	bad bool
}

// record splits the next record off, reads its prefix and returns the rest.
func (c *cursor) record(p *prefix) (body cursor, ok bool) {
	n := c.varint()
	if n < 1 || n > int64(len(c.b)) {
		return cursor{}, false
	}
	body.b = c.b[1:n:n] // without the attributes, of which none is defined
	c.b = c.b[n:]
	p.timeDelta = body.varint()
	delta := body.varint()
	p.offsetDelta = int32(delta)
	return body, !body.bad && delta >= 0 && delta <= math.MaxInt32
}

// varint reads a zigzag-encoded number of at most ten bytes.
func (c *cursor) varint() int64 {
	if len(c.b) > 0 && c.b[0] < 0x80 { // most are one byte long
		x := int64(c.b[0])
		c.b = c.b[1:]
		return x>>1 ^ -(x & 1)
	}
	x, n := varintAt(c.b, 0)
	if n > len(c.b) {
		c.fail()
		return 0
	}
	c.b = c.b[n:]
	return x
}

func (c *cursor) fail() { c.bad, c.b = true, nil }

// bytes reads a length and that many bytes. It returns nil if the length is negative.
func (c *cursor) bytes() []byte {
	n := c.varint()
	if n < 0 {
		return nil
	}
	if n > int64(len(c.b)) {
		c.fail()
		return nil
	}
	p := c.b[:n:n]
	c.b = c.b[n:]
	return p
}

// skipHeaders skips n headers. After them c must be empty.
func (c *cursor) skipHeaders(n int64) bool {
	for ; n > 0 && !c.bad; n-- {
		key := c.varint()
		if key < 0 || key > int64(len(c.b)) { // a header key is never null
			return false
		}
		c.b = c.b[key:]
		c.bytes()
	}
	return !c.bad && len(c.b) == 0
}
