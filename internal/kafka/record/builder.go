package record

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"trial/internal/kafka/record/codec"
)

// Builder builds batches. After a Reset it can be used again, and it does not allocate once its
// buffer has grown. Call Reset before the first use, too.
type Builder struct {
	buf        []byte
	from       int // where the batch starts in buf
	n          int32
	base       int64 // timestamp of the first record
	maxTime    int64
	compressed []byte // output of Compress, before it replaces the records
}

// Reset starts a new uncompressed batch after dst: base offset 0, no leader epoch, no producer. dst
// may be nil, or the previous batch with length 0, whose memory is then reused.
func (w *Builder) Reset(dst []byte) {
	w.from, w.n, w.base, w.maxTime = len(dst), 0, 0, NoTimestamp
	var head [HeaderBytes]byte
	h := Batch(head[:])
	h.SetLeaderEpoch(-1)
	h[atMagic] = 2
	w.buf = append(dst, h...)
	w.SetProducer(-1, -1, -1)
}

// SetProducer makes the batch idempotent.
func (w *Builder) SetProducer(id int64, epoch int16, baseSequence int32) {
	h := w.buf[w.from:]
	binary.BigEndian.PutUint64(h[atProducer:], uint64(id))
	binary.BigEndian.PutUint16(h[atProdEpoch:], uint16(epoch))
	binary.BigEndian.PutUint32(h[atBaseSeq:], uint32(baseSequence))
}

// SetTransactional makes the batch part of a transaction.
func (w *Builder) SetTransactional() { w.buf[w.from+atAttributes+1] |= attrTransactional }

// SetControl marks the batch as one with control records.
func (w *Builder) SetControl() { w.buf[w.from+atAttributes+1] |= attrControl }

// SetBase sets base offset and leader epoch, for logs that assign them before the append.
func (w *Builder) SetBase(offset int64, leaderEpoch int32) {
	h := Batch(w.buf[w.from:])
	h.SetBaseOffset(offset)
	h.SetLeaderEpoch(leaderEpoch)
}

// Add appends a record. A nil key or value is null.
func (w *Builder) Add(timestamp int64, key, value []byte, headers ...Header) {
	if w.n == 0 {
		w.base = timestamp
	}
	w.maxTime = max(w.maxTime, timestamp)
	size := w.recordSize(timestamp, key, value, headers)
	if need := size + binary.MaxVarintLen32; need > cap(w.buf)-len(w.buf) {
		w.buf = slices.Grow(w.buf, max(need, len(w.buf))) // append grows large slices by only a quarter
	}
	b := appendVarint(w.buf, int64(size))
	b = append(b, 0) // attributes
	b = appendVarint(b, timestamp-w.base)
	b = appendVarint(b, int64(w.n))
	b = appendBytes(b, key)
	b = appendBytes(b, value)
	b = appendVarint(b, int64(len(headers)))
	for _, h := range headers {
		b = appendVarint(b, int64(len(h.Key)))
		b = append(b, h.Key...)
		b = appendBytes(b, h.Value)
	}
	w.buf = b
	w.n++
}

// AddSize returns how many bytes Add would append.
func (w *Builder) AddSize(timestamp int64, key, value []byte, headers ...Header) int {
	n := w.recordSize(timestamp, key, value, headers)
	return n + varintSize(int64(n))
}

// AddControl appends a control record. kind is one of the Control constants.
func (w *Builder) AddControl(timestamp int64, kind int16, value []byte) {
	key := [4]byte{0, 0, byte(kind >> 8), byte(kind)} // version, type
	w.Add(timestamp, key[:], value)
}

// Count returns the number of records so far.
func (w *Builder) Count() int { return int(w.n) }

// Len returns the size of the batch so far in bytes.
func (w *Builder) Len() int { return len(w.buf) - w.from }

// Compress compresses the records. Call it once, before Batch. After it no records can be added,
// but the header can still be changed. As Java's producer, it uses the compressed form even if that
// is larger (MemoryRecordsBuilder).
func (w *Builder) Compress(c Codec, level int) {
	if c == None {
		return
	}
	at := w.from + HeaderBytes
	w.compressed = codec.Compress(w.compressed[:0], w.buf[at:], c, level)
	w.buf = append(w.buf[:at], w.compressed...)
	w.buf[w.from+atAttributes+1] |= byte(c)
}

// Batch completes the header and returns the batch, valid until the next Reset.
func (w *Builder) Batch() Batch {
	b := Batch(w.buf[w.from:])
	binary.BigEndian.PutUint32(b[atLastDelta:], uint32(max(w.n-1, 0)))
	b.complete(w.n, w.base, w.maxTime)
	return b
}

// Bytes returns the bytes that Reset got and the batch after them. Call Batch first.
func (w *Builder) Bytes() []byte { return w.buf }

func (w *Builder) recordSize(timestamp int64, key, value []byte, headers []Header) int {
	base := w.base
	if w.n == 0 {
		base = timestamp
	}
	return 1 + varintSize(timestamp-base) + varintSize(int64(w.n)) + contentSize(key, value, headers)
}

func contentSize(key, value []byte, headers []Header) int {
	n := bytesSize(key) + bytesSize(value) + varintSize(int64(len(headers)))
	for _, h := range headers {
		n += varintSize(int64(len(h.Key))) + len(h.Key) + bytesSize(h.Value)
	}
	return n
}

// recordOverhead is DefaultRecord.MAX_RECORD_OVERHEAD: the maximum size of a record's size,
// attributes, timestamp and offset.
const recordOverhead = 21

// SizeBound returns the maximum size of an uncompressed batch with only this record, as Java's
// producer computes it (DefaultRecordBatch.estimateBatchSizeUpperBound).
func SizeBound(key, value []byte, headers ...Header) int {
	return HeaderBytes + recordOverhead + contentSize(key, value, headers)
}

func appendVarint(dst []byte, x int64) []byte {
	return binary.AppendUvarint(dst, uint64(x<<1)^uint64(x>>63))
}

func varintSize(x int64) int {
	return (bits.Len64(uint64(x<<1)^uint64(x>>63)|1) + 6) / 7
}

func appendBytes(dst, p []byte) []byte {
	if p == nil {
		return append(dst, 1) // -1
	}
	return append(appendVarint(dst, int64(len(p))), p...)
}

func bytesSize(p []byte) int {
	if p == nil {
		return 1
	}
	return varintSize(int64(len(p))) + len(p)
}
