package format

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"trial/internal/kafka/record"
	"trial/internal/must"
)

// Layout of a .snapshot file: version int16, CRC-32C uint32 of the rest of the file, number of
// producers int32, one row for each.
const (
	snapshotVersion = 1
	snapshotCRC     = 2
	snapshotSummed  = 6
	snapshotRows    = 10
	rowBytes        = 8 + 2 + batchBytes + 4 + 8
	batchBytes      = 4 + 8 + 4 + 8
)

// MaxBatches is the number of batches that a broker stores per producer
// (ProducerStateEntry.NUM_BATCHES_TO_RETAIN).
const MaxBatches = 5

// Batch is a stored batch of a producer. As in every record batch, the difference of its
// sequence numbers is that of its offsets, so only one of them is written. A batch that a group
// coordinator wrote for the producer has -1 for both.
type Batch struct {
	FirstSeq, LastSeq     int32
	Base, Last, Timestamp int64 // base and last offset; largest timestamp of the batch, in milliseconds
}

// Producer is the state of one producer in a .snapshot file (ProducerStateManager, schema
// ProducerSnapshot).
type Producer struct {
	ID               int64
	Epoch            int16   // producer epoch
	CoordinatorEpoch int32   // of the last transaction marker; -1 without one
	TxnFirst         int64   // first offset of the open transaction; -1 without one
	Timestamp        int64   // of the last batch or marker, in milliseconds
	Batches          []Batch // oldest first, at most MaxBatches; nil if the producer epoch has none
	Ended            []Ended // transactions whose marker was not committed yet
}

// AppendProducers appends the content of a .snapshot file: Kafka's format, byte for byte,
// followed by Trial's additional data: ended transactions and all batches.
func AppendProducers(dst []byte, ps []Producer) []byte {
	from := len(dst)
	dst = binary.BigEndian.AppendUint16(dst, snapshotVersion)
	dst = binary.BigEndian.AppendUint32(dst, 0) // the CRC is set below
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(ps)))
	for i := range ps {
		p := &ps[i]
		p.check()
		last := Batch{LastSeq: -1, Base: -1, Last: -1}
		if n := len(p.Batches); n > 0 {
			last = p.Batches[n-1]
		}
		last.Timestamp = p.Timestamp
		dst = binary.BigEndian.AppendUint64(dst, uint64(p.ID))
		dst = binary.BigEndian.AppendUint16(dst, uint16(p.Epoch))
		dst = appendBatch(dst, last)
		dst = binary.BigEndian.AppendUint32(dst, uint32(p.CoordinatorEpoch))
		dst = binary.BigEndian.AppendUint64(dst, uint64(p.TxnFirst))
	}
	dst = appendRecentBatches(appendEnded(dst, ps), ps)
	binary.BigEndian.PutUint32(dst[from+snapshotCRC:], record.CRCUpdate(0, dst[from+snapshotSummed:]))
	return dst
}

// ParseProducers reads a .snapshot file of Trial or Kafka. The producers are in the order of
// the file. An incomplete or damaged file returns an error and no producers: the same state can
// be rebuilt from an older snapshot and the log.
func ParseProducers(data []byte) ([]Producer, error) {
	if len(data) < snapshotRows {
		return nil, fmt.Errorf("the file has %d bytes, a snapshot at least %d", len(data), snapshotRows)
	}
	if v := binary.BigEndian.Uint16(data); v != snapshotVersion {
		return nil, fmt.Errorf("version %d, want %d", v, snapshotVersion)
	}
	if want, got := binary.BigEndian.Uint32(data[snapshotCRC:]), record.CRCUpdate(0, data[snapshotSummed:]); got != want {
		return nil, fmt.Errorf("the file has the CRC %08x, but its bytes give %08x", want, got)
	}
	n := int64(binary.BigEndian.Uint32(data[snapshotSummed:]))
	if room := int64(len(data)-snapshotRows) / rowBytes; n > room {
		return nil, fmt.Errorf("%d producers expected, but the file has room for %d", n, room)
	}
	ps := append([]Producer(nil), make([]Producer, n)...) // nil without producers
	at := snapshotRows
	for i := range ps {
		if err := ps[i].parse(data[at : at+rowBytes]); err != nil {
			return nil, fmt.Errorf("byte %d: %w", at, err)
		}
		at += rowBytes
	}
	at, err := parseEnded(data, at, ps)
	if err == nil {
		err = parseRecentBatches(data, at, ps)
	}
	if err != nil {
		return nil, err
	}
	return ps, nil
}

func (p *Producer) parse(row []byte) error {
	b := row[10:]
	p.ID, p.Epoch = i64(row), int16(binary.BigEndian.Uint16(row[8:]))
	p.Timestamp = i64(b[16:])
	p.CoordinatorEpoch, p.TxnFirst = i32(b[batchBytes:]), max(i64(b[batchBytes+4:]), -1)
	if i64(b[4:]) < 0 {
		return nil // no batch, by the same condition as in ProducerStateManager.readSnapshot
	}
	last, err := parseBatch(b)
	p.Batches = []Batch{last}
	return err
}

// check stops the run if the state could not be read again.
func (p *Producer) check() {
	if len(p.Batches) > MaxBatches {
		must.Fail("producer snapshot: producer %d has %d batches", p.ID, len(p.Batches))
	}
	for _, b := range p.Batches {
		delta := b.Last - b.Base
		if b.Base < 0 || delta < 0 || delta > math.MaxInt32 || b.LastSeq < -1 || b.FirstSeq != firstSequence(b.LastSeq, int32(delta)) {
			must.Fail("producer snapshot: offsets %d to %d do not match sequence numbers %d to %d", b.Base, b.Last, b.FirstSeq, b.LastSeq)
		}
	}
}

func appendBatch(dst []byte, b Batch) []byte {
	dst = binary.BigEndian.AppendUint32(dst, uint32(b.LastSeq))
	dst = binary.BigEndian.AppendUint64(dst, uint64(b.Last))
	dst = binary.BigEndian.AppendUint32(dst, uint32(b.Last-b.Base))
	return binary.BigEndian.AppendUint64(dst, uint64(b.Timestamp))
}

func firstSequence(last, delta int32) int32 {
	if last == -1 {
		return -1
	}
	return record.AddSequence(last, -delta)
}

var errNoBatch = errors.New("sequence numbers and offsets do not match")

func parseBatch(data []byte) (Batch, error) {
	seq, last, delta := i32(data), i64(data[4:]), i32(data[12:])
	if seq < -1 || delta < 0 || last < int64(delta) {
		return Batch{}, errNoBatch
	}
	return Batch{FirstSeq: firstSequence(seq, delta), LastSeq: seq, Base: last - int64(delta), Last: last, Timestamp: i64(data[16:])}, nil
}
