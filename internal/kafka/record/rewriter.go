package record

import (
	"encoding/binary"

	"trial/internal/kafka/record/codec"
)

// Rewriter builds the new form of a batch from which a log cleaner removes records. The remaining
// records keep offset, timestamp, key, value and headers. The batch keeps its base offset, last
// offset, leader epoch, producer and codec, so that its sequence numbers remain known
// (MemoryRecords.buildRetainedRecordsInto). After a Reset the Rewriter can be used again, and it
// does not allocate once its buffers have grown.
type Rewriter struct {
	buf        []byte
	from       int // where the batch starts in buf
	n          int32
	base       int64 // timestamp to which those of the records are relative
	maxTime    int64
	compressed []byte
}

// Reset starts the new form of b after dst. horizon is the delete horizon in ms, NoTimestamp for
// none.
func (w *Rewriter) Reset(dst []byte, b Batch, horizon int64) {
	w.from, w.n, w.base, w.maxTime = len(dst), 0, horizon, NoTimestamp
	w.buf = append(dst, b[:HeaderBytes]...)
	attr := b[atAttributes+1] & attrRewritten
	if horizon >= 0 {
		attr |= attrDeleteHorizon
	}
	w.buf[w.from+atAttributes], w.buf[w.from+atAttributes+1] = 0, attr
}

// Add appends a record of the original batch, in the order of offsets.
func (w *Rewriter) Add(r *Record) {
	head := Batch(w.buf[w.from:])
	if w.n == 0 && head[atAttributes+1]&attrDeleteHorizon == 0 {
		w.base = r.Timestamp
	}
	w.n++
	w.maxTime = max(w.maxTime, r.Timestamp)
	time, offset := r.Timestamp-w.base, r.Offset-head.BaseOffset()
	size := 1 + varintSize(time) + varintSize(offset) + bytesSize(r.Key) + bytesSize(r.Value) +
		varintSize(int64(r.numHeaders)) + len(r.headers)
	b := appendVarint(w.buf, int64(size))
	b = append(b, 0) // attributes
	b = appendVarint(b, time)
	b = appendVarint(b, offset)
	b = appendBytes(b, r.Key)
	b = appendBytes(b, r.Value)
	b = appendVarint(b, int64(r.numHeaders))
	w.buf = append(b, r.headers...)
}

// Batch compresses the records with the codec of the original batch, at its default level, and
// completes the header. There must be at least one record. It returns the dst given to Reset with
// the batch after it.
func (w *Rewriter) Batch() []byte {
	if c := Batch(w.buf[w.from:]).Codec(); c != None {
		at := w.from + HeaderBytes
		w.compressed = codec.Compress(w.compressed[:0], w.buf[at:], c, codec.DefaultLevel)
		w.buf = append(w.buf[:at], w.compressed...)
	}
	out := w.buf
	Batch(out[w.from:]).complete(w.n, w.base, w.maxTime)
	w.buf = nil // now it belongs to the caller
	return out
}

// AppendEmpty appends to dst the form of b without any records. It is used when the offsets and
// sequence numbers of the batch must remain known (DefaultRecordBatch.writeEmptyHeader).
func (b Batch) AppendEmpty(dst []byte) []byte {
	from := len(dst)
	dst = append(dst, b[:HeaderBytes]...)
	out := Batch(dst[from:])
	out[atAttributes], out[atAttributes+1] = 0, b[atAttributes+1]&attrRewritten&^attrCodec
	out.complete(0, NoTimestamp, b.MaxTimestamp())
	return dst
}

// complete sets the header fields that depend on the records.
func (b Batch) complete(n int32, baseTime, maxTime int64) {
	binary.BigEndian.PutUint32(b[atLength:], uint32(len(b)-lengthBase))
	binary.BigEndian.PutUint64(b[atBaseTime:], uint64(baseTime))
	binary.BigEndian.PutUint64(b[atMaxTime:], uint64(maxTime))
	binary.BigEndian.PutUint32(b[atNumRecords:], uint32(n))
	b.SetCRC()
}
