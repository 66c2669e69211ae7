package invariant

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// recentBatches is the number of recent batches of each producer in the producer state
// (ProducerStateEntry.NUM_BATCHES_TO_RETAIN).
const recentBatches = 5

// producerState is the producer state that a log must have: it results from all batches of the log.
type producerState struct {
	byID map[int64]*producer
	// complete: the state covers the log from its first record. So a producer that is missing here has
	// never written to the log.
	complete bool
	// unknownProducer: the producer of some batch is unknown. unknownMarker: for some control batch it is unknown
	// whether it ends a transaction.
	unknownProducer, unknownMarker bool

	completed []completedTxn // completed transactions, in the order of their markers
}

// producer is the state of one producer id after all its batches.
type producer struct {
	epoch int16
	n     int
	spans [recentBatches]view.ProducerSpan // the oldest first

	txnFirst    int64 // where its open transaction begins, -1 without one
	coordinator int32 // coordinator epoch of its last marker, -1 without one
	lastMs      int64 // timestamp of its last batch or marker
}

// note applies the next batch of a log.
func (m *producerState) note(b view.Batch, f *view.ProducerBatch, s *content) {
	if f.ID < 0 {
		return
	}
	p := m.byID[f.ID]
	if p == nil {
		p = &producer{epoch: f.Epoch, txnFirst: -1, coordinator: -1}
		m.byID[f.ID] = p
	}
	if p.epoch != f.Epoch {
		p.epoch, p.n = f.Epoch, 0
	}
	p.lastMs = f.TimestampMs
	m.noteTxn(p, b, f, s)
	if b.Control || f.First < 0 {
		return // a marker changes only the producer epoch
	}
	if p.n == recentBatches {
		copy(p.spans[:], p.spans[1:])
		p.n--
	}
	p.spans[p.n] = view.ProducerSpan{FirstSeq: f.First, LastSeq: f.Last, Base: b.Base, Last: b.Last, TimestampMs: f.TimestampMs}
	p.n++
}

func (p *producer) batches() []view.ProducerSpan { return p.spans[:p.n] }

// next is the sequence number that continues the producer's last batch, modulo 2^31.
func (p *producer) next() int32 {
	if p.n == 0 {
		return 0
	}
	return int32((int64(p.spans[p.n-1].LastSeq) + 1) & (1<<31 - 1))
}

// producerState returns the producer state after all batches of a replica's log, including those that
// were deleted from its front; nil if the producer of a batch is unknown.
func (p *partition) producerState(r *replica) *producerState {
	if p.cleaned != nil || r.partial && r.producers == nil {
		return nil // a copy of a compacted log has less producer state than the original
	}
	if r.producers == nil {
		r.producers = &producerState{byID: map[int64]*producer{}, complete: r.start == 0 || len(r.log) > 0 && r.log[0].Base == 0}
		for _, b := range r.log {
			if o := p.origin(b); o != nil && o.known {
				r.producers.note(b, &o.producer, o.content)
			} else {
				r.producers.unknownProducer = true
			}
		}
	}
	if r.producers.unknownProducer {
		return nil
	}
	return r.producers
}

// readProducers reads from the disk which producers have sent the recovered batches that no fact has
// reported: the process had written them, and crashed before it emitted the fact.
func (c *Checker) readProducers(n int, p *partition, found []view.Batch) {
	unknown := func(b view.Batch) bool { o := p.origin(b); return o != nil && !o.known }
	if c.disk == nil || !slices.ContainsFunc(found, unknown) {
		return
	}
	for _, b := range bytes.DecodeLog(c.segments(n, p)).Batches {
		o := p.origin(seen(&b))
		if o == nil || o.known || o.CRC != b.CRC {
			continue
		}
		o.known = true
		o.producer = view.ProducerBatch{ID: b.ProducerID, Epoch: b.ProducerEpoch, First: b.BaseSequence, Last: -1, TimestampMs: b.MaxTimestamp, Transactional: b.Transactional()}
		if b.BaseSequence >= 0 {
			o.producer.Last = int32((int64(b.BaseSequence) + b.Last - b.Base) & (1<<31 - 1))
		}
		p.note(o, &b, c.wallMs()) // no cleaner has changed it yet
	}
}

// onProducers checks W16: the producer state of a log results from all its batches. It skips a
// producer that has expired on some replica.
func (c *Checker) onProducers(n int, f *view.ProducerStates) {
	p := c.part(&f.TP)
	r := p.rep(n)
	m := p.producerState(r)
	if m == nil && r.partial && p.cleaned == nil && f.End == r.end {
		m = p.adoptDeleted(r, f)
	}
	if m == nil || f.End != r.end {
		return
	}
	c.r.w16.Evaluated++
	fail := func(id int64, format string, args ...any) {
		c.r.w16.Fail(-1, c.now, p.where(f.End), "producer id %d in %s: n%d, with log end offset %d, has %s",
			id, p.name, c.id(n), f.End, checks.Say(format, args...))
		r.producers = reportedState(f, m.complete) // continue with the state of the engine
	}
	seen := 0
	for i := range f.Producers {
		g := &f.Producers[i]
		switch want := m.byID[g.ID]; {
		case p.expired[g.ID]:
		case want == nil:
			fail(g.ID, "%s, but its log has no batch of this producer", spans(g.Epoch, g.Batches))
			return
		case want.epoch != g.Epoch || !slices.Equal(want.batches(), g.Batches):
			fail(g.ID, "%s, but its log has %s", spans(g.Epoch, g.Batches), spans(want.epoch, want.batches()))
			return
		case want.lastMs != g.TimestampMs:
			fail(g.ID, "its last batch or marker at %d ms, but its log has it at %d ms", g.TimestampMs, want.lastMs)
			return
		case !m.unknownMarker && (want.txnFirst != g.TxnFirst || want.coordinator != g.CoordinatorEpoch):
			fail(g.ID, "%s, but its log has %s", inTxn(g.TxnFirst, g.CoordinatorEpoch), inTxn(want.txnFirst, want.coordinator))
			return
		}
		if m.byID[g.ID] != nil {
			seen++
		}
	}
	var unseen []int64
	if seen < len(m.byID) {
		unseen = slices.Sorted(maps.Keys(m.byID))
	}
	for _, id := range unseen {
		if !p.expired[id] && !slices.ContainsFunc(f.Producers, func(g view.Producer) bool { return g.ID == id }) {
			fail(id, "no state, but its log has %s", spans(m.byID[id].epoch, m.byID[id].batches()))
			return
		}
	}
}

// adoptDeleted makes the producer state of a partial replica. It takes the effect of deleted batches from the broker, because Kafka
// promises nothing about them, and applies the others. It returns nil if the producer of a batch is unknown.
func (p *partition) adoptDeleted(r *replica, f *view.ProducerStates) *producerState {
	m := reportedState(f, false)
	for _, s := range m.byID { // unordered: each producer is independent
		s.n = len(slices.DeleteFunc(s.batches(), func(b view.ProducerSpan) bool { return b.Base >= r.start }))
		if s.txnFirst >= r.start {
			s.txnFirst = -1
		}
	}
	for _, b := range r.log {
		o := p.origin(b)
		switch {
		case b.Base < r.start:
		case o == nil || !o.known:
			return nil
		default:
			m.note(b, &o.producer, o.content)
		}
	}
	r.producers = m
	return m
}

// reportedState returns the producer state that the engine has reported.
func reportedState(f *view.ProducerStates, complete bool) *producerState {
	m := &producerState{byID: map[int64]*producer{}, complete: complete}
	for i := range f.Producers {
		g := &f.Producers[i]
		p := &producer{epoch: g.Epoch, txnFirst: g.TxnFirst, coordinator: g.CoordinatorEpoch, lastMs: g.TimestampMs}
		p.n = copy(p.spans[:], g.Batches[max(len(g.Batches)-recentBatches, 0):])
		m.byID[g.ID] = p
	}
	return m
}

func inTxn(first int64, coordinator int32) *checks.Sentence {
	if first < 0 {
		return checks.Say("no open transaction and coordinator epoch %d", coordinator)
	}
	return checks.Say("an open transaction from offset %d on and coordinator epoch %d", first, coordinator)
}

func spans(epoch int16, list []view.ProducerSpan) *checks.Sentence {
	if len(list) == 0 {
		return checks.Say("producer epoch %d without sequence numbers", epoch)
	}
	batches := xslices.Map(list, func(b view.ProducerSpan) string {
		return fmt.Sprintf("%d to %d at offset %d", b.FirstSeq, b.LastSeq, b.Base)
	})
	return checks.Say("producer epoch %d with the sequence numbers %s", epoch, strings.Join(batches, ", "))
}

// onExpired checks W16: a producer is removed only after producer.id.expiration.ms, and not while
// it has an open transaction.
func (c *Checker) onExpired(n int, f *view.ProducersExpired) {
	p := c.part(&f.TP)
	m := p.producerState(p.rep(n))
	for _, id := range f.IDs {
		c.r.w16.Evaluated++
		if m != nil && m.byID[id] != nil && !f.Appending {
			if m.byID[id].txnFirst >= 0 {
				c.r.w16.Fail(-1, c.now, p.where(m.byID[id].txnFirst), "n%d removed the state of %v in %s, but the producer has an open transaction from offset %d on", c.id(n), checks.ProducerID(id), p.name, m.byID[id].txnFirst)
			}
			if last := m.byID[id].lastMs; f.NowMs-last < f.AfterMs {
				c.r.w16.Fail(-1, c.now, p.where(0), "n%d removed the state of %v in %s %d ms after its last batch or marker, but producer.id.expiration.ms is %d",
					c.id(n), checks.ProducerID(id), p.name, f.NowMs-last, f.AfterMs)
			}
		}
		if m != nil {
			delete(m.byID, id)
		}
		if p.expired == nil {
			p.expired = map[int64]bool{}
		}
		p.expired[id] = true // recovery may restore the producer from the batches after a restart
	}
}

// checkSequence checks W16 for a batch that a leader appends. Sequence numbers continue modulo 2^31
// within a producer epoch, and begin at 0 in a new one. If the log never had a batch of the producer,
// checkFirstSequence checks the batch.
func (c *Checker) checkSequence(n int, p *partition, m *producerState, f *view.Appended) {
	if m == nil || f.Producer.ID < 0 || f.Control || p.expired[f.Producer.ID] {
		return
	}
	was := m.byID[f.Producer.ID]
	if was == nil {
		if m.complete {
			c.checkFirstSequence(n, p, f)
		}
		return
	}
	c.r.w16.Evaluated++
	switch {
	case f.Producer.Epoch < was.epoch:
		c.r.w16.Fail(-1, c.now, p.where(f.Base), "n%d appended to %s at offset %d a batch of %v with producer epoch %d, but the log already has producer epoch %d",
			c.id(n), p.name, f.Base, checks.ProducerID(f.Producer.ID), f.Producer.Epoch, was.epoch)
	case f.Producer.First < 0 && f.Producer.Transactional: // offsets of a transaction: the coordinator writes them without sequence numbers (AppendOrigin.COORDINATOR)
	case f.Producer.Epoch > was.epoch && f.Producer.First != 0:
		c.r.w16.Fail(-1, c.now, p.where(f.Base), "n%d appended to %s at offset %d a batch of %v that starts producer epoch %d with sequence number %d instead of 0",
			c.id(n), p.name, f.Base, checks.ProducerID(f.Producer.ID), f.Producer.Epoch, f.Producer.First)
	case f.Producer.Epoch == was.epoch && f.Producer.First != was.next():
		c.r.w16.Fail(-1, c.now, p.where(f.Base), "n%d appended to %s at offset %d a batch of %v with %v, but the next sequence number is %d",
			c.id(n), p.name, f.Base, checks.Producer{ID: f.Producer.ID, Epoch: f.Producer.Epoch}, checks.Sequences{First: f.Producer.First, Last: f.Producer.Last}, was.next())
	}
}

// checkFirstSequence checks W16 for the first batch of a producer in a log. Its first sequence number
// is 0 or one of Config.FirstSequences. Not checked after an allowed loss, which may have removed
// earlier batches.
func (c *Checker) checkFirstSequence(n int, p *partition, f *view.Appended) {
	declared := func(t checks.Topic) bool { return t.Name == p.topic.Name } // an admin fills its own topics as Java's producer does
	if !c.cfg.FirstAlone || !p.isComplete() || len(c.cfg.Topics) > 0 && !slices.ContainsFunc(c.cfg.Topics, declared) {
		return
	}
	c.r.w16.Evaluated++
	if f.Producer.First != 0 && !slices.Contains(c.cfg.FirstSequences, f.Producer.First) && !c.wroteToNamesake(p, f.Producer.ID) {
		c.r.w16.Fail(-1, c.now, p.where(f.Base), "n%d appended to %s at offset %d a batch of %v with %v, but the log has no earlier batch of this producer",
			c.id(n), p.name, f.Base, checks.Producer{ID: f.Producer.ID, Epoch: f.Producer.Epoch}, checks.Sequences{First: f.Producer.First, Last: f.Producer.Last})
	}
}

// onRefused checks W16: a leader does not reject a batch that continues the sequence of its
// producer, or that is in the log.
func (c *Checker) onRefused(n int, f *view.AppendRefused) {
	p := c.part(&f.TP)
	m := p.producerState(p.rep(n))
	if m == nil || p.expired[f.Producer.ID] {
		return
	}
	c.r.w16.Evaluated++
	fail := func(why string) {
		c.r.w16.Fail(-1, c.now, p.where(p.rep(n).end), "n%d rejected the %v of %v for %s, but %s",
			c.id(n), checks.Sequences{First: f.Producer.First, Last: f.Producer.Last}, checks.Producer{ID: f.Producer.ID, Epoch: f.Producer.Epoch}, p.name, checks.Words(why))
	}
	was := m.byID[f.Producer.ID]
	switch {
	case was == nil:
		fail("its log has no batch of this producer, so any first sequence number is valid")
	case was.epoch == f.Producer.Epoch && was.next() == f.Producer.First:
		fail("they are the next ones")
	case was.epoch == f.Producer.Epoch && was.has(&f.Producer):
		fail("its log has this batch")
	case was.epoch < f.Producer.Epoch && f.Producer.First == 0:
		fail("they start a new producer epoch")
	}
}

// has reports whether a batch with these sequence numbers is in the producer state.
func (p *producer) has(f *view.ProducerBatch) bool {
	return slices.ContainsFunc(p.batches(), func(s view.ProducerSpan) bool { return s.FirstSeq == f.First && s.LastSeq == f.Last })
}

// onDuplicate checks W16: the response to a duplicate has the offset of the original batch. If the
// original is still being appended, it is checked when it is acknowledged.
func (c *Checker) onDuplicate(n int, f *view.AppendDuplicate) {
	p := c.part(&f.TP)
	r := p.rep(n)
	c.r.w16.Evaluated++
	if f.Base >= r.end {
		return
	}
	m := p.producerState(r)
	if m == nil || p.expired[f.Producer.ID] {
		return
	}
	if was := m.byID[f.Producer.ID]; was != nil && was.epoch == f.Producer.Epoch {
		for _, s := range was.batches() {
			if s.FirstSeq == f.Producer.First && s.LastSeq == f.Producer.Last && s.Base == f.Base && s.Last == f.Last {
				return
			}
		}
	}
	c.r.w16.Fail(-1, c.now, p.where(f.Base),
		"n%d treated the %v of %v as a duplicate of %s [%d,%d], but its log does not have this batch there",
		c.id(n), checks.Sequences{First: f.Producer.First, Last: f.Producer.Last}, checks.Producer{ID: f.Producer.ID, Epoch: f.Producer.Epoch}, p.name, f.Base, f.Last)
}

// wroteToNamesake reports whether a producer has a batch in a deleted partition with the name of p. A broker with old
// metadata accepts it there, if the request names the topic and not its id.
func (c *Checker) wroteToNamesake(p *partition, producer int64) bool {
	for _, old := range c.byName[p.name] {
		if old == p {
			continue
		}
		for i := range old.epochs {
			for k := range old.epochs[i].batches.Len() {
				if o := old.epochs[i].batches.At(k); o.known && o.producer.ID == producer {
					return true
				}
			}
		}
	}
	return false
}
