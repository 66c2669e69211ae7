package partlog

import (
	"math"
	"slices"

	"trial/checks"
	"trial/checks/history"
)

// WrongOffset replaces the offset of an acknowledgement that cannot be trusted. Like -1, it means that the offset is unknown.
const WrongOffset = math.MinInt32

func (c *checker) onInvoked(e *history.Event) {
	pi := c.part(e.Topic, e.Partition)
	p := &c.parts[pi]
	if e.Txn != 0 && !p.topic.Transactional {
		c.transactional(p.name)
	}
	c.res.Stats.Sends++
	pos := c.ops.Len()
	c.ops.Append(op{
		id: e.Record, ms: e.Timestamp, label: e.Label, inv: e.Seq, comp: -1, floor: p.maxAcked, floor1: -1, acked: -1, first: -1, epoch: -1, part: pi,
		acks: e.Acks, idem: e.Idempotent, serial: e.MaxInFlight == 1,
		at: e.At, since: checks.SentAt(e, c.a.EpochMs), key: e.Key, txn: e.Txn, tombstone: e.Tombstone,
	})
	c.opOf.Put(e.Op, pos)
	p.keyed(pos, e.Key)
	if n := e.Record.Counter(); n < uint64(c.limit) {
		c.byID.Put(e.Record.Instance(), n, pos)
	}
}

// transactional notes that a partition has transactions. Their markers name a topic and not its id, so they may also
// be in a later topic with the same name (WriteTxnMarkersRequest).
func (c *checker) transactional(name string) {
	for i := range c.parts {
		if p := &c.parts[i]; p.name == name {
			p.topic.Transactional = true
		}
	}
}

func (c *checker) onDone(e *history.Event) {
	o := c.op(e.Op)
	if o == nil || o.comp >= 0 {
		return
	}
	o.comp = e.Seq
	switch e.Outcome {
	case history.OK:
		o.class = ok
		c.res.Stats.Acked++
		c.onAck(e, o)
	case history.Fail:
		o.class = failed
		c.r.l5.Evaluated++
		if o.first >= 0 {
			c.failedRead(o, e.Seq)
		}
	default:
		o.class = info
	}
}

func (c *checker) onAck(e *history.Event, o *op) {
	if o.acks == 0 || e.Offset < 0 {
		return // acks=0 guarantees nothing; the response for a duplicate may have no offset
	}
	p := &c.parts[o.part]
	if e.Offset >= c.limit {
		c.r.l9.As("impossible-offset").Fail(e.Seq, e.At, p.objects(e.Offset), "%v was acknowledged with offset %d of %s, but clients have not sent that many records",
			o.id, e.Offset, p.name)
		return
	}
	o.acked, o.epoch = e.Offset, e.LeaderEpoch
	pos := *c.opOf.At(e.Op)
	if o.acks != -1 {
		c.observeWeak(p, e.Offset, pos)
		return
	}
	if p.ambiguous(e.Offset, o.inv, e.Seq) || p.deposed(e.Offset, o.epoch) {
		c.observeWeak(p, e.Offset, pos) // the record may belong to the old or to the new era; the final read decides
		return
	}
	if c.mayRepeatDeletedBatch(p, o, e) {
		c.observeWeak(p, e.Offset, pos)
		return
	}
	c.r.l4.Evaluated++
	if floor := p.clamp(o.floor, e.Seq); e.Offset <= floor {
		c.r.l4.As("acked-below-committed").FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{c.event(o.inv), Describe(e)},
			"%v was acknowledged in %s at offset %d, but offset %d had been committed before it was sent",
			o.id, p.name, e.Offset, floor)
	}
	c.observe(p, e.Offset, pos, -1, 0)
	p.maxAcked = max(p.maxAcked, e.Offset)
}

// mayRepeatDeletedBatch reports whether an acknowledgement may come from the producer state of a batch that was never committed.
// For example, a deposed leader appends the batch at offset 0, and the new leader commits another one there. Retention then deletes
// offset 0 with its leader epoch, so the old leader's next fetch shows no divergence (LeaderEpochFileCache.endOffsetFor). When that
// broker leads again, it takes a retry for a duplicate and returns offset 0.
func (c *checker) mayRepeatDeletedBatch(p *part, o *op, e *history.Event) bool {
	return o.idem && o.attempts > 1 && c.mayHaveMoved(p) && c.mayBeDeleted(p, e.Offset, o, e.At)
}

// deposed reports whether a leader of that epoch had a log whose records at the offset were removed by
// an era end.
func (p *part) deposed(offset int64, epoch int32) bool {
	return slices.ContainsFunc(p.ends, func(c end) bool { return epoch >= 0 && epoch < c.Epoch && c.Covers(offset) })
}

// observeWeak stores the offset of an acknowledgement that does not guarantee it.
func (c *checker) observeWeak(p *part, offset int64, pos int32) {
	s := p.slot(offset)
	if s.op == 0 || s.weak {
		*s = slot{op: pos, epoch: -1, weak: true}
	}
}

// observe stores that a client observed the record at the offset, and checks L1 and L2.
func (c *checker) observe(p *part, offset int64, pos, epoch int32, delivered int32) {
	s := p.slot(offset)
	o := c.ops.At(pos)
	c.r.l1.Evaluated++
	fresh := s.op != pos || s.weak
	switch {
	case s.op == 0 || s.weak:
		*s = slot{op: pos, epoch: epoch, delivered: delivered}
	case s.op != pos:
		c.r.l1.As("two-records").FailWith(c.seq, c.ev.At, p.objects(offset), []checks.Evidence{c.firstObservation(p, offset, s.op), Describe(c.ev)},
			"offset %d of %s has two different records: %v and %v", offset, p.name, c.id(s.op), o.id)
		if s.delivered > 0 {
			p.mustExist = append(p.mustExist, mustExist{offset, s.op, s.delivered})
		}
		*s = slot{op: pos, epoch: epoch, delivered: delivered}
	case epoch >= 0 && s.epoch >= 0 && s.epoch != epoch:
		c.design.oneEpoch.FailWith(c.seq, c.ev.At, p.objects(offset), []checks.Evidence{Describe(c.ev)},
			"%v in %s at offset %d was read with leader epoch %d and with leader epoch %d",
			o.id, p.name, offset, s.epoch, epoch)
	default:
		if epoch >= 0 {
			s.epoch = epoch
		}
		if s.delivered == 0 {
			s.delivered = delivered
		}
	}
	if fresh {
		c.count(p, pos, offset)
	}
}

// count checks L2: a record is at one offset only, unless case H allows more copies.
func (c *checker) count(p *part, pos int32, offset int64) {
	o := c.ops.At(pos)
	c.r.l2.Evaluated++
	if o.first < 0 {
		o.first, o.copies = offset, 1
		return
	}
	// After an era end a record may disappear from an offset and return to it. It counts as one copy.
	if o.first == offset || slices.Contains(c.again[pos], offset) {
		return
	}
	c.again[pos] = append(c.again[pos], offset)
	if o.copies < 1<<15 {
		o.copies++
	}
	attempts := max(o.attempts, 1)
	switch {
	case o.idem && !((p.stateLost(o) || c.copyDeleted(p, o) || o.renumbered || o.disputed && c.mayRejectRetry(p, o, offset)) && o.copies <= attempts):
		c.r.l2.As("idempotent").FailWith(c.seq, c.ev.At, p.objects(offset), []checks.Evidence{c.event(o.inv), c.firstObservation(p, o.first, 0), Describe(c.ev)},
			"%v of an idempotent producer is in %s twice, at offsets %d and %d", o.id, p.name, o.first, offset)
	case o.copies > attempts:
		c.r.l2.As("more-than-sent").FailWith(c.seq, c.ev.At, p.objects(offset), []checks.Evidence{c.event(o.inv), Describe(c.ev)},
			"%v is in %s %d times, for example at offsets %d and %d, but the producer sent it only %d times",
			o.id, p.name, o.copies, o.first, offset, attempts)
	case o.idem && !p.stateLost(o) && !c.copyDeleted(p, o):
		c.add(tallyRenumbered, p, offset, o)
	default:
		c.add(tallyDuplicates, p, offset, o)
	}
}

// stateLost reports whether an era end or producer.id.expiration.ms may have removed the producer state with which a broker
// detects a retry of the record (case H).
func (p *part) stateLost(o *op) bool {
	if p.StateExpired {
		return true
	}
	return slices.ContainsFunc(p.ends, func(e end) bool { return o.inv < e.seen })
}

// mayRejectRetry reports whether a correct broker can have rejected the retry of a record that is in the log (case H).
func (c *checker) mayRejectRetry(p *part, o *op, offset int64) bool {
	return c.arrivedLate(o) || c.evicted(p, o, offset) || p.rejectedByFormerLeader(o, offset)
}

// rejectedByFormerLeader reports whether the broker that rejected the retry led an earlier leader epoch than the broker that
// appended the first copy. The producer can't tell, because a Produce request has no leader epoch. If the leader of the earlier
// epoch is unknown, the history doesn't prove a violation.
func (p *part) rejectedByFormerLeader(o *op, offset int64) bool {
	appendedIn := p.slot(min(o.first, offset)).epoch
	if o.disputedIn < 0 || o.disputedIn >= appendedIn {
		return false
	}
	former := p.leader(o.disputedIn)
	return former < 0 || former != p.leader(appendedIn)
}

// arrivedLate reports whether a request with the record reached a broker after the client had closed the
// connection and sent the record again. A broker that was suspended may have appended the record after
// it had rejected the retry (case H).
func (c *checker) arrivedLate(o *op) bool {
	return slices.ContainsFunc(c.a.Late, func(l checks.LateRequest) bool {
		return o.attempts > 1 && l.Seq > o.retried && slices.Contains(l.Records, o.id)
	})
}

// evicted reports whether the broker had removed the first copy from its recent batches when it
// rejected a retry. A broker stores the last five batches of a producer, of its latest producer epoch
// (ProducerStateEntry). Java's client may send more than five other batches while it retries one.
func (c *checker) evicted(p *part, o *op, offset int64) bool {
	later, unread := map[int64]bool{}, false
	for at := min(o.first, offset) + 1; at < max(o.first, offset) && at < p.slots.Len(); at++ {
		if s := c.ops.At(p.slots.At(at).op); p.slots.At(at).op != 0 && s.id.Instance() == o.id.Instance() {
			later[s.batch] = true
		}
		unread = unread || p.slots.At(at).op == 0 // a read gets to the first copy before the batches after it
	}
	return !o.careful && (len(later) >= 5 || (len(later) > 0 || unread) && c.a.ShortSnapshots && c.leaderEnded(p, o.inv))
}

// leaderEnded reports whether a broker that leads the partition at some time has ended after an event. A fault without a node
// may have hit any.
func (c *checker) leaderEnded(p *part, after int64) bool {
	return slices.ContainsFunc(c.a.Faults, func(f checks.FaultEvent) bool {
		leads := f.Node == 0 || slices.ContainsFunc(p.Epochs, func(e checks.LeaderEpoch) bool { return e.Leader == f.Node })
		return f.Seq > after && (f.Kind.Crash() || f.Kind == checks.Restart) && leads
	})
}

// maxSearches limits the searches through the history for the text of violations.
const maxSearches = 256

// firstObservation describes the first event that showed a record at an offset.
func (c *checker) firstObservation(p *part, offset int64, pos int32) checks.Evidence {
	if c.searches++; c.searches > maxSearches {
		return checks.Evidence{Seq: -1}
	}
	for e := range c.h.All() {
		if e.Seq > c.seq {
			break
		}
		switch e.Kind {
		case history.Delivered, history.Dumped:
			if e.Offset == offset && e.Topic == p.key.Topic && e.Partition == p.key.Partition &&
				(pos == 0 || e.Record == c.ops.At(pos).id) {
				return Describe(e)
			}
		case history.SendDone:
			if e.Offset == offset && e.Outcome == history.OK {
				if o := c.op(e.Op); o != nil && &c.parts[o.part] == p && (pos == 0 || o.id == c.ops.At(pos).id) {
					return Describe(e)
				}
			}
		}
	}
	return checks.Evidence{Seq: -1, Text: "not observed before"}
}

func (c *checker) failedRead(o *op, seq int64) {
	p := &c.parts[o.part]
	c.r.l5.As("rejected").FailWith(seq, c.h.At(seq).At, p.objects(o.first), []checks.Evidence{c.event(o.inv), c.event(o.comp), c.firstObservation(p, o.first, 0)},
		"%v was rejected, but it was read from %s at offset %d", o.id, p.name, o.first)
}

func (p *part) slot(offset int64) *slot {
	if offset >= p.slots.Len() {
		p.slots.Extend(offset+1, slot{epoch: -1})
	}
	return p.slots.At(offset)
}

// ambiguous reports whether an acknowledgement at the offset may be from before or after an era end.
func (p *part) ambiguous(offset, inv, seq int64) bool {
	return slices.ContainsFunc(p.ends, func(c end) bool { return offset >= c.Offset && seq >= c.FromSeq && inv < c.seen })
}

// clamp lowers floor to the last offset that is certain to have survived all era ends up to event seq.
func (p *part) clamp(floor, seq int64) int64 {
	for i := range p.ends {
		if c := &p.ends[i]; seq >= c.FromSeq {
			floor = min(floor, c.Offset-1)
		}
	}
	return floor
}

// allowedBy returns the era end that allows the loss of a record at the offset, or nil. The record was
// sent before any client saw the new era, or to a leader of the old era. That leader may not know yet
// that it was deposed, and may be the only member of its ISR.
func (p *part) allowedBy(offset int64, o *op) *checks.EraEnd {
	for i := range p.ends {
		if c := &p.ends[i]; (o.inv < c.seen || o.epoch >= 0 && o.epoch < c.Epoch) && c.Covers(offset) {
			return &c.EraEnd
		}
	}
	return nil
}
