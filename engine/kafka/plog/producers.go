package plog

import (
	"maps"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/internal/kafka/record"
)

// numBatchesToRetain is the number of batches that are stored for a producer: as many as may be
// in flight with idempotence (ProducerStateEntry.NUM_BATCHES_TO_RETAIN).
const numBatchesToRetain = 5

// ProducerBatch is one stored batch of a producer.
type ProducerBatch struct {
	FirstSeq, LastSeq int32
	Base, Last        int64
	Timestamp         int64
}

// Producer is the state of one producer id: its epoch and its last batches, oldest first, five
// at most. Batches that a group coordinator wrote for the producer have no sequence numbers:
// they are -1.
type Producer struct {
	ID               int64
	Epoch            int16
	CoordinatorEpoch int32 // of its last transaction marker, -1 without one
	TxnFirst         int64 // offset at which its open transaction begins, -1 without one
	TimestampMs      int64 // of its last batch or marker
	Batches          []ProducerBatch
}

// producers is the producer state of a log after applying all its batches
// (ProducerStateManager).
type producers struct {
	byID map[int64]*producer
	txns txns

	// stale is set when a truncation to upto has removed batches, until rebuildProducers has
	// ended. submittedSince contains the batches that were submitted since. The transaction
	// indexes are complete for markers below indexed.
	stale          bool
	unreadable     bool // the rebuild has found damage, and only another truncation repeats it
	upto           int64
	submittedSince []entry
	indexed        int64
}

type producer struct {
	id               int64
	lastMs           int64 // timestamp of its last batch or marker
	txnFirst         int64 // offset at which its open transaction begins, -1 without one
	coordinatorEpoch int32 // coordinator epoch of its last marker, -1 without one
	epoch            int16
	n                int
	batches          [numBatchesToRetain]ProducerBatch
}

func (ps *producers) put(p *producer) {
	if ps.byID == nil {
		ps.byID = map[int64]*producer{}
	}
	ps.byID[p.id] = p
}

// ids are all producer ids, ascending.
func (ps *producers) ids() []int64 {
	ids := slices.AppendSeq(make([]int64, 0, len(ps.byID)), maps.Keys(ps.byID)) // unordered: sorted below
	slices.Sort(ids)
	return ids
}

// noProducerEpoch means that a producer has no epoch yet. Any sequence number may follow it.
const noProducerEpoch = -1

// check compares a client's batch with the producer state (ProducerAppendInfo). It returns the
// original if the batch is a duplicate, or the code that rejects it.
func (ps *producers) check(b record.Batch) (original *ProducerBatch, code int16) {
	p := ps.byID[b.ProducerID()]
	if p == nil {
		return nil, 0 // unknown, perhaps expired: any sequence number may be the first
	}
	epoch, seq := b.ProducerEpoch(), b.BaseSequence()
	switch {
	case epoch < p.epoch:
		return nil, kerr.InvalidProducerEpoch.Code
	case epoch > p.epoch:
		if seq != 0 && p.epoch != noProducerEpoch {
			return nil, kerr.OutOfOrderSequenceNumber.Code
		}
		return nil, 0
	}
	last := b.LastSequence()
	for i := range p.n {
		if p.batches[i].FirstSeq == seq && p.batches[i].LastSeq == last {
			return &p.batches[i], 0
		}
	}
	if seq != p.nextSeq() {
		return nil, kerr.OutOfOrderSequenceNumber.Code
	}
	return nil, 0
}

// nextSeq is the sequence number that continues the producer's last batch.
func (p *producer) nextSeq() int32 {
	if p.n == 0 {
		return 0 // the first batch of an epoch
	}
	if last := p.batches[p.n-1].LastSeq; last != math.MaxInt32 {
		return last + 1
	}
	return 0
}

// apply applies one batch to the state. It returns the transaction that the batch aborts, if
// that transaction has records.
func (ps *producers) apply(e *entry) (a Aborted, aborts bool) {
	if e.producerID < 0 {
		return a, false
	}
	p := ps.byID[e.producerID]
	if p == nil {
		p = &producer{id: e.producerID, epoch: e.producerEpoch, txnFirst: -1, coordinatorEpoch: -1}
		ps.put(p)
	}
	p.lastMs = e.maxTs
	if p.epoch != e.producerEpoch {
		p.epoch, p.n = e.producerEpoch, 0
	}
	if e.control() {
		return ps.applyMarker(p, e)
	}
	if e.transactional() && p.txnFirst < 0 {
		p.txnFirst = e.base
		ps.txns.begin(txn{producer: p.id, first: e.base, last: -1})
	}
	if p.n == numBatchesToRetain {
		copy(p.batches[:], p.batches[1:])
		p.n--
	}
	last := int32(-1)
	if e.seq >= 0 {
		last = record.AddSequence(e.seq, e.delta)
	}
	p.batches[p.n] = ProducerBatch{FirstSeq: e.seq, LastSeq: last, Base: e.base, Last: e.last(), Timestamp: e.maxTs}
	p.n++
	return a, false
}

// applyMarker ends the open transaction of a producer. Compaction may have emptied a marker.
// Such a marker only carries the producer epoch: nothing of its transaction is left.
func (ps *producers) applyMarker(p *producer, e *entry) (a Aborted, aborts bool) {
	if e.marker == noMarker {
		return a, false
	}
	p.coordinatorEpoch = e.coordinatorEpoch
	if p.txnFirst < 0 {
		return a, false
	}
	a = Aborted{Producer: p.id, First: p.txnFirst, Last: e.base, LastStable: ps.txns.end(p.txnFirst, e.base)}
	p.txnFirst = -1
	return a, e.marker == abortMarker
}

// applyToProducers applies a submitted batch to the state, or stores it for rebuild.
func (l *Log) applyToProducers(e *entry) {
	if l.producers.stale {
		if e.producerID >= 0 {
			l.producers.submittedSince = append(l.producers.submittedSince, *e)
		}
		return
	}
	if a, ok := l.producers.apply(e); ok {
		l.indexTxn(a)
	}
}

func (p *producer) view() Producer {
	return Producer{ID: p.id, Epoch: p.epoch, CoordinatorEpoch: p.coordinatorEpoch, TxnFirst: p.txnFirst, TimestampMs: p.lastMs, Batches: append([]ProducerBatch(nil), p.batches[:p.n]...)}
}

func (ps *producers) view() []Producer {
	list := make([]Producer, 0, len(ps.byID))
	for _, id := range ps.ids() {
		list = append(list, ps.byID[id].view())
	}
	return list
}
