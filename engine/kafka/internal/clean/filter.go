package clean

import (
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// Filter produces the batches of the cleaned log (Cleaner.cleanInto, MemoryRecords.filterTo).
// Call Start with the map that Fill has built. For each group of segments call Group. Then, for
// each segment of the group, call Aborted, and call Feed until it has read the whole segment.
// Call Kept at the end of the group. Start also prepares a used Filter for the next round.
//
// Batches keep their codec. A compressed batch that lost records is compressed again and can
// differ from Kafka's bytes. All other batches are equal to Kafka's.
type Filter struct {
	reader
	keys            *OffsetMap
	now             int64
	deleteRetention int64
	end             int64
	nextBase        int64
	epochs          []int64
	producers       map[int64]LastRecord
	txns            txns
	retained        []uint64 // one bit for each record of the current batch
	rewriter        record.Rewriter
}

// Round contains the parameters of a cleaning round.
type Round struct {
	Keys              *OffsetMap
	NowMs             int64 // start of the round, in ms since 1970
	DeleteRetentionMs int64 // delete.retention.ms
	End               int64 // Dirty.End, even if the map ends before it
	// Epochs are the offsets at which leader epochs begin, ascending.
	Epochs []int64
}

// Start begins a round at the first segment of the log.
func (f *Filter) Start(r Round) {
	f.keys, f.now, f.deleteRetention, f.end = r.Keys, r.NowMs, r.DeleteRetentionMs, r.End
	f.producers, f.epochs = nil, r.Epochs
	f.txns.reset()
	f.trim()
}

// Group begins a new segment. producers contains the active producers of the log by id; the map
// is read until the next call of Group. next is the base offset of the segment after the new
// one. The last batch before next always stays. Otherwise a restart could not tell a cleaned
// segment from one that has lost its end. With next = -1 this batch may be removed, as in
// Kafka.
func (f *Filter) Group(producers map[int64]LastRecord, next int64) {
	f.producers, f.nextBase = producers, next
	f.txns.group()
	f.trim()
}

// Aborted adds aborted transactions. Call it before the batches of a segment are fed, with all
// transactions that begin below the end of the segment and whose marker is not before the
// segment. Other transactions and repeated ones have no effect.
func (f *Filter) Aborted(list []format.Aborted) { f.txns.add(list) }

// Kept returns the transaction index of the new segment that Group began.
func (f *Filter) Kept() []format.Aborted { return f.txns.kept }

// Feed reads complete batches at the start of src, about stepBytes per call, and appends the
// batches that stay to dst. An error means that the log cannot be cleaned (Kafka marks the
// partition uncleanable).
func (f *Filter) Feed(dst, src []byte) (out []byte, s Step, err error) {
	s, err = f.feed(src, func(b record.Batch, records []byte) (full bool, err error) {
		before := len(dst)
		if dst, err = f.batch(dst, b, records); err != nil {
			dst = dst[:before]
			return false, err
		}
		return false, nil
	})
	return dst, s, err
}

// batch appends the part of b that stays.
func (f *Filter) batch(dst []byte, b record.Batch, records []byte) ([]byte, error) {
	v, err := f.checkBatchRetention(b, records)
	if err != nil || v.retention == deleteBatch {
		return dst, err
	}
	n, tombstones, err := f.markRetained(b, records, v)
	if err != nil {
		return dst, err
	}
	if n == 0 {
		if v.retention == retainEmpty {
			dst = b.AppendEmpty(dst)
		}
		return dst, nil
	}
	horizon, changed := f.horizon(b, v, tombstones)
	if n == b.NumRecords() && !changed {
		return append(dst, b...), nil
	}
	return f.rewrite(dst, b, records, horizon)
}

// markRetained marks the records of b that stay and counts them.
func (f *Filter) markRetained(b record.Batch, records []byte, v decision) (n int32, tombstones bool, err error) {
	words := int(b.NumRecords()+63) / 64
	if cap(f.retained) < words {
		f.retained = make([]uint64, words)
	}
	f.retained = f.retained[:words]
	clear(f.retained)
	if v.discardRecords {
		return 0, false, nil
	}
	it := b.Walk(records)
	var r record.Record
	for i := 0; ; i++ {
		ok, err := it.Next(&r)
		if err != nil || !ok {
			return n, tombstones, err
		}
		if f.shouldRetainRecord(b, &r) {
			f.retained[i/64] |= 1 << (i % 64)
			n++
			tombstones = tombstones || r.Value == nil
		}
	}
}

// rewrite appends b with only the records that markRetained has marked.
func (f *Filter) rewrite(dst []byte, b record.Batch, records []byte, horizon int64) ([]byte, error) {
	f.rewriter.Reset(dst, b, horizon)
	it := b.Walk(records)
	var r record.Record
	for i := 0; ; i++ {
		ok, err := it.Next(&r)
		if err != nil {
			return dst, err
		}
		if !ok {
			return f.rewriter.Batch(), nil
		}
		if f.retained[i/64]&(1<<(i%64)) != 0 {
			f.rewriter.Add(&r)
		}
	}
}
