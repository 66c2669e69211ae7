// Package bytes (internal) decodes Kafka's record batches, logs and metadata records from raw bytes for
// the checkers.
//
// It deliberately shares no code with the engine: otherwise a bug in the engine's codec would be in
// both and stay undetected.
//
// # Invariants
//
//   - no input causes a panic: decoding stops with an error at the first invalid byte, and
//     decompression at maxRecords bytes
//   - nothing is decoded that is not covered by a valid checksum
//
// Compressed records are decoded with the stream readers of the compression libraries. The engine uses
// their block functions, with its own framing and its own snappy.
//
// Not here: encoding (tests build bytes themselves), index files.
package bytes

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
)

// headerBytes is the size of a v2 batch without its records.
const headerBytes = 61

// overhead is the size of base offset and length, which the length field does not include.
const overhead = 12

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Batch is the header of one record batch, magic 2, and its raw records.
type Batch struct {
	Base, Last     int64
	LeaderEpoch    int32
	CRC            uint32
	Attributes     int16
	BaseTimestamp  int64
	MaxTimestamp   int64
	ProducerID     int64
	ProducerEpoch  int16
	BaseSequence   int32
	NumRecords     int32
	Pos, Len       int // position and size in the decoded bytes
	RecordsEncoded []byte
}

// Control reports whether the batch contains control records.
func (b *Batch) Control() bool { return b.Attributes&0x20 != 0 }

// Transactional reports whether the batch belongs to a transaction.
func (b *Batch) Transactional() bool { return b.Attributes&0x10 != 0 }

// Compressed reports whether the records are compressed.
func (b *Batch) Compressed() bool { return b.Attributes&0x07 != 0 }

// Same reports whether two batches have the same offsets, leader epoch and checksum.
func (b *Batch) Same(o *Batch) bool {
	return b.Base == o.Base && b.Last == o.Last && b.LeaderEpoch == o.LeaderEpoch && b.CRC == o.CRC
}

var (
	errShort = errors.New("batch is truncated")
	errMagic = errors.New("batch does not have magic 2")
	errCRC   = errors.New("batch CRC is wrong")
	errShape = errors.New("batch header is invalid")
)

// Decode decodes the batch at the start of p.
func Decode(p []byte) (b Batch, err error) {
	if len(p) < headerBytes {
		return b, errShort
	}
	length := int64(int32(binary.BigEndian.Uint32(p[8:])))
	if length < headerBytes-overhead {
		return b, errShape
	}
	if p[16] != 2 {
		return b, errMagic
	}
	if length > int64(len(p)-overhead) {
		return b, errShort
	}
	end := overhead + int(length)
	b = Batch{
		Base:          int64(binary.BigEndian.Uint64(p)),
		LeaderEpoch:   int32(binary.BigEndian.Uint32(p[12:])),
		CRC:           binary.BigEndian.Uint32(p[17:]),
		Attributes:    int16(binary.BigEndian.Uint16(p[21:])),
		BaseTimestamp: int64(binary.BigEndian.Uint64(p[27:])),
		MaxTimestamp:  int64(binary.BigEndian.Uint64(p[35:])),
		ProducerID:    int64(binary.BigEndian.Uint64(p[43:])),
		ProducerEpoch: int16(binary.BigEndian.Uint16(p[51:])),
		BaseSequence:  int32(binary.BigEndian.Uint32(p[53:])),
		NumRecords:    int32(binary.BigEndian.Uint32(p[57:])),
		Len:           end, RecordsEncoded: p[headerBytes:end],
	}
	if crc32.Checksum(p[21:end], castagnoli) != b.CRC {
		return b, errCRC
	}
	delta := int32(binary.BigEndian.Uint32(p[23:]))
	if delta < 0 || b.Base < 0 || b.NumRecords < 0 || b.Base > 1<<62 {
		return b, errShape
	}
	b.Last = b.Base + int64(delta)
	return b, nil
}

// Log is the longest valid prefix of a partition log.
type Log struct {
	Batches []Batch
	// Tail is the reason why decoding stopped before the last byte. It is nil if only zeros
	// (preallocated space) followed.
	Tail error
	// TailAt is the position at which it stopped: file and byte.
	TailAt string
}

// End is the offset after the last batch; start if there is none.
func (l *Log) End(start int64) int64 {
	if n := len(l.Batches); n > 0 {
		return l.Batches[n-1].Last + 1
	}
	return start
}

// Segment is one segment file. Its name contains its base offset.
type Segment struct {
	Base int64
	Path string
	Data []byte
}

// DecodeLog decodes segments, sorted by base offset. It stops at the first byte that is not part of a
// valid batch with a higher offset than the previous one.
func DecodeLog(segments []Segment) Log {
	l := Log{Batches: make([]Batch, 0, countBatches(segments))}
	l.TailAt, l.Tail = walk(segments, func(b *Batch) { l.Batches = append(l.Batches, *b) })
	return l
}

// EachBatch calls f for the batches that DecodeLog returns, without memory for all of them. A batch is valid
// during the call.
func EachBatch(segments []Segment, f func(*Batch)) { _, _ = walk(segments, f) }

// walk calls f for each valid batch, and returns Log.TailAt and Log.Tail.
func walk(segments []Segment, f func(*Batch)) (at string, err error) {
	var b Batch
	next := int64(-1)
	for _, s := range segments {
		for pos := 0; pos < len(s.Data); pos += b.Len {
			if b, err = Decode(s.Data[pos:]); err != nil && zeros(s.Data[pos:]) {
				break
			}
			if err == nil && b.Base < next {
				err = fmt.Errorf("batch at offset %d follows offset %d", b.Base, next-1)
			}
			if err != nil {
				return fmt.Sprintf("%s byte %d", s.Path, pos), err
			}
			b.Pos, next = pos, b.Last+1
			f(&b)
		}
	}
	return "", nil
}

// countBatches returns the number of batches in the segments. It reads only the length field of each batch.
func countBatches(segments []Segment) int {
	n := 0
	for _, s := range segments {
		for pos := 0; len(s.Data)-pos >= headerBytes; n++ {
			size := int64(int32(binary.BigEndian.Uint32(s.Data[pos+8:])))
			if size < headerBytes-overhead || size > int64(len(s.Data)-pos-overhead) {
				break
			}
			pos += overhead + int(size)
		}
	}
	return n
}

// ReadableEnd returns the offset up to which a log can be read without a gap: up to the first corrupt
// batch, or to the first segment that does not start where the previous one ends.
func ReadableEnd(segments []Segment) int64 {
	next := int64(-1)
	for _, s := range segments {
		if next >= 0 && s.Base != next {
			break
		}
		log := DecodeLog([]Segment{s})
		if next = log.End(s.Base); log.Tail != nil {
			break
		}
	}
	return max(next, 0)
}

func zeros(p []byte) bool {
	return !slices.ContainsFunc(p, func(c byte) bool { return c != 0 })
}
