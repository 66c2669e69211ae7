package world

import (
	"encoding/binary"
	"hash/crc32"

	"trial/clock"
	"trial/engine"
)

// Flip corrupts the next frame with records that one node sends to another before the given time.
// It only changes bytes that the checksum of a batch covers, so the receiver must detect the
// corruption. Frames to clients are not changed, because Kafka guarantees nothing about how a
// client handles a corrupted response.
func (t Target) Flip(from, to string, until clock.Instant) {
	a, b := t.NodeID(from), t.NodeID(to)
	if b >= FirstClientID {
		return
	}
	done := false
	release := t.World.AlterFrames(func(x, y engine.NodeID, frame []byte) {
		if !done && x == a && y == b && t.Now() < until {
			done = CorruptRecords(frame, t.flipChoices)
		}
	})
	t.FaultLog.Note(a, b, "slow")
	t.At(until, func() {
		release()
		t.FaultLog.Note(a, b, "recovered")
	})
}

// Positions of fields in a record batch of format v2 (KIP-98).
const (
	batchLengthAt = 8
	batchMagicAt  = 16
	batchCRCAt    = 17
	batchCovered  = 21 // the checksum covers the bytes from here to the end
	batchRecords  = 61
	batchLenPart  = 12 // bytes before the part that the length field counts
	batchMagic    = 2
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// CorruptRecords changes one byte in the records of one batch of the frame. It returns false if the
// frame has no batch.
func CorruptRecords(frame []byte, draw *engine.Stream) bool {
	var batches [][]byte
	for i := 0; i+batchRecords < len(frame); i++ {
		if b, ok := batchIn(frame[i:]); ok {
			batches = append(batches, b)
			i += len(b) - 1
		}
	}
	if len(batches) == 0 {
		return false
	}
	b := batches[draw.Pick(len(batches))][batchRecords:]
	b[draw.Pick(len(b))] ^= byte(draw.Between(1, 255))
	return true
}

// batchIn returns the complete batch with records at the start of b.
func batchIn(b []byte) ([]byte, bool) {
	if b[batchMagicAt] != batchMagic {
		return nil, false
	}
	n := int64(binary.BigEndian.Uint32(b[batchLengthAt:])) + batchLenPart
	if n <= batchRecords || n > int64(len(b)) {
		return nil, false
	}
	b = b[:n]
	return b, crc32.Checksum(b[batchCovered:], castagnoli) == binary.BigEndian.Uint32(b[batchCRCAt:])
}
