package partlog

import (
	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/removal"
	"trial/clock"
	"trial/engine/kafka/weakness"
)

// mayDelete reports whether records at the start of the log may be deleted: by retention, or by a
// DeleteRecords request.
func (p *part) mayDelete() bool { return p.topic.Retention.Any() || p.deletes }

// firstOffset returns the first offset of the final log.
func (c *checker) firstOffset(p *part) int64 {
	if !p.mayDelete() && !c.a.Described {
		return 0
	}
	for o, d := range p.dump.All() {
		if d.op != 0 {
			return o
		}
	}
	return p.dumpEnd
}

// mayBeDeleted reports whether retention or DeleteRecords may have deleted the record at an offset by the given
// time (case G).
func (c *checker) mayBeDeleted(p *part, offset int64, o *op, at clock.Instant) bool {
	return p.mayDelete() && c.removals.MayBeGone(p.key, p.topic.Retention, offset,
		removal.Sent{At: o.since, Seq: o.inv}, at)
}

// firstRequired returns a record in [from, to) that must still have existed at event e.
func (c *checker) firstRequired(p *part, from, to int64, e *history.Event) (offset int64, found bool) {
	if !p.mayDelete() {
		return 0, false // other rules check that all records exist
	}
	return c.firstUndeleted(p, from, to, e)
}

// firstUndeleted is firstRequired, also for a log from which nothing may be deleted.
func (c *checker) firstUndeleted(p *part, from, to int64, e *history.Event) (offset int64, found bool) {
	for offset, found = c.removals.FirstRequired(p.key, p.topic.Retention, from, to, e.Seq, e.At); found && (p.topic.Compacted || len(p.ends) > 0); {
		// After an era end, the marker of a transaction may be at the offset of a lost record.
		s := p.slot(offset)
		if s.op != 0 && !s.weak && p.allowedBy(offset, c.ops.At(s.op)) == nil && !(p.topic.Compacted && c.goneBy(p, s.op, offset, e)) {
			break
		}
		offset, found = c.removals.FirstRequired(p.key, p.topic.Retention, offset+1, to, e.Seq, e.At)
	}
	return offset, found
}

// copyDeleted reports whether a second copy of a record is allowed because its first copy was deleted
// from the log. A replica that then started with an empty log has no state of the producer and accepts
// the retry (case H).
func (c *checker) copyDeleted(p *part, o *op) bool {
	return p.mayDelete() && o.attempts > 1 && (c.mayHaveMoved(p) || p.Moved) && c.mayBeDeleted(p, o.first, o, c.ev.At)
}

// deletion is an acknowledged DeleteRecords request.
type deletion struct {
	requested   int64 // event of the request
	requestedAt clock.Instant
	seq         int64 // event of the response
	to          int64
	clientEpoch int32 // leader epoch that the client had in its metadata
	epoch       int32 // last leader epoch that the responding leader led
}

// onDeleted stores an acknowledged deletion.
func (c *checker) onDeleted(e *history.Event) {
	q := c.queries[e.Op]
	delete(c.queries, e.Op)
	if q == nil || e.Outcome != history.OK || e.LeaderEpoch < 0 {
		return
	}
	p := &c.parts[q.part]
	c.r.l11.Evaluated++
	if e.Offset < q.offset {
		c.r.l11.FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{c.event(q.seq), Describe(e)},
			"DeleteRecords for %s up to offset %d succeeded, but the response has low watermark %d", p.name, q.offset, e.Offset)
	}
	p.deleted = append(p.deleted, deletion{q.seq, c.h.At(q.seq).At, e.Seq, max(q.offset, e.Offset), e.LeaderEpoch, p.lastEpochLed(e.LeaderEpoch)})
}

// checkDeleted checks L11 on a response that shows that records from offset `from` on are readable.
func (c *checker) checkDeleted(p *part, e *history.Event, q *query, from int64) {
	if len(p.ends) > 0 {
		return // an older log may have been restored
	}
	for _, d := range p.deleted {
		if from < d.to && d.seq < q.seq {
			if cause, ok := c.whyRestored(p, d, q.epoch, e); ok && c.res.Findings.Excuse(weakness.RestoredRecords, "L11") {
				c.countRestored(p, checks.Range{From: from, To: d.to}, cause)
				continue
			}
		}
		if d.seq >= q.seq || q.epoch < d.epoch {
			continue // the query was sent before the deletion was acknowledged, or a deposed leader responded
		}
		c.r.l11.Evaluated++
		if from >= d.to || p.nonISRLeader(d.epoch, q.epoch) {
			continue
		}
		c.r.l11.FailWith(e.Seq, e.At, p.objects(from), append([]checks.Evidence{c.event(d.seq)}, c.queryEvents(q)...),
			"the leader in leader epoch %d returns records of %s from offset %d on, but DeleteRecords had deleted all records below offset %d before",
			q.epoch, p.name, from, d.to)
		return
	}
}

// whyRestored returns the tally of the form of case S that lets the leader of an epoch serve deleted records at event e.
func (c *checker) whyRestored(p *part, d deletion, epoch int32, e *history.Event) (cause int, ok bool) {
	if c.mayRestore(p, d.clientEpoch, epoch, d.requested, e.Seq) {
		return tallyRestored, true
	}
	return tallyMissedDeletion, c.mayHaveMissed(p, d.clientEpoch, epoch, d.requestedAt)
}

// countRestored counts deleted offsets that a leader serves again (case S).
func (c *checker) countRestored(p *part, r checks.Range, cause int) {
	n, was := r.To-r.From, p.restored
	if both := min(r.To, was.To) - max(r.From, was.From); both > 0 {
		n -= both
		r = checks.Range{From: min(r.From, was.From), To: max(r.To, was.To)}
	}
	p.restored = r
	if n > 0 {
		t := &c.tally[cause]
		t.count += n
		if t.example == "" {
			t.example = p.at(r.From)
		}
	}
}

// checkEarliest checks an earliest offset on a topic whose log start may advance. It must not go back
// within a leader epoch, and all records below it must be deleted by policy or request.
func (c *checker) checkEarliest(p *part, e *history.Event, q *query) {
	for _, m := range q.earliest {
		if m.epoch == q.epoch && m.value > q.value {
			c.design.offsets.FailWith(e.Seq, e.At, p.objects(q.value), []checks.Evidence{c.event(q.seq), Describe(e)},
				"the earliest offset of %s decreased within leader epoch %d: a query returned %d, but an earlier one had returned %d", p.name, q.epoch, q.value, m.value)
		}
	}
	if !c.a.Described { // else onResponse has checked it
		c.startsTooLate(p, e, q.value)
	}
}

// startsTooLate checks that all records below the start of a log may be deleted, and reports whether that is violated.
func (c *checker) startsTooLate(p *part, e *history.Event, start int64) bool {
	o, found := c.firstUndeleted(p, 0, start, e)
	if found {
		c.r.l8.As("starts-late").FailWith(e.Seq, e.At, p.objects(o), []checks.Evidence{Describe(e)},
			"the log of %s starts at offset %d, but neither retention nor DeleteRecords permits the deletion of the record at offset %d", p.name, start, o)
	}
	return found
}

// checkReset checks an offset reset of a consumer when the log start may have advanced past its position.
func (c *checker) checkReset(p *part, e *history.Event, was int64) {
	if o, found := c.firstRequired(p, was, was+1, e); found {
		c.r.l6.As("out-of-range").FailWith(e.Seq, e.At, p.objects(o), []checks.Evidence{Describe(e)},
			"%v got an out-of-range error for %s at offset %d, but neither retention nor DeleteRecords permits the deletion of that record",
			checks.Session(e.Session), p.name, was)
	} else if e.Offset > was {
		p.skip(was, e)
	}
}
