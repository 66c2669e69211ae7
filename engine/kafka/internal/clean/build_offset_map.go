package clean

import (
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// Fill builds the offset map of a cleaning round: for each key in the dirty range, the offset
// of its last record (Cleaner.buildOffsetMap). Call Start first. Then, for each segment of the
// range, call Aborted, call Feed until it has read the whole segment or the map is full, and
// call EndSegment. Start also prepares a used Fill for the next round.
type Fill struct {
	reader
	keys  *OffsetMap
	start int64
	txns  txns
}

// Start empties the map and begins with the dirty range [start, end).
func (f *Fill) Start(keys *OffsetMap, start, end int64) {
	keys.Reset(end - start)
	f.keys, f.start = keys, start
	f.txns.reset()
	f.trim()
}

// Aborted adds aborted transactions. Call it before the batches of a segment are fed, with all
// transactions that begin below the end of the segment and whose marker is not before the first
// batch fed. Other transactions and repeated ones have no effect.
func (f *Fill) Aborted(list []format.Aborted) { f.txns.add(list) }

// Feed reads complete batches at the start of src, about stepBytes per call. The first batch
// may be before the dirty range, because an offset index points there. An error means that the
// log cannot be cleaned (Kafka marks the partition uncleanable).
func (f *Fill) Feed(src []byte) (s Step, err error) { return f.feed(src, f.batch) }

// EndSegment is called after all batches of a segment were fed. next is the base offset of the
// next segment, or the end of the dirty range: the last offsets before it may be missing.
func (f *Fill) EndSegment(next int64) { f.keys.end = next }

func (f *Fill) batch(b record.Batch, records []byte) (full bool, err error) {
	if b.Control() {
		_, err = f.txns.marker(b, records)
	} else if !f.txns.data(b) {
		full, err = f.addKeys(b, records)
	}
	if err == nil && !full && b.LastOffset() >= f.start {
		f.keys.end = b.NextOffset()
	}
	return full, err
}

// addKeys adds the keys of a batch to the map. It skips records without a key.
func (f *Fill) addKeys(b record.Batch, records []byte) (full bool, err error) {
	it := b.Walk(records)
	var r record.Record
	for {
		ok, err := it.Next(&r)
		if err != nil || !ok {
			return false, err
		}
		if r.Key == nil || r.Offset < f.start {
			continue
		}
		if f.keys.full() {
			return true, nil
		}
		f.keys.put(r.Key, r.Offset)
	}
}
