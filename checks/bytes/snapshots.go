package bytes

import (
	"hash/crc32"
	"strconv"
	"strings"
)

// SnapshotProducer is a producer in a producer snapshot, with its last batch (ProducerSnapshot.json).
type SnapshotProducer struct {
	ID               int64
	Epoch            int16
	LastSeq          int32
	Base, Last       int64 // offsets of its last batch; Last is -1 without one
	TimestampMs      int64
	CoordinatorEpoch int32
	TxnFirst         int64 // -1 without an open transaction
}

// ProducerSnapshotAt returns the offset in the name of a producer snapshot. ok is false for other files.
func ProducerSnapshotAt(path string) (offset int64, ok bool) {
	stem, ok := strings.CutSuffix(path, ".snapshot")
	if !ok {
		return 0, false
	}
	offset, err := strconv.ParseInt(stem[strings.LastIndexByte(stem, '/')+1:], 10, 64)
	return offset, err == nil
}

// DecodeProducerSnapshot decodes a producer snapshot. ok is false if the file is incomplete or corrupt.
func DecodeProducerSnapshot(data []byte) (list []SnapshotProducer, ok bool) {
	r := &reader{p: data}
	version, sum := r.i16(), uint32(r.i32())
	if r.bad || version != 1 || crc32.Checksum(r.p, castagnoli) != sum {
		return nil, false
	}
	for n := r.i32(); n > 0 && !r.bad; n-- {
		p := SnapshotProducer{ID: r.i64(), Epoch: r.i16(), LastSeq: r.i32(), Last: r.i64()}
		p.Base = p.Last - int64(r.i32())
		p.TimestampMs, p.CoordinatorEpoch, p.TxnFirst = r.i64(), r.i32(), r.i64()
		list = append(list, p)
	}
	return list, !r.bad
}

// MetadataSnapshotID returns the end offset and the epoch in the name of a metadata snapshot. ok is false for other files.
func MetadataSnapshotID(path string) (end int64, epoch int32, ok bool) {
	name, inDir := strings.CutPrefix(path, MetadataDir+"/")
	stem, named := strings.CutSuffix(name, ".checkpoint")
	if !inDir || !named {
		return 0, 0, false
	}
	first, second, _ := strings.Cut(stem, "-")
	end, err := strconv.ParseInt(first, 10, 64)
	n, err2 := strconv.ParseInt(second, 10, 32)
	return end, int32(n), err == nil && err2 == nil
}
