package isr

import (
	"slices"

	"trial/engine/kafka/view"
)

// inMaximalISR reports whether a replica is in the committed ISR or in the pending one. The controller may have
// either (KIP-497).
func (l *leader) inMaximalISR(id int32) bool {
	return slices.Contains(l.state.ISR, id) || l.pending != nil && slices.Contains(l.pending.isr, id)
}

// minISR is Partition.effectiveMinIsr. Only committed members count for it (KIP-966).
func (l *leader) minISR() int { return min(l.broker.minISR[l.state.ID], len(l.state.Replicas)) }

func (l *leader) noteMinISR() { l.hadMinISR = l.hadMinISR || len(l.state.ISR) >= l.minISR() }

// onAck checks the refusal of Partition.appendRecordsToLeader. Only an acknowledgement shows the acks of a batch.
func (l *leader) onAck(f *view.ProduceAcked) {
	if base := f.Batch.Base; f.Acks == -1 && !f.Duplicate && l.epochStart <= base && base < l.refusedEnd {
		l.fail(l.w12, base, "acknowledged the batch at offset %d with acks=all, but had to refuse it, because the ISR was smaller than min.insync.replicas at its append", base)
	}
}

func (l *leader) onAppend(end int64) {
	for i := range l.followers {
		if f := &l.followers[i]; f.offset == l.end {
			f.behindSince = l.now
		}
	}
	l.end = end
	if !l.hadMinISR {
		l.refusedEnd = end
	}
	l.oweHW()
}

// onHW checks that a new high watermark is not above that of Partition.maybeIncrementLeaderHW.
func (l *leader) onHW(to int64) {
	from := l.hw
	restored := l.movedAt == l.now && to <= l.of.highestHW // the copy of a log can begin above the original
	l.hw, l.of.highestHW = to, max(l.of.highestHW, to)
	if to <= from || restored {
		return
	}
	l.w12.Evaluated++
	if len(l.state.ISR) < l.minISR() && !l.looseHW {
		l.fail(l.w12, to, "moved the high watermark to %d with the ISR %v, but %d in-sync replicas are required", to, l.state.ISR, l.minISR())
	}
	l.w4.Evaluated++
	const moved = "moved the high watermark from %d to %d, but n%d, "
	for i := range l.followers {
		switch f := &l.followers[i]; {
		case f.offset >= to:
		case l.inMaximalISR(f.id) && f.offset == none:
			l.fail(l.w4, to, moved+"in its maximal ISR, has not fetched in this leader epoch", from, to, f.id)
		case l.inMaximalISR(f.id):
			l.fail(l.w4, to, moved+"in its maximal ISR, has fetched only up to offset %d", from, to, f.id, f.offset)
		case l.caughtUp(f, 0) && l.welcome(f): // under load it would never reach the high watermark
			l.fail(l.w4, to, moved+"which is about to join the ISR, has fetched only up to offset %d", from, to, f.id, f.offset)
		}
	}
}

// leastHW returns the high watermark of a leader that waits for each replica for which it may wait.
func (l *leader) leastHW() int64 {
	to := l.end
	for i := range l.followers {
		f := &l.followers[i]
		if f.offset < to && (l.inMaximalISR(f.id) || !f.dropped && l.caughtUp(f, unreported) && l.eligible(f)) {
			to = f.offset
		}
	}
	return to
}

// oweHW is called where Kafka computes the high watermark: after an append, a fetch at another offset, and a new ISR.
func (l *leader) oweHW() {
	l.v11.Evaluated++
	if to := l.leastHW(); to > l.hw && len(l.state.ISR) >= l.minISR() {
		l.owedHW, l.owing = to, append(l.owing, l)
	}
}
