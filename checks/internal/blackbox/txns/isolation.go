package txns

import (
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/engine/kafka/weakness"
)

// cursor is the position of a consumer session.
type cursor struct {
	part int32 // index + 1; 0 none
	next int64
}

// gap is a range of offsets that a read_committed session skipped, from up to, but without, to.
type gap struct {
	from, to int64
	seq      int64
	session  int32
}

// onDelivered checks T2: a read_committed consumer gets a record only after a client has requested the
// commit of its transaction.
func (c *checker) onDelivered(e *history.Event) {
	pos := c.find(e.Record)
	pi := c.part(e)
	if c.a.Described && (e.Bad != "" || e.Foreign) {
		*c.cursor(e.Session) = cursor{} // the record is unknown, but the session has not skipped its offset
	}
	if !e.Committed || e.Bad != "" || pos == 0 || c.records.At(pos).part != pi {
		return
	}
	p, r := &c.parts[pi], c.records.At(pos)
	if c.a.Misplaced(p.name, e.Offset, e.Seq) {
		*c.cursor(e.Session) = cursor{} // the next offset of the session is unknown
		return
	}
	r.reader = e.Client + 1
	if p.shared && !p.compacted {
		c.r.t3.Evaluated++
		if at := c.cursor(e.Session); at.part == pi+1 && e.Offset > at.next {
			p.gaps.Append(gap{at.next, e.Offset, e.Seq, e.Session})
		}
	}
	if at := c.cursor(e.Session); p.compacted && at.part == pi+1 && e.Offset > at.next {
		c.skip(e, checks.Range{From: at.next, To: e.Offset})
	}
	*c.cursor(e.Session) = cursor{pi + 1, e.Offset + 1}
	if r.txn == 0 || min(p.ended, c.coordinated) <= e.Seq || c.marks.Excuse("T2", 0, p.key, e.Offset) {
		return
	}
	c.r.t2.Evaluated++
	t := &c.txns[r.txn]
	if t.commit < 0 {
		c.r.t2.As("open").FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{c.event(t.begun), c.event(r.inv), c.event(t.last), c.event(e.Seq)},
			"a read_committed consumer got %v from %s at offset %d, but no client had requested the commit of its transaction %d", r.id, p.name, e.Offset, t.name)
		return
	}
	if t.read < 0 {
		t.read = e.Seq
	}
}

func (c *checker) onPositioned(e *history.Event) {
	pi := c.part(e)
	if at, p := c.cursor(e.Session), &c.parts[pi]; e.Committed && (e.Why == history.WhyReset || e.Why == history.WhyTruncation) && at.part == pi+1 && e.Offset > at.next && p.complete {
		// Offsets of a deleted topic count from Config.FirstOffset, and those of the new topic from 0. So a position that is
		// truncated from the old topic to the new one can look like a move forward.
		old := e.Why == history.WhyTruncation && slices.ContainsFunc(c.parts[:pi], func(o part) bool { return o.name == p.name })
		excused := old && c.findings.Excuse(weakness.DeletedTopic, "T3")
		if !excused {
			p.gaps.Append(gap{at.next, e.Offset, e.Seq, e.Session})
		}
	}
	if (e.Why == history.WhyReset || e.Why == history.WhyPolicy) && !c.parts[pi].complete {
		c.skip(e, checks.Range{To: e.Offset}) // the log started here, at least on that leader
	}
	if at := c.cursor(e.Session); e.Why == history.WhyReset && at.part == pi+1 && e.Offset < at.next && at.next < c.parts[pi].deletable {
		c.rewind(e, at.next)
	}
	*c.cursor(e.Session) = cursor{pi + 1, e.Offset}
	if e.Why == history.WhyRecreated && c.findings.Excuse(weakness.DeletedTopic, "T3") {
		*c.cursor(e.Session) = cursor{} // the position need not exist in the new topic
	}
	c.onFirstPosition(e)
}

func (c *checker) cursor(session int32) *cursor {
	session = max(session, 0)
	for int32(len(c.cursors)) <= session {
		c.cursors = append(c.cursors, cursor{})
	}
	return &c.cursors[session]
}

// finishStream checks T3: read_committed consumers get the same records as other consumers, except
// aborted ones.
func (c *checker) finishStream(p *part) {
	if !p.rc.done || p.ended < c.h.Len() {
		return
	}
	seen := make([]int32, len(p.rc.log)+1)
	for o, pos := range p.rc.log {
		seen[o+1] = seen[o]
		if pos == 0 || c.marks.Excuse("T3", 0, p.key, int64(o)) {
			continue
		}
		seen[o+1]++
		if other := p.ru.at(int64(o)); p.ru.done && other != pos && (other != 0 || p.complete && int64(o) < p.ru.end) {
			e := c.h.At(p.rc.seq)
			c.r.t3.As("reads-differ").FailWith(e.Seq, e.At, p.objects(int64(o)), []checks.Evidence{c.event(c.records.At(pos).inv)},
				"%s has at offset %d %v for read_committed consumers, but %s for read_uncommitted consumers", p.name, o, c.records.At(pos).id, c.content(other))
		}
	}
	n := int64(len(p.rc.log))
	for _, g := range p.gaps.All() {
		from := min(g.from, n)
		skipped := seen[min(g.to, n)] - seen[from]
		if skipped == 0 {
			continue
		}
		for seen[from+1] == seen[from] {
			from++
		}
		e := c.h.At(g.seq)
		c.r.t3.As("skipped").FailWith(e.Seq, e.At, p.objects(from), []checks.Evidence{c.event(c.records.At(p.rc.log[from]).inv), c.event(g.seq)},
			"%v moved in %s from offset %d to %d and skipped %d committed records; the first one is %v at offset %d",
			checks.Session(g.session), p.name, g.from, g.to, skipped, c.records.At(p.rc.log[from]).id, from)
	}
}

func (c *checker) content(pos int32) *checks.Sentence {
	if pos == 0 {
		return checks.Say("no record")
	}
	return checks.Say("%v", c.records.At(pos).id)
}
