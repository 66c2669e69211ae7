package partlog

import (
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/table"
)

// keyed stores the position of a send under its key, if the topic is compacted.
func (p *part) keyed(pos int32, key uint64) {
	if !p.topic.Compacted || key == 0 {
		return
	}
	if p.keys == nil {
		p.keys = map[uint64][]int32{}
	}
	p.keys[key] = append(p.keys[key], pos)
}

// aborted reports whether the transaction of a record may have been aborted. Compaction deletes all
// records of an aborted transaction, whatever their keys.
func (c *checker) aborted(p *part, pos int32) bool {
	txn := c.ops.At(pos).txn
	return txn != 0 && (c.commits[txn] == 0 || c.mayReopen(p, pos))
}

// mayReopen reports whether a partition may lack a commit marker, which was never written or was lost,
// perhaps with the decision in the log of the coordinator. The transaction is then open again in the partition, and
// its coordinator can abort it. Compaction deletes its records then, although they had already replaced older records.
func (c *checker) mayReopen(p *part, pos int32) bool {
	o := c.ops.At(pos)
	marked := func(offset int64) bool { return c.marks.Excuse("T1", 0, p.key, offset) }
	if o.acked < 0 && o.first < 0 { // its offset is unknown, so any mark may cover it
		marked = func(int64) bool {
			return slices.ContainsFunc(c.a.Unmarked, func(u checks.Weakness) bool { return u.Part == p.key })
		}
	}
	return o.txn != 0 && (len(p.ends) > 0 || c.logs[checks.TxnLog] != checks.Complete || marked(max(o.acked, o.first)))
}

// old reports whether min.compaction.lag.ms of a record had passed at the given time. Kafka compares
// timestamps in milliseconds.
func (c *checker) old(t *checks.Topic, sent, at clock.Instant) bool {
	return c.a.Jumps.Wall(sent).Ms()+t.MinLag.Ms() <= c.a.Jumps.Wall(at).Ms()
}

// expired reports whether a tombstone may have been deleted at the given time. The log cleaner keeps it
// for delete.retention.ms after the first cleaning.
func (c *checker) expired(t *checks.Topic, sent, at clock.Instant) bool {
	return c.a.Jumps.Wall(sent).Ms()+t.MinLag.Ms()+t.DeleteRetention.Ms() <= c.a.Jumps.Wall(at).Ms()
}

// above reports whether a record may be in the log above an offset. Each attempt may have written one
// copy of it (case H).
func (c *checker) above(p *part, pos int32, offset int64) bool {
	o := c.ops.At(pos)
	switch {
	case o.class == failed, o.acked >= 0 && &c.parts[o.part] != p: // or it is in a deleted topic with the same name
		return false
	case o.acked < 0 && o.first < 0, c.anywhere(pos, func(at int64) bool { return at > offset }):
		return true
	}
	return o.attempts > o.copies && o.attempts > 1 && (!o.idem || o.renumbered || o.disputed || p.stateLost(o))
}

// anywhere reports whether f is true for one of the offsets at which a record was seen.
func (c *checker) anywhere(pos int32, f func(int64) bool) bool {
	o := c.ops.At(pos)
	return o.acked >= 0 && f(o.acked) || o.first >= 0 && f(o.first) || slices.ContainsFunc(c.again[pos], f)
}

// compacted reports whether the record may be missing in the final log because of compaction (case G).
// Either a later record of its key is there, or the key was deleted by a tombstone that is old enough
// to be gone, too. offset is -1 if it is unknown.
func (c *checker) compacted(p *part, pos int32, offset int64) bool {
	if !p.topic.Compacted {
		return false
	}
	if c.ops.At(pos).key == 0 || c.aborted(p, pos) {
		return true // without a key: written before the topic was compacted, because a compacted topic rejects such records
	}
	at := c.h.At(c.h.Len() - 1).At
	later := func(k int32) func(int64) bool {
		return func(o int64) bool {
			_, survived := p.survived(o, k)
			return survived && o > offset
		}
	}
	for _, k := range slices.Backward(p.keys[c.ops.At(pos).key]) { // the latest record has probably replaced it
		o := c.ops.At(k)
		switch {
		case k != pos && !c.above(p, k, offset):
		case o.tombstone && c.expired(&p.topic, o.since, at):
			return true
		case !c.old(&p.topic, o.since, at):
		case c.anywhere(k, later(k)):
			return true
		case k == pos:
		case c.mayReopen(p, k):
			return true
		case o.acked >= 0 && p.allowedBy(o.acked, o) != nil, c.mayBeDeleted(p, max(o.acked, o.first), o, at):
			return true
		}
	}
	return false
}

// finishSkipped checks L6 on a compacted log: each record that a consumer skipped may have been deleted
// at that time. Every replica is compacted separately, so the final log may still have the record.
func (c *checker) finishSkipped(p *part) {
	first := table.Table[int64, int64]{} // 1 + the event at which the offset was first skipped
	for _, g := range p.gaps.All() {
		for o := g.from; !p.inEnded(g) && o < min(g.to, p.slots.Len()); o++ {
			if seq := first.Get(o); seq == 0 || seq > g.seq+1 {
				first.Put(o, g.seq+1)
			}
		}
	}
	for o, seq := range first.All() {
		s := p.slots.At(o)
		if *seq == 0 || s.op == 0 || s.weak {
			continue
		}
		c.r.l6.Evaluated++
		e := c.h.At(*seq - 1)
		if e.Committed && c.aborted(p, s.op) || c.goneBy(p, s.op, o, e) || c.mayBeDeleted(p, o, c.ops.At(s.op), e.At) {
			continue
		}
		c.r.l6.As("compacted-early").FailWith(e.Seq, e.At, p.objects(o), []checks.Evidence{c.event(c.ops.At(s.op).inv), Describe(e)},
			"%v skipped %v in %s at offset %d, but compaction could not have removed it yet: min.compaction.lag.ms had not passed for any later record with its key",
			checks.Session(e.Session), c.id(s.op), p.name, o)
	}
}

// goneBy reports whether compaction may have deleted a record before event seen.
func (c *checker) goneBy(p *part, pos int32, offset int64, seen *history.Event) bool {
	if seen.At < p.topic.CompactedFrom {
		return false
	}
	if o := c.ops.At(pos); o.key == 0 || c.aborted(p, pos) || o.tombstone && c.expired(&p.topic, o.since, seen.At) {
		return true
	}
	same := p.keys[c.ops.At(pos).key]
	// Any record that was sent before the event may have replaced it, but probably one of the next with its key.
	next, _ := slices.BinarySearch(same, pos)
	replaces := func(k int32) bool {
		o := c.ops.At(k)
		return o.inv < seen.Seq && c.above(p, k, offset) && c.old(&p.topic, o.since, seen.At)
	}
	return slices.ContainsFunc(same[next:], replaces) || slices.ContainsFunc(same[:next], replaces)
}
