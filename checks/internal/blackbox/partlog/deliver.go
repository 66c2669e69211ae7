package partlog

import (
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/marks"
	"trial/engine/kafka/weakness"
)

func (c *checker) onDelivered(e *history.Event) {
	p := &c.parts[c.part(e.Topic, e.Partition)]
	if e.Bad != "" && c.a.Damaged(p.name, e.Offset, e.Seq) && !c.sentToDeletedTopic(p, e) {
		c.r.l9.Evaluated++
		return // brokers send batches without checking them; the client detected the corruption and fetches again
	}
	if e.Bad == "" && c.a.Misplaced(p.name, e.Offset, e.Seq) {
		c.r.l9.Evaluated++
		*c.session(e.Session) = session{part: -1, next: -1, epoch: -1} // the next offset of the session is unknown
		return
	}
	c.res.Stats.Delivered++
	c.checkWanted(p, e)
	if e.Foreign {
		c.advance(p, e)
		return
	}
	pos := c.checkRecord(p, e)
	if c.a.Described && e.Bad != "" { // the consumer passes a corrupt value, and fetches a corrupt batch again
		*c.session(e.Session) = session{part: -1, next: -1, epoch: -1}
		return
	}
	old := p.fromEndedEra(e)
	if pos != 0 && !old {
		p.detectEnd(e, pos)
		c.endEras(p, e)
	}
	c.advance(p, e)
	if pos == 0 || old {
		return // a deposed leader may still return records that the new era does not have
	}
	if e.LeaderEpoch < 0 && p.ambiguous(e.Offset, c.ops.At(pos).inv, e.Seq) {
		return
	}
	c.r.l7.Evaluated++
	c.observe(p, e.Offset, pos, e.LeaderEpoch, int32(e.Seq)+1)
	p.maxAcked = max(p.maxAcked, e.Offset)
}

// checkRecord checks L9 and L5 for a record that a client read. It returns the position of the send in
// ops, or 0 if the record cannot be checked further.
func (c *checker) checkRecord(p *part, e *history.Event) int32 {
	c.r.l9.Evaluated++
	if e.Bad != "" && !c.sentToDeletedTopic(p, e) {
		FailCorrupt(c.r.l9, p.name, e)
		return 0
	}
	if e.Offset < 0 || e.Offset >= c.limit {
		c.r.l9.As("invalid-offset").FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{Describe(e)}, "a record read from %s has the invalid offset %d", p.name, e.Offset)
		return 0
	}
	pos := c.find(e.Record)
	if pos == 0 {
		c.r.l9.As("never-sent").FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{Describe(e)}, "%v was read from %s at offset %d, but no client had sent it",
			e.Record, p.name, e.Offset)
		return 0
	}
	o := c.ops.At(pos)
	if &c.parts[o.part] != p && o.inherited && c.parts[o.part].name == p.name {
		return 0 // an earlier attempt is in the deleted topic, which an outdated broker still serves
	}
	if &c.parts[o.part] != p {
		c.r.l9.As("wrong-partition").FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{c.event(o.inv), Describe(e)}, "%v was sent to %s, but read from %s",
			o.id, c.parts[o.part].name, p.name)
		return 0
	}
	c.intact(p, e, o)
	c.r.l5.Evaluated++
	if o.class == failed {
		seen := o.first
		o.first = e.Offset
		c.failedRead(o, e.Seq)
		o.first = seen
	}
	return pos
}

// FailCorrupt reports a read of a corrupt record as a violation of L9.
func FailCorrupt(l9 *checks.Rule, partition string, e *history.Event) {
	l9.As("corrupt").FailWith(e.Seq, e.At, checks.AtOffset(partition, e.Offset), []checks.Evidence{Describe(e)},
		"the record read from %s at offset %d is corrupt: %s", partition, e.Offset, checks.Words(e.Bad))
}

// sentToDeletedTopic reports whether the record was sent to a deleted topic of the same name. Java's producer
// sends waiting records to the new topic (case R). The record then belongs to this topic.
func (c *checker) sentToDeletedTopic(p *part, e *history.Event) bool {
	pos := c.find(e.Record)
	if pos == 0 || e.Bad != history.Misplaced {
		return false
	}
	o := c.ops.At(pos)
	if was := &c.parts[o.part]; was == p || was.name != p.name || o.careful {
		return &c.parts[o.part] == p
	}
	o.part, o.inherited = c.index[p.key], true
	o.acked, o.first, o.floor, o.copies = -1, -1, -1, 0
	c.add(tallyInherited, p, e.Offset, o)
	return true
}

// intact checks the part of L9 about key, headers and timestamp. The topic configuration decides
// whether the producer or the leader sets the timestamp.
func (c *checker) intact(p *part, e *history.Event, o *op) {
	rule := c.r.l9.As("key-or-headers")
	fail := func(format string, args ...any) {
		args = append([]any{o.id, p.name, e.Offset}, args...)
		rule.FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{c.event(o.inv), Describe(e)}, "%v in %s at offset %d "+format, args...)
	}
	if e.Label != o.label {
		fail("has another key or other headers than when it was sent")
		return
	}
	if o.ms == 0 {
		return
	}
	rule = c.design.timestamps.As("timestamp")
	sent := c.a.Jumps.Wall(o.at)
	passed := c.a.Jumps.Wall(e.At).Ms() - sent.Ms()
	from := o.ms // the time of the send
	if epoch := c.a.EpochMs; epoch != 0 {
		from = epoch + sent.Ms()
	}
	skew := c.a.ClockSkew.Ms()
	appended := e.Timestamp >= from-skew && e.Timestamp <= from+passed+1+skew
	switch {
	case p.topic.TimeTypeChanges:
		if e.Timestamp != o.ms && !appended {
			fail("has timestamp %d, which is neither that of the producer, %d, nor the time of its append", e.Timestamp, o.ms)
		}
	case !p.topic.AppendTime && e.Timestamp != o.ms:
		fail("has timestamp %d, but it was sent with timestamp %d", e.Timestamp, o.ms)
	case p.topic.AppendTime && !appended:
		fail("has timestamp %d, which cannot be the time of its append (LogAppendTime): it was sent at %d and read %d ms later", e.Timestamp, from, passed)
	}
}

// advance updates the position of a consumer and checks that it does not go back (L6). Skipped offsets
// are checked at the end.
func (c *checker) advance(p *part, e *history.Event) {
	s := c.session(e.Session)
	pi := c.last
	if s.part != pi {
		*s = session{part: pi, next: -1, epoch: -1}
	}
	for i := range p.ends {
		if ended := &p.ends[i]; s.epoch < ended.Epoch && ended.Epoch <= e.LeaderEpoch && s.next > ended.Offset {
			s.next = -1 // the session continues in the new era, where its position may be above the log end
		}
	}
	c.r.l6.Evaluated++
	if s.next >= 0 {
		if e.Offset < s.next {
			c.r.l6.As("repeated").FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{Describe(e)},
				"%v got a record from %s at offset %d, but its position was already %d", checks.Session(e.Session), p.name, e.Offset, s.next)
		} else if e.Offset > s.next {
			p.skip(s.next, e)
		}
	}
	if e.LeaderEpoch >= 0 && e.LeaderEpoch < s.epoch && s.next >= 0 && e.Offset >= s.next && len(p.ends) == 0 {
		c.design.risingEpochs.FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{Describe(e)},
			"leader epoch %d of the record in %s at offset %d is lower than leader epoch %d, which %v got at a lower offset",
			e.LeaderEpoch, p.name, e.Offset, s.epoch, checks.Session(e.Session))
	}
	s.next = e.Offset + 1
	s.epoch = e.LeaderEpoch
}

// skip stores that a consumer did not get the offsets from next to the offset of e.
func (p *part) skip(next int64, e *history.Event) {
	if e.Committed && p.topic.Transactional && !p.topic.Compacted {
		return // aborted records are not visible to it; rule T3 checks the rest
	}
	p.gaps.Append(gap{next, e.Offset, e.Seq, e.Session})
}

func (c *checker) session(id int32) *session {
	if id < 0 {
		id = 0
	}
	for int32(len(c.sessions)) <= id {
		c.sessions = append(c.sessions, session{part: -1, next: -1, epoch: -1})
	}
	return &c.sessions[id]
}

// onPositioned checks position changes that the application did not request.
func (c *checker) onPositioned(e *history.Event) {
	p := &c.parts[c.part(e.Topic, e.Partition)]
	c.endSeek(p, e)
	s := c.session(e.Session)
	was, next := s.next, e.Offset
	if s.part != c.last {
		was = -1
	}
	// The validation of a position from a deleted topic returns the end of a leader epoch, which need not be committed.
	carried := e.Why == history.WhySeek || e.Why == history.WhyTruncation && was < 0
	old := e.Why == history.WhyRecreated || p.replaces && (e.Why == history.WhyStart || carried && e.Offset > p.maxAcked+1)
	if old && c.res.Findings.Excuse(weakness.DeletedTopic, "L6") {
		next = -1 // the position, or the committed offset, may be from the deleted topic, and need not exist in the new one
	}
	*s = session{part: c.last, next: next, epoch: -1}
	switch {
	case was < 0:
		return
	case e.Why == history.WhyLatest && e.Offset < was: // a jump forward is allowed: the consumer is configured to skip records
	case e.Why != history.WhyReset && e.Why != history.WhyTruncation:
		return
	}
	c.r.l6.Evaluated++
	switch {
	case e.Offset == was || len(p.ends) > 0 || e.Offset < was && p.unknownTo(e.LeaderEpoch, was):
	case e.Offset < was && e.Lagging && c.res.Findings.Excuse(weakness.FollowerOffsetReset, "L6"):
	case e.Offset < was && c.marks.Excuse("L6", 0, p.key, marks.All): // offset queries use names, so a new topic may have answered
	case e.Why == history.WhyReset && p.mayDelete():
		c.checkReset(p, e, was)
	case e.Offset < was:
		c.r.l6.As("moved-back").FailWith(e.Seq, e.At, p.objects(was), []checks.Evidence{Describe(e)},
			"%v moved back in %s from offset %d to %d after %s, but no loss of records is allowed there",
			checks.Session(e.Session), p.name, was, e.Offset, checks.Words(resetName(e.Why)))
	default:
		p.skip(was, e)
	}
}

// unknownTo reports whether a deposed leader may return an out-of-range error for an offset, because the record
// before it has a newer leader epoch. Java's consumer then resets its position if the offset was committed
// without a leader epoch, so that it cannot require newer metadata (KIP-320).
func (p *part) unknownTo(epoch int32, offset int64) bool {
	if epoch < 0 {
		return false
	}
	for o := min(offset, p.slots.Len()) - 1; o >= 0; o-- {
		if s := *p.slots.At(o); s.op != 0 && !s.weak && s.epoch >= 0 {
			return s.epoch > epoch
		}
	}
	return false
}

func resetName(why string) string {
	if why != history.WhyTruncation {
		return "an out-of-range error"
	}
	return "a detected log truncation"
}

// fromEndedEra reports whether an event shows a record of an era that has ended.
func (p *part) fromEndedEra(e *history.Event) bool {
	return slices.ContainsFunc(p.ends, func(c end) bool {
		return e.Offset >= c.Offset && e.LeaderEpoch >= 0 && e.LeaderEpoch < c.Epoch && e.Seq >= c.seen
	})
}

// detectEnd detects an era end by a record that contradicts an earlier observation at its offset. The
// leader epoch cannot show this if the new log contains old records with low epochs.
func (p *part) detectEnd(e *history.Event, pos int32) {
	if len(p.ends) == 0 || e.Offset >= p.slots.Len() {
		return
	}
	s := *p.slots.At(e.Offset)
	if s.op == 0 || s.weak || s.op == pos && (s.epoch < 0 || e.LeaderEpoch < 0 || s.epoch == e.LeaderEpoch) {
		return
	}
	for i := range p.ends {
		c := &p.ends[i]
		switch {
		case e.Offset < c.Offset || e.Seq < c.FromSeq:
		case !c.passed:
			c.seen = min(c.seen, e.Seq)
			return
		case c.reusesEpochs(): // an offset may get another record more than once
			c.seen, c.passed = e.Seq, false
			return
		}
	}
}

// endEras removes the state of each ended era at the first event that shows the new era.
func (c *checker) endEras(p *part, e *history.Event) {
	for i := range p.ends {
		ended := &p.ends[i]
		if ended.passed || e.Seq < ended.seen {
			continue
		}
		ended.passed = true
		for o := ended.Offset; o < p.slots.Len(); o++ {
			if s := *p.slots.At(o); s.op != 0 && s.delivered > 0 {
				p.mustExist = append(p.mustExist, mustExist{o, s.op, s.delivered})
			}
			if s := *p.slots.At(o); s.op != 0 && !s.weak && c.ops.At(s.op).first == o {
				c.ops.At(s.op).first = -1 // it was removed with its era; if it returns, that counts as the first observation
				c.ops.At(s.op).copies = 0
			}
			*p.slots.At(o) = slot{epoch: -1}
		}
		p.maxAcked = min(p.maxAcked, ended.Offset-1)
		for k := range c.sessions {
			if s := &c.sessions[k]; s.part == c.last && s.next > ended.Offset {
				s.next, s.epoch = -1, -1
			}
		}
	}
}
