package plog

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// A snapshot contains the producer state of all batches below an offset. The offset is the name
// of the file. There is one at the end of each finalized segment, and one at the end of a log
// that was closed. With snapshots the state can be restored after a truncation or a restart
// without reading the log from its start. They also have the producers whose records were
// removed (ProducerStateManager).

// addSnapshot adds a snapshot to the list and reports whether it was there already.
func (l *Log) addSnapshot(offset int64) bool {
	i, found := slices.BinarySearch(l.snapshots, offset)
	if !found {
		l.snapshots = slices.Insert(l.snapshots, i, offset)
	}
	return found
}

// snapshotsTo returns the number of snapshots at or below an offset.
func (l *Log) snapshotsTo(offset int64) int {
	i, found := slices.BinarySearch(l.snapshots, offset)
	if found {
		i++
	}
	return i
}

// encodeProducers returns a snapshot of everything submitted, or nil while the producer state
// is not known.
func (l *Log) encodeProducers() []byte {
	if l.producers.stale {
		return nil
	}
	return l.producers.encode()
}

func (ps *producers) encode() []byte {
	list := make([]format.Producer, 0, len(ps.byID))
	for _, id := range ps.ids() {
		f := ps.byID[id].snapshot()
		f.Ended = ps.txns.endedOf(id)
		list = append(list, f)
	}
	return format.AppendProducers(nil, list)
}

func (p *producer) snapshot() format.Producer {
	f := format.Producer{ID: p.id, Epoch: p.epoch, CoordinatorEpoch: p.coordinatorEpoch, TxnFirst: p.txnFirst, Timestamp: p.lastMs}
	f.Batches = slices.Grow(f.Batches, int(p.n))
	for _, b := range p.batches[:p.n] {
		f.Batches = append(f.Batches, format.Batch(b))
	}
	return f
}

// rebuildProducers computes the producer state if it is stale: from the newest readable
// snapshot, the batches after it and the batches that were submitted in the meantime. If another
// truncation comes in between, that truncation calls rebuildProducers again. The result includes
// the snapshots that segments still need.
func (l *Log) rebuildProducers(done func(err error)) {
	gen, upto := l.gen, l.producers.upto
	from := min(upto, l.producers.indexed)
	for _, s := range l.segmentsWithoutSnapshot(-1) {
		if _, there := slices.BinarySearch(l.snapshots, s.end); !there {
			from = min(from, s.end)
		}
	}
	l.loadSnapshot(l.snapshots[:l.snapshotsTo(from)], func(from int64, list []format.Producer, err error) {
		if err != nil || gen != l.gen {
			done(err)
			return
		}
		ps := producers{stale: true}
		ps.restoreAll(from, list)
		bare := l.segmentsWithoutSnapshot(from)
		l.forEachBatch(max(from, l.segs[0].base), upto, func(e *entry) bool {
			bare = ps.storeSnapshots(bare, e.base)
			if a, ok := ps.apply(e); ok && a.Last >= l.producers.indexed {
				l.indexTxn(a)
			}
			return true
		}, func(err error) {
			if gen != l.gen {
				done(nil)
				return
			}
			if err == nil {
				ps.storeSnapshots(bare, upto)
				l.applySubmittedSince(&ps, l.segmentsWithoutSnapshot(upto))
				l.producers = ps
			}
			done(err)
		})
	})
}

// applySubmittedSince applies the batches that were submitted while the producer state was
// rebuilt. bare are the segments that were rolled in the meantime.
func (l *Log) applySubmittedSince(ps *producers, bare []segmentEnd) {
	for i := range l.producers.submittedSince {
		e := &l.producers.submittedSince[i]
		bare = ps.storeSnapshots(bare, e.base)
		if a, ok := ps.apply(e); ok {
			l.indexTxn(a)
		}
	}
	ps.storeSnapshots(bare, l.next)
	ps.stale = false
}

// segmentEnd is a segment with its end offset.
type segmentEnd struct {
	seg *segment
	end int64
}

// segmentsWithoutSnapshot returns the segments that end above an offset and still need a
// producer snapshot. They were rolled before a restart or during a truncation.
func (l *Log) segmentsWithoutSnapshot(from int64) []segmentEnd {
	var list []segmentEnd
	for i, s := range l.segs[:max(len(l.segs)-1, 0)] {
		if end := l.segs[i+1].base; !s.finalized && s.snapshot == nil && end > from {
			list = append(list, segmentEnd{s, end})
		}
	}
	return list
}

// storeSnapshots stores the present state as the snapshot of all segments that end at or below an
// offset. It returns the other segments.
func (ps *producers) storeSnapshots(list []segmentEnd, offset int64) []segmentEnd {
	for len(list) > 0 && list[0].end <= offset {
		list[0].seg.snapshot = ps.encode()
		list = list[1:]
	}
	return list
}

// loadSnapshot reads the newest valid snapshot of the list. A read error ends it, as in Kafka
// (ProducerStateManager.readSnapshot): the file may be intact, and after retention only this file has the
// state of its producers.
func (l *Log) loadSnapshot(offsets []int64, done func(from int64, list []format.Producer, err error)) {
	if len(offsets) == 0 {
		done(0, nil, nil)
		return
	}
	n := len(offsets) - 1
	l.readFile(format.SegmentName(offsets[n], format.Snapshot), func(data []byte, err error) {
		if closed := l.readable(); closed != nil || errors.Is(err, engine.ErrIO) {
			done(0, nil, cmp.Or(closed, err))
			return
		}
		list, bad := format.ParseProducers(data)
		if bad == nil {
			bad = checkProducerOffsets(offsets[n], list)
		}
		if err != nil || bad != nil {
			l.h.Probe("plog.snapshot.damaged")
			l.cleanEnd.seg = nil
			l.warnOfDamage("log %s: %s is damaged, and the producer state is rebuilt from the records: %v", l.dir, format.SegmentName(offsets[n], format.Snapshot), cmp.Or(err, bad))
			l.loadSnapshot(offsets[:n], done)
			return
		}
		done(offsets[n], list, nil)
	})
}

// checkProducerOffsets returns an error if a snapshot cannot belong to the log below an offset,
// for example because it was copied from another partition.
func checkProducerOffsets(end int64, list []format.Producer) error {
	for i := range list {
		p := &list[i]
		if n := len(p.Batches); p.TxnFirst >= end || n > 0 && p.Batches[n-1].Last >= end {
			return fmt.Errorf("producer %d has records at or above offset %d", p.ID, end)
		}
	}
	return nil
}

// restoreAll takes over the state from the snapshot at an offset.
func (ps *producers) restoreAll(at int64, list []format.Producer) {
	for i := range list {
		ps.restore(&list[i])
		if list[i].CoordinatorEpoch >= 0 {
			ps.txns.lastCommittedMarker = at - 1
		}
	}
	slices.SortStableFunc(ps.txns.ended, func(a, b txn) int { return cmp.Compare(a.last, b.last) })
}

// restore takes over the state of one producer.
func (ps *producers) restore(f *format.Producer) {
	p := &producer{id: f.ID, epoch: f.Epoch, lastMs: f.Timestamp, txnFirst: f.TxnFirst, coordinatorEpoch: f.CoordinatorEpoch}
	if p.txnFirst >= 0 {
		ps.txns.begin(txn{producer: p.id, first: p.txnFirst, last: -1})
	}
	for _, e := range f.Ended {
		ps.txns.ended = append(ps.txns.ended, txn{producer: p.id, first: e.First, last: e.Last})
	}
	for _, b := range f.Batches[max(len(f.Batches)-numBatchesToRetain, 0):] {
		p.batches[p.n] = ProducerBatch(b)
		p.n++
	}
	ps.put(p)
}

// dropSnapshots removes the snapshots above an offset from the list and returns the steps that
// remove their files.
func (l *Log) dropSnapshots(above int64) []step {
	i := l.snapshotsTo(above)
	var steps []step
	for _, at := range l.snapshots[i:] {
		steps = append(steps, onPath(engine.OpRemove, l.path(format.SegmentName(at, format.Snapshot))).allowing(engine.ErrNotExist))
	}
	l.snapshots = l.snapshots[:i]
	return steps
}

// ExpireProducers removes producers that have appended nothing for afterMs
// (producer.id.expiration.ms) and have no open transaction, and returns their ids. It also
// removes old verifications without an append.
func (l *Log) ExpireProducers(afterMs int64) (gone []int64) {
	now := l.h.WallMs()
	maps.DeleteFunc(l.verifying, func(_ int64, v *verification) bool { return now-v.createdMs >= afterMs })
	if l.producers.stale { // the state is being rebuilt: the next call checks it
		return nil
	}
	for _, id := range l.producers.ids() {
		if p := l.producers.byID[id]; p.txnFirst < 0 && p.lastMs != record.NoTimestamp && now-p.lastMs >= afterMs {
			delete(l.producers.byID, id)
			gone = append(gone, id)
		}
	}
	return gone
}
