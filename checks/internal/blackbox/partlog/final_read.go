package partlog

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/marks"
	"trial/internal/data/table"
)

func (c *checker) onDumped(e *history.Event) {
	if e.Committed {
		return // without transactions the read_committed read adds nothing
	}
	p := &c.parts[c.part(e.Topic, e.Partition)]
	if p.cur.Len() == 0 {
		p.curSeq = e.Seq
	}
	pos := c.checkRecord(p, e)
	if pos == 0 {
		c.r.c5.Evaluated++
		if e.Bad == "" && c.find(e.Record) == 0 {
			c.r.c5.As("never-sent").Fail(e.Seq, e.At, p.objects(e.Offset), "the final log of %s has %v at offset %d, but no client sent it",
				p.name, e.Record, e.Offset)
		}
		return
	}
	c.r.c5.Evaluated++
	if c.ops.At(pos).class == failed {
		c.r.c5.As("rejected").Fail(e.Seq, e.At, p.objects(e.Offset), "the final log of %s has %v at offset %d, but the record was rejected",
			p.name, e.Record, e.Offset)
	}
	p.detectEnd(e, pos)
	c.endEras(p, e)
	c.observe(p, e.Offset, pos, e.LeaderEpoch, 0)
	if n := p.cur.Len(); e.Offset < n {
		c.r.l6.As("final-read-order").Fail(e.Seq, e.At, p.objects(e.Offset), "the final read of %s returned offset %d after offset %d", p.name, e.Offset, n-1)
		return
	}
	if n := p.cur.Len(); n > 0 && p.cur.At(n-1).epoch > e.LeaderEpoch && e.LeaderEpoch >= 0 && !p.quorumLostData(e.Seq) {
		c.design.risingEpochs.Fail(e.Seq, e.At, p.objects(e.Offset), "leader epoch %d of the record in %s at offset %d is lower than leader epoch %d of the record before it",
			e.LeaderEpoch, p.name, e.Offset, p.cur.At(n-1).epoch)
	}
	for p.cur.Len() < e.Offset {
		p.cur.Append(dumped{epoch: -1})
	}
	p.cur.Append(dumped{pos, e.LeaderEpoch})
}

func (c *checker) onDumpEnd(e *history.Event) {
	if e.Committed {
		return
	}
	p := &c.parts[c.part(e.Topic, e.Partition)]
	if e.Why == "" {
		p.dump, p.dumpEnd, p.hasDump, p.dumpSeq = p.cur, e.Offset, true, p.curSeq
		if p.cur.Len() == 0 {
			p.dumpSeq = e.Seq
		}
		p.earlierDump, p.dumpEndSeq = p.dumpEndSeq, e.Seq
		p.dumpedAt, p.first = e.At, c.firstOffset(p)
		if at, known := c.started[e.Client]; known {
			p.dumpSeq = min(p.dumpSeq, at) // the reader may have queried the log end right after its start
		}
	} else if e.Bad != "" {
		c.r.l9.Evaluated++
		if !p.stuck() {
			c.r.l9.As("final-read-corrupt").Fail(e.Seq, e.At, &checks.Subject{Partition: p.name}, "the final read of %s stopped at a corrupt record, but a replica has an intact copy: %s", p.name, checks.Words(e.Bad))
		}
	}
	p.cur.Reset()
}

func (c *checker) finish() {
	c.secondPass()
	for i := range c.parts {
		p := &c.parts[i]
		if p.hasDump {
			if p.topic.Compacted {
				c.finishSkipped(p)
			} else {
				c.finishGaps(p)
			}
			c.finishStart(p)
			c.finishLatest(p)
			c.finishLogGaps(p)
			c.finishDelivered(p)
			c.finishOrder(p)
		}
	}
	for pos := int32(1); pos < c.ops.Len(); pos++ {
		if p := &c.parts[c.ops.At(pos).part]; p.hasDump {
			c.finishSend(p, pos)
		}
	}
	c.finishTallies()
}

// finishSend checks L3 and L10 for one send, and L4 for records whose outcome was unknown.
func (c *checker) finishSend(p *part, pos int32) {
	o := c.ops.At(pos)
	c.orderOfUnknown(p, o)
	if o.class != ok || (o.comp >= p.dumpSeq || o.acks != -1 && c.a.Stalled) && (o.acked < 0 || o.acked >= p.dumpEnd) {
		return
	}
	rule := c.r.l3
	if o.acks != -1 {
		rule = c.r.l10
	}
	rule.Evaluated++
	at := o.acked
	_, survived := p.survived(at, pos)
	aboveStart := at < 0 && o.floor >= p.first && c.h.At(o.comp).Offset == WrongOffset // an earlier record still exists
	switch {
	case at < 0 && (o.first >= 0 || !aboveStart && c.mayBeDeleted(p, 0, o, p.dumpedAt)):
		return // acknowledged without an offset, and either found in the log or perhaps deleted
	case survived, 0 <= at && at < p.hidden, at < 0 && o.floor < p.hidden-1:
		return
	case at >= 0 && at < p.first && c.mayBeDeleted(p, at, o, p.dumpedAt):
		c.add(tallyGone, p, at, o)
		return
	}
	if c.compacted(p, pos, at) {
		c.add(tallyCompacted, p, at, o)
		return
	}
	// An outdated broker can make a producer go back to the deleted topic of this name, and then acknowledge the record there. The
	// history has no offset for that, because it is one of another topic.
	wentBack := at < 0 && p.replaces && !o.careful
	if wentBack || c.marks.Excuse("L3", 0, p.key, marks.All) {
		c.add(tallyRemoved, p, at, o)
		return
	}
	switch {
	case o.acks == -1:
		c.lostAcksAll(p, pos)
	case o.acks == 0:
		c.lostAcks0(p, pos)
	default:
		c.lostAcks1(p, pos)
	}
}

func (c *checker) lostAcksAll(p *part, pos int32) {
	o := c.ops.At(pos)
	if ended := p.allowedBy(max(o.acked, 0), o); ended != nil {
		c.addEra(ended.Case, p, o)
		return
	}
	done := c.h.At(o.comp)
	events := []checks.Evidence{c.event(o.inv), Describe(done), c.inFinalLog(p, o.acked)}
	if done.Offset == WrongOffset {
		c.r.l3.As("missing").FailWith(done.Seq, done.At, &checks.Subject{Partition: p.name}, events[:2],
			"%v was acknowledged with acks=all in %s, but it is not in the final log at any offset", o.id, p.name)
		return
	}
	if o.acked < 0 && c.a.Described { // only Kafka means a duplicate by that
		c.r.l3.As("missing-without-offset").FailWith(done.Seq, done.At, &checks.Subject{Partition: p.name}, events,
			"%v was acknowledged with acks=all in %s without an offset, and it is not in the final log", o.id, p.name)
		return
	}
	if o.acked < 0 {
		c.r.l3.FailWith(done.Seq, done.At, &checks.Subject{Partition: p.name}, events,
			"%v was acknowledged with acks=all as a duplicate in %s, but it is not in the final log", o.id, p.name)
		return
	}
	c.r.l3.As("missing").FailWith(done.Seq, done.At, p.objects(o.acked), events,
		"%v was acknowledged with acks=all in %s at offset %d, but there the final log has %s",
		o.id, p.name, o.acked, c.content(p, o.acked))
}

// lostAcks1 handles a missing acks=1 record. It may be missing after a leader change or a crash. A record
// that was delivered must not be missing (finishDelivered).
func (c *checker) lostAcks1(p *part, pos int32) {
	o := c.ops.At(pos)
	uncommitted := o.acked >= p.dumpEnd && p.stuck() // damage has stopped the high watermark
	if uncommitted || c.disturbed(p, o) {
		c.add(tallyWeak, p, o.acked, o)
		return
	}
	done := c.h.At(o.comp)
	c.r.l10.As("missing").FailWith(done.Seq, done.At, p.objects(o.acked), []checks.Evidence{c.event(o.inv), Describe(done), c.inFinalLog(p, o.acked)},
		"%v was acknowledged with acks=1 in %s at offset %d, but there the final log has %s, and no leader change or crash explains the loss",
		o.id, p.name, o.acked, c.content(p, o.acked))
}

// disturbed reports whether the partition changed its leader, or a broker crashed or was stopped, after
// the record was sent.
func (c *checker) disturbed(p *part, o *op) bool {
	if c.mayHaveMoved(p) {
		return true
	}
	for i := range c.a.Faults {
		f := &c.a.Faults[i]
		if f.Seq >= o.inv && (f.Kind.Crash() || f.Kind == checks.Operate || f.Kind == checks.Stop) {
			return true
		}
	}
	return p.allowedBy(max(o.acked, 0), o) != nil
}

// followsEarlyRecord reports whether the connection of an acks=0 record may have been closed because of an
// earlier request: the same producer has just lost a record for a partition whose leader may not have been ready.
// The broker does not read the requests after that one (KafkaApis.handleProduceRequest).
func (c *checker) followsEarlyRecord(o *op) bool {
	since := o.at.Add(-c.a.Timeouts.WithDefaults().Slack)
	for _, e := range c.ops.All() {
		if e.acks == 0 && e.floor < 0 && e.first < 0 && e.id.Instance() == o.id.Instance() && e.inv < o.comp && e.comp >= 0 && c.h.At(e.comp).At >= since {
			return true
		}
	}
	return false
}

// lostAcks0 handles a missing acks=0 record. Without faults and leader changes none may be missing. An
// exception is the time until a client has observed a committed offset of the partition. Until then the
// broker may not know yet that it is the leader, and closes the connection of an acks=0 request.
func (c *checker) lostAcks0(p *part, pos int32) {
	o := c.ops.At(pos)
	if c.faulty || p.changes() > 0 || o.floor < 0 || c.followsEarlyRecord(o) {
		c.add(tallyZero, p, o.acked, o)
		return
	}
	done := c.h.At(o.comp)
	c.design.acksZero.FailWith(done.Seq, done.At, &checks.Subject{Partition: p.name}, []checks.Evidence{c.event(o.inv), Describe(done)},
		"%v was sent with acks=0 to %s, but it is not in the final log, although there was no fault and no leader change",
		o.id, p.name)
}

// orderOfUnknown checks L4 for records that were found although no acknowledgement contained their
// offset.
func (c *checker) orderOfUnknown(p *part, o *op) {
	if o.first < 0 || o.class == ok && o.acked >= 0 {
		return
	}
	c.r.l4.Evaluated++
	if floor := p.clamp(o.floor, c.h.Len()); o.first <= floor {
		c.r.l4.As("below-committed").FailWith(c.seq, c.ev.At, p.objects(o.first), []checks.Evidence{c.event(o.inv), c.firstObservation(p, o.first, 0)},
			"%v is in %s at offset %d, but offset %d had been committed before it was sent",
			o.id, p.name, o.first, floor)
	}
}

// finishDelivered checks L7: the final log has all records that consumers received.
func (c *checker) finishDelivered(p *part) {
	check := func(o int64, pos, delivered int32) {
		if o >= p.dumpEnd && int64(delivered) > p.dumpSeq {
			return // the produce was still in progress; the final read had a lower end offset
		}
		c.r.l7.Evaluated++
		if o < p.hidden || o < p.first && c.mayBeDeleted(p, o, c.ops.At(pos), p.dumpedAt) {
			return
		}
		if _, survived := p.survived(o, pos); survived || c.compacted(p, pos, o) || p.allowedBy(o, c.ops.At(pos)) != nil ||
			c.marks.Excuse("L7", 0, p.key, marks.All) {
			return
		}
		seen := c.h.At(int64(delivered) - 1)
		c.r.l7.As("missing").FailWith(seen.Seq, seen.At, p.objects(o), []checks.Evidence{c.event(c.ops.At(pos).inv), Describe(seen), c.inFinalLog(p, o)},
			"%v was delivered from %s at offset %d, but there the final log has %s", c.id(pos), p.name, o, c.content(p, o))
	}
	for o, s := range p.slots.All() {
		if s.op != 0 && s.delivered > 0 {
			check(o, s.op, s.delivered)
		}
	}
	for _, m := range p.mustExist {
		check(m.offset, m.op, m.delivered)
	}
}

// finishGaps checks L6: the records that a consumer skipped were not visible to it.
func (c *checker) finishGaps(p *part) {
	if p.gaps.Len() == 0 {
		return
	}
	vis, count := table.Table[int64, int32]{}, int32(0) // number of records below each offset
	vis.Append(0)
	for _, d := range p.dump.All() {
		if d.op != 0 {
			count++
		}
		vis.Append(count)
	}
	n := p.dump.Len()
	for _, g := range p.gaps.All() {
		c.r.l6.Evaluated++
		if p.inEnded(g) {
			continue
		}
		e := c.h.At(g.seq)
		// At that time the log may have started after the gap. The final reader may have started
		// earlier and still read the records in the gap.
		begins := e.Kind == history.Positioned && e.Why == history.WhyReset && p.mayDelete()
		to := g.to
		if !begins {
			to = min(to, p.first)
		}
		if o, found := c.firstRequired(p, g.from, to, e); found {
			c.r.l6.As("skipped-deleted").FailWith(e.Seq, e.At, p.objects(o), []checks.Evidence{Describe(e)},
				"%v moved in %s from offset %d to %d and skipped the record at offset %d, but neither retention nor DeleteRecords permits its deletion",
				checks.Session(g.session), p.name, g.from, g.to, o)
		} else if skipped := vis.Get(min(g.to, n)) - vis.Get(min(g.from, n)); skipped > 0 && !begins {
			o := g.from
			for p.dump.At(o).op == 0 {
				o++
			}
			c.r.l6.As("skipped").FailWith(e.Seq, e.At, p.objects(o), []checks.Evidence{Describe(e)},
				"%v moved in %s from offset %d to %d and skipped %d records; the first one is %v at offset %d",
				checks.Session(g.session), p.name, g.from, g.to, skipped, c.id(p.dump.At(o).op), o)
		}
	}
}

// inEnded reports whether an era ended after a gap was seen, and the loss may have changed offsets in
// the gap.
func (p *part) inEnded(g *gap) bool {
	return slices.ContainsFunc(p.ends, func(c end) bool { return g.to > c.Offset && g.seq <= c.seen })
}

// finishStart checks where the final read of a described engine has begun. All records below that offset have one cause, so
// they are one violation.
func (c *checker) finishStart(p *part) {
	if c.a.Described && !p.topic.Compacted && len(p.ends) == 0 && !c.marks.Excuse("L8", 0, p.key, marks.All) && c.startsTooLate(p, c.h.At(p.dumpEndSeq), p.first) {
		p.hidden = p.first
	}
}

// finishLogGaps checks that the final log has no gap, unless the topic is compacted or transactional.
// Losses remove the end of a log, never the middle.
func (c *checker) finishLogGaps(p *part) {
	if !p.topic.Contiguous() {
		return
	}
	c.r.l3.Evaluated++
	end := c.h.At(p.dumpSeq)
	if o, found := c.removals.FirstRequired(p.key, p.topic.Retention, 0, p.first, p.dumpSeq, p.dumpedAt); found && len(p.ends) == 0 &&
		!c.a.Described && !c.marks.Excuse("L3", 0, p.key, marks.All) {
		c.r.l3.Fail(p.dumpSeq, end.At, p.objects(o), "the final log of %s starts at offset %d, but neither retention nor DeleteRecords permits the deletion of the record at offset %d",
			p.name, p.first, o)
	}
	for o := p.first; o < p.dumpEnd; o++ {
		if p.dump.Get(o).op != 0 {
			continue
		}
		c.design.gaps.Fail(p.dumpSeq, c.h.At(p.dumpSeq).At, p.objects(o),
			"the final log of %s has no record at offset %d, but it ends at offset %d", p.name, o, p.dumpEnd)
		return
	}
}

// finishOrder checks L4: acknowledged records of one producer have the order in which they were sent,
// if the producer is idempotent or had one request in flight.
func (c *checker) finishOrder(p *part) {
	type seen struct {
		pos     int32
		counter uint64
		first   uint64 // counter of the first record of the producer in this log
	}
	highest := make([]seen, len(c.byID))
	for o, d := range p.dump.All() {
		pos := d.op
		if pos == 0 {
			continue
		}
		s := c.ops.At(pos)
		if s.class != ok || s.acked != o || s.acks == 0 {
			continue // a late copy of a resent batch may be anywhere
		}
		h := &highest[s.id.Instance()]
		n := s.id.Counter()
		if h.pos == 0 || n > h.counter {
			if h.pos == 0 {
				h.first = n
			}
			*h = seen{pos, n, h.first}
			continue
		}
		// An era end may have removed all records of the producer. A broker without producer state accepts
		// any sequence number (KAFKA-14359), so a resent batch may be after later ones.
		if resent := c.resentAfterLater(pos, h.pos, n < h.first); resent || s.attempts > 1 && (p.endsBelow(o) || p.StateExpired) {
			kind := tallyReorder
			if resent {
				kind = tallyResentLater
			}
			c.add(kind, p, o, s)
			*h = seen{pos: pos, counter: n, first: h.first}
			continue
		}
		first := c.ops.At(h.pos)
		// A record that was sent only once may have gone to an earlier leader. It may have waited there
		// in a queue until that broker led again, and was then appended after records that the leader
		// in between had received.
		overtaken := s.attempts != 1 || s.epoch < first.epoch || c.a.Described && (c.faulty || len(p.Epochs) > 1)
		if !s.idem && !s.serial && overtaken {
			c.add(tallyReorder, p, o, s)
			continue
		}
		e := c.h.At(s.comp)
		c.r.l4.As("producer-order").FailWith(e.Seq, e.At, p.objects(o), []checks.Evidence{c.event(s.inv), c.event(first.inv), c.event(first.comp), Describe(e)},
			"%v was sent before %v, but is after it in %s (offsets %d and %d), although the producer %s",
			s.id, first.id, p.name, o, first.acked, checks.Words(whyOrdered(s)))
	}
	c.r.l4.Evaluated++
}

// resentAfterLater reports whether a producer like Java's may have written a record after a later one,
// because it resent the record with another sequence number (case I). Either the record is also in the
// log before the later one (KAFKA-14034), or the log had no earlier record of the producer, so the
// broker accepted any sequence number (KAFKA-14359). A careful producer resends only after an unknown outcome.
func (c *checker) resentAfterLater(pos, later int32, first bool) bool {
	o, below := c.ops.At(pos), c.ops.At(later).acked
	if !o.idem || !o.moved || o.careful && !o.renumbered {
		return false
	}
	return first && !o.careful || o.first < below || slices.ContainsFunc(c.again[pos], func(at int64) bool { return at < below })
}

// endsBelow reports whether an era ended at or below an offset.
func (p *part) endsBelow(offset int64) bool {
	return slices.ContainsFunc(p.ends, func(e end) bool { return e.Offset <= offset })
}

func whyOrdered(o *op) string {
	if o.idem {
		return "is idempotent"
	}
	if !o.serial {
		return "sent the first one only once, to the same leader"
	}
	return "has one request in flight at most"
}

// content describes the record at an offset of the final log.
func (c *checker) content(p *part, o int64) *checks.Sentence {
	if o < 0 || o >= p.dumpEnd {
		return checks.Say("no record (the log ends at offset %d)", p.dumpEnd)
	}
	if o >= p.dump.Len() || p.dump.At(o).op == 0 {
		return checks.Say("no record")
	}
	return checks.Say("%v of leader epoch %d", c.id(p.dump.At(o).op), p.dump.At(o).epoch)
}

func (c *checker) inFinalLog(p *part, o int64) checks.Evidence {
	return checks.Evidence{Seq: -1, Text: fmt.Sprintf("final log of %s at offset %d: %s", p.name, o, c.content(p, o))}
}

func (c *checker) finishTallies() {
	for i := range c.eras {
		t := &c.eras[i]
		cause := "a replica without these committed records became leader (see the allowed losses)"
		if t.name == checks.CaseRestoredRecords {
			cause = "these records had been deleted, and a new leader has uncommitted records at their offsets"
		}
		c.res.Allowed = append(c.res.Allowed, checks.Allowed{
			Case: t.name, What: "lost", Count: t.count, Explanation: checks.Explained(cause, t.record, t.example),
		})
	}
	for k := range c.tally {
		t := &c.tally[k]
		if t.count == 0 {
			continue
		}
		a := tallies[k]
		a.Count, a.Explanation = t.count, checks.Explained(a.Sentence, t.record, t.example)
		c.res.Allowed = append(c.res.Allowed, a)
	}
}
