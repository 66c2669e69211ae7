package replica

import (
	"slices"

	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

func batchView(b record.Batch) view.Batch {
	return view.Batch{
		Base: b.BaseOffset(), Last: b.LastOffset(), LeaderEpoch: b.LeaderEpoch(),
		CRC: b.CRC(), Control: b.Control(),
	}
}

func producerOf(b record.Batch) view.ProducerBatch {
	if b.ProducerID() < 0 {
		return view.ProducerBatch{ID: -1, Epoch: -1, First: -1, Last: -1}
	}
	return view.ProducerBatch{
		ID: b.ProducerID(), Epoch: b.ProducerEpoch(), First: b.BaseSequence(), Last: b.LastSequence(),
		Transactional: b.Transactional(), TimestampMs: b.MaxTimestamp(),
	}
}

// emitAppended emits a fact for every batch in data. It must only be called if facts
// are observed. A removed replica emits none: the broker may already have a new replica of the partition on another volume.
func (p *Partition) emitAppended(data []byte, leader bool) {
	for i := range p.followers {
		p.reportIdle(&p.followers[i])
	}
	for len(data) > 0 && !p.removed {
		b, rest, err := record.Next(data)
		if err != nil {
			return
		}
		l := &p.lent().appended
		l.fact = view.Appended{TP: p.tp, Batch: batchView(b), AsLeader: leader, Producer: producerOf(b), Data: view.Raw(b)}
		l.emit(p.h)
		p.batchesSinceFact++
		if m, ok := b.EndTxn(); ok {
			p.h.Emit(view.TxnEnded{
				TP: p.tp, Producer: b.ProducerID(), ProducerEpoch: b.ProducerEpoch(), CoordinatorEpoch: m.CoordinatorEpoch, Commit: m.Commit,
				Offset: b.BaseOffset(), AsLeader: leader,
			})
		}
		data = rest
	}
}

// emitISR emits a fact: from now on, this leader uses another committed ISR.
func (p *Partition) emitISR() {
	if p.h.Observed() {
		p.h.Emit(view.ISRUsed{TP: p.tp, LeaderEpoch: p.leaderEpoch, PartitionEpoch: p.partitionEpoch, ISR: slices.Clone(p.isr.committed), MinISR: int32(p.minISR())})
	}
}

// emitSkipped emits a fact: this leader leaves out a check of the ISR that Kafka would make now.
func (p *Partition) emitSkipped() {
	if p.h.Observed() {
		p.h.Emit(view.ISRCheckSkipped{TP: p.tp})
	}
}

// emitRefused emits a fact for a batch that was rejected because of the producer
// state.
func (p *Partition) emitRefused(data []byte, code int16) {
	if code != codeOutOfOrderSequence && code != codeInvalidProducerEpoch || p.log.Next() != p.log.End() || !p.h.Observed() {
		return
	}
	if b, _, err := record.Next(data); err == nil && !b.Transactional() { // transactional batches may fail because of their transaction
		p.h.Emit(view.AppendRefused{TP: p.tp, Producer: producerOf(b)})
	}
}

// batchesPerFact is the number of batches between two facts with the producer state of a
// replica.
const batchesPerFact = 64

// maybeEmitProducers emits the producer state if enough batches were appended since the
// last time, and if no append is in progress.
func (p *Partition) maybeEmitProducers() {
	if p.batchesSinceFact >= batchesPerFact {
		p.emitProducersIfIdle()
	}
}

// emitProducersIfIdle emits the producer state if no append is in progress.
func (p *Partition) emitProducersIfIdle() {
	if p.log.Next() == p.log.End() {
		p.emitProducers()
	}
}

// emitProducers must only be called if facts are observed.
func (p *Partition) emitProducers() {
	list := p.log.Producers()
	if list == nil {
		return
	}
	p.batchesSinceFact = 0
	p.h.Emit(view.ProducerStates{TP: p.tp, End: p.log.End(), Producers: ProducerViews(list)})
}

// ProducerViews converts the producer state of a log for the checkers.
func ProducerViews(list []plog.Producer) []view.Producer {
	views := make([]view.Producer, len(list))
	for i, s := range list {
		views[i] = view.Producer{
			ID: s.ID, Epoch: s.Epoch, CoordinatorEpoch: s.CoordinatorEpoch, TxnFirst: s.TxnFirst, TimestampMs: s.TimestampMs,
			Batches: make([]view.ProducerSpan, len(s.Batches)),
		}
		for k, b := range s.Batches {
			views[i].Batches[k] = view.ProducerSpan{FirstSeq: b.FirstSeq, LastSeq: b.LastSeq, Base: b.Base, Last: b.Last, TimestampMs: b.Timestamp}
		}
	}
	return views
}
