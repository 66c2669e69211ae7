package replica

import (
	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// The values of acks.
const (
	acksNone   int16 = 0
	acksLeader int16 = 1
	acksAll    int16 = -1
)

// Produce appends the batches of one partition of a produce request. data must not change
// until w.Written is called.
func (p *Partition) Produce(w *ProduceWaiter, data []byte, acks int16) {
	w.op.Origin = plog.OriginClient
	p.produce(w, data, acks)
}

// ProduceAs appends one or several batches that a coordinator of this broker writes to
// its own partition, with acks=all.
func (p *Partition) ProduceAs(w *ProduceWaiter, data []byte, origin plog.Origin) {
	w.op.Origin, w.op.TransactionVersion = origin, 0
	p.produce(w, data, acksAll)
}

func (p *Partition) produce(w *ProduceWaiter, data []byte, acks int16) {
	w.p, w.acks, w.state = p, acks, waiterIdle
	w.Code, w.Refusal, w.Base, w.AppendTimeMs = 0, nil, -1, -1
	w.batch = view.Batch{Base: -1, Last: -1}
	if code := p.checkProduce(acks); code != 0 {
		p.rejectProduce(w, code)
		return
	}
	if p.pause.active {
		p.queueProduce(w, data)
		return
	}
	w.op.Data, w.op.Tag, w.op.Look, w.op.Guard = data, w, w.Look, w.Guard
	w.op.Done = onAppended
	res, code := p.log.AppendLeader(&w.op, p.leaderEpoch)
	switch {
	case code != 0:
		w.Refusal = w.op.Refusal
		p.emitRefused(data, code)
		p.rejectProduce(w, code)
	case res.Duplicate:
		p.onDuplicate(w, data, res)
	default:
		w.state = waiterAppending
		w.Base, w.need, w.AppendTimeMs = res.Base, res.Last+1, res.AppendTimeMs
		p.ops++
		p.finish()
	}
}

// checkProduce returns an error code if a produce must not be appended, else 0.
func (p *Partition) checkProduce(acks int16) int16 {
	switch {
	case acks != acksAll && acks != acksLeader && acks != acksNone:
		return codeInvalidRequiredAcks
	case p.Offline():
		return codeStorageError
	case p.role != RoleLeader || p.pending != nil:
		p.h.Probe("replica.produce.not-leader")
		return codeNotLeader
	case acks == acksAll && len(p.isr.committed) < p.minISR():
		p.h.Probe("replica.produce.too-few")
		return codeNotEnoughReplicas
	}
	return 0
}

func (p *Partition) rejectProduce(w *ProduceWaiter, code int16) {
	p.releaseData(w)
	p.setResult(w, code)
	p.finish()
}

// onDuplicate returns the offsets of the original for a batch that is already in the log,
// or is being appended. It does so no earlier than for the original: with acks=all when
// the high watermark covers it.
func (p *Partition) onDuplicate(w *ProduceWaiter, data []byte, res plog.Result) {
	p.h.Probe("replica.duplicate")
	w.Base, w.need, w.AppendTimeMs = res.Base, res.Last+1, res.AppendTimeMs
	if p.h.Observed() {
		if b, _, err := record.Next(data); err == nil {
			w.batch = batchView(b)
			w.batch.Base, w.batch.Last, w.batch.LeaderEpoch = res.Base, res.Last, -1
			p.h.Emit(view.AppendDuplicate{TP: p.tp, Producer: producerOf(b), Base: res.Base, Last: res.Last})
		}
		p.emitProducersIfIdle()
	}
	p.releaseData(w)
	if p.log.End() < w.need {
		w.state = waiterWaiting
		p.pendingDuplicates.insert(w)
	} else {
		p.completeOrWaitForHW(w)
	}
	p.finish()
}

// onAppended is called at the end of a leader's append.
func onAppended(a *plog.Append) {
	w := a.Tag.(*ProduceWaiter)
	p := w.p
	observe := a.Err == nil && p.h.Observed()
	if observe {
		if b, _, err := record.Next(a.Data); err == nil {
			w.batch = batchView(b)
		}
		p.emitAppended(a.Data, true)
		p.maybeEmitProducers()
	}
	p.releaseData(w)
	if a.Err != nil {
		p.onWriteFailed(w)
	} else {
		p.onVisible(w)
	}
	p.opDone()
	p.finish()
}

func (p *Partition) onWriteFailed(w *ProduceWaiter) {
	p.MarkOffline()
	if w.state != waiterAppending {
		return
	}
	if p.closed {
		p.setResult(w, codeNotLeader)
	} else {
		p.setResult(w, codeStorageError)
	}
}

// onVisible handles a batch that is now in the log. This replica may have lost its
// leadership meanwhile. It cannot be the leader again, because a new leadership waits for
// this append.
func (p *Partition) onVisible(w *ProduceWaiter) {
	if w.state == waiterAppending {
		if p.role != RoleLeader {
			p.setResult(w, codeNotLeader)
		} else {
			p.completeOrWaitForHW(w)
		}
	}
	for !p.pendingDuplicates.empty() && p.pendingDuplicates.first().need <= p.log.End() {
		d := p.pendingDuplicates.first()
		d.unlink()
		p.completeOrWaitForHW(d)
	}
	p.wake(EndChange)
	p.advanceHW()
}

// completeOrWaitForHW handles a batch that is in the log, or a duplicate whose original is.
func (p *Partition) completeOrWaitForHW(w *ProduceWaiter) {
	if w.acks != acksAll {
		p.setResult(w, 0)
		return
	}
	if w.need <= p.hw {
		p.setResult(w, p.coveredResult())
		return
	}
	w.state = waiterWaiting
	p.waiting.insert(w)
}

// coveredResult is the result of an acks=all produce that the high watermark covers
// (Partition.checkEnoughReplicasReachOffset).
func (p *Partition) coveredResult() int16 {
	if len(p.isr.maximal()) < p.minISR() {
		p.h.Probe("replica.produce.too-few-after")
		return codeNotEnoughReplicasAfterAppend
	}
	return 0
}

// completeCovered completes every produce that the high watermark now covers.
func (p *Partition) completeCovered() {
	for !p.waiting.empty() && p.waiting.first().need <= p.hw {
		w := p.waiting.first()
		w.unlink()
		code := int16(0)
		if p.role == RoleLeader {
			code = p.coveredResult()
		}
		p.setResult(w, code)
	}
}

// failWaiting fails every waiting produce, except those whose append is in progress.
func (p *Partition) failWaiting(code int16) {
	for !p.pause.queue.empty() {
		p.endQueued(p.pause.queue.first(), code)
	}
	for _, l := range [...]*waiterList{&p.waiting, &p.pendingDuplicates} {
		for !l.empty() {
			w := l.first()
			w.unlink()
			p.setResult(w, code)
		}
	}
}

// Expire ends w with REQUEST_TIMED_OUT if it has no result yet: timeout.ms of the request
// has passed. Appended records stay in the log.
func (p *Partition) Expire(w *ProduceWaiter) {
	if w.p != p || w.state != waiterAppending && w.state != waiterWaiting && w.state != waiterQueued {
		return
	}
	if w.state == waiterQueued {
		p.endQueued(w, codeTimedOut)
	} else {
		w.unlink()
		p.setResult(w, codeTimedOut)
	}
	p.finish()
}

func (p *Partition) releaseData(w *ProduceWaiter) {
	w.op.Data = nil
	if w.Written != nil {
		w.Written()
	}
}

func (p *Partition) setResult(w *ProduceWaiter, code int16) {
	w.Code, w.state = code, waiterDecided
	p.ready.push(w)
}

// runCallbacks runs the Done callbacks at the end of a call, when the state of the partition is
// consistent.
func (p *Partition) runCallbacks() {
	if p.inCallbacks {
		return
	}
	p.inCallbacks = true
	for !p.ready.empty() {
		w := p.ready.first()
		w.unlink()
		w.LogStart = p.log.Start()
		if w.Code != 0 && w.Code != codeNotEnoughReplicasAfterAppend && w.Code != codeTimedOut {
			w.Base = -1
		}
		if w.Code == 0 && w.acks != acksNone && p.h.Observed() {
			p.emitAcked(w)
		}
		w.state = waiterIdle
		w.Done(w)
	}
	p.inCallbacks = false
}

func (p *Partition) emitAcked(w *ProduceWaiter) {
	at, ok := p.log.BatchAt(w.Base)
	if gone := !ok || at.Base > w.Base; gone && w.Base < p.log.End() { // the original is old or was compacted: it is not in memory
		at = w.batch
		if at.LeaderEpoch, ok = p.log.EpochAt(w.Base); !ok {
			ok = w.Base < p.log.Start() // retention or a deletion has just removed it, together with its epoch
		}
	} else if ok && at.Last == w.batch.Last && p.log.Config().Keyed { // compaction may have removed some of its records
		at.CRC = w.batch.CRC
	}
	duplicate := w.batch.LeaderEpoch == -1
	if duplicate && ok { // the original has the epoch
		w.batch.LeaderEpoch = at.LeaderEpoch
		if w.AppendTimeMs >= 0 { // the checksum covers the append time of the original
			w.batch.CRC = at.CRC
		}
	}
	l := &p.lent().acked
	l.fact = view.ProduceAcked{
		TP: p.tp, LeaderEpoch: p.leaderEpoch, Batch: w.batch, Acks: w.acks, HW: p.hw,
		MaximalISR: p.isr.maximal(), MinISR: int32(p.minISR()), StillThere: ok && at == w.batch, Duplicate: duplicate,
	}
	l.emit(p.h)
}
