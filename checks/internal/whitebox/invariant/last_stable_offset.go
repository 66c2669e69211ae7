package invariant

import (
	"trial/checks"
	"trial/engine/kafka/view"
)

// completedTxn is a completed transaction.
type completedTxn struct {
	producer    int64
	first, last int64 // offset of its first record, offset of its marker
	aborted     bool
}

// noteTxn applies a batch to the transaction of its producer.
func (m *producerState) noteTxn(p *producer, b view.Batch, f *view.ProducerBatch, s *content) {
	switch {
	case b.Control && s == nil:
		m.unknownMarker = true
	case b.Control && s.end != nil:
		p.coordinator = s.end.CoordinatorEpoch
		if p.txnFirst >= 0 {
			m.completed = append(m.completed, completedTxn{f.ID, p.txnFirst, b.Base, !s.end.Commit})
		}
		p.txnFirst = -1
	case !b.Control && f.Transactional && p.txnFirst < 0:
		p.txnFirst = b.Base
	}
}

// stable returns the last stable offset for a high watermark: the start of the first transaction
// that is open, or whose marker is not below the high watermark.
func (m *producerState) stable(hw int64) int64 {
	to := hw
	for _, p := range m.byID { // unordered: the least of all
		if p.txnFirst >= 0 {
			to = min(to, p.txnFirst)
		}
	}
	for i := len(m.completed) - 1; i >= 0 && m.completed[i].last >= hw; i-- {
		to = min(to, m.completed[i].first)
	}
	return to
}

// maxStable returns the highest last stable offset that a replica may have. A transaction is
// complete when its marker is committed, even if the high watermark of the replica is still below
// the marker after a restart: a producer snapshot contains only open transactions
// (ProducerStateManager.takeSnapshot).
func (m *producerState) maxStable(r *replica, hw int64) int64 {
	return max(min(m.stable(max(hw, r.match)), hw), r.start)
}

// transactions returns the producer state of a replica if it has all transactions of the log, else nil.
// It also returns nil after an allowed loss, because the replica may then have markers that are no
// longer committed.
func (p *partition) transactions(r *replica) *producerState {
	if m := p.producerState(r); m != nil && m.complete && !m.unknownMarker && p.isComplete() {
		return m
	}
	return nil
}

// onStable checks the last stable offset. It must not be above the first record of an incomplete
// transaction (W6). On a leader it must not be lower than necessary either (T4).
func (c *Checker) onStable(n int, f *view.LastStableOffsetMoved) {
	p := c.part(&f.TP)
	r := p.rep(n)
	m := p.transactions(r)
	if m == nil || !r.open {
		return
	}
	want := max(m.stable(f.HW), r.start)
	c.r.w6.Evaluated++
	c.r.t4.Evaluated++
	switch {
	case f.To > f.HW:
		c.r.w6.Fail(-1, c.now, p.where(f.To), "n%d moved the last stable offset of %s to %d, but its high watermark is %d", c.id(n), p.name, f.To, f.HW)
	case f.To > m.maxStable(r, f.HW):
		c.r.w6.Fail(-1, c.now, p.where(want), "n%d moved the last stable offset of %s to %d, but the transaction that starts at offset %d is not completed",
			c.id(n), p.name, f.To, want)
	case f.To < want && f.Leader:
		c.r.t4.Fail(-1, c.now, p.where(f.To), "n%d, leader of %s in leader epoch %d, keeps its last stable offset at %d, but all transactions that start below offset %d are completed",
			c.id(n), p.name, f.LeaderEpoch, f.To, want)
	}
}

// servedCommitted checks a fetch response for a read_committed consumer: it has no record of an
// incomplete transaction (W6), and lists every aborted transaction in its range (T6).
func (c *Checker) servedCommitted(n int, p *partition, r *replica, f *view.FetchServed) {
	m := p.transactions(r)
	if m == nil || !r.open {
		return
	}
	c.r.w6.Evaluated++
	if want := m.maxStable(r, f.HW); f.End > want {
		c.r.w6.Fail(-1, c.now, p.where(want), "n%d (leader epoch %d) returned records of %s up to offset %d to a read_committed consumer, but the transaction that starts at offset %d is not completed",
			c.id(n), f.LeaderEpoch, p.name, f.End, want)
		return
	}
	for i := range m.completed {
		t := &m.completed[i]
		if !t.aborted || t.last < max(f.From, f.Asked) || t.first >= f.End {
			continue
		}
		c.r.t6.Evaluated++
		if !f.Lists(t.producer, t.first) {
			c.r.t6.Fail(-1, c.now, p.where(t.first), "n%d returned records of %s from offset %d to %d to %v, but the response does not list the aborted transaction of %v from offset %d to its marker at offset %d",
				c.id(n), p.name, f.From, f.End, checks.Reader{}, checks.ProducerID(t.producer), t.first, t.last)
			return
		}
	}
}
