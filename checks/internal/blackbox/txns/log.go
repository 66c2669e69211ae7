package txns

import (
	"math"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/marks"
	"trial/clock"
	"trial/internal/data/table"
)

// part is the state of one partition.
type part struct {
	key   checks.Part
	name  string
	ended int64 // from this event on an era may have ended (lowest FromSeq of an era end)
	// complete: neither retention nor compaction nor DeleteRecords removes records. So a record that is
	// in one final read but not in the other was not visible to that reader.
	complete bool
	// deletable is the offset below which retention or DeleteRecords may have deleted records so far.
	deletable int64
	// compacted: each replica removes other records, so rule L6 checks what consumers skip.
	compacted bool
	shared    bool // the partition has transactional records
	ru, rc    dump
	gaps      table.Table[int, gap]
}

// dump is one final read of the partition.
type dump struct {
	log   []int32
	cur   []int32 // read in progress
	end   int64
	done  bool
	seq   int64 // event of the end of the read
	since int64 // the reader started at this event, so it queried the log end later
}

// at returns the record at an offset, or 0.
func (d *dump) at(offset int64) int32 {
	if offset < 0 || offset >= int64(len(d.log)) {
		return 0
	}
	return d.log[offset]
}

func (c *checker) part(e *history.Event) int32 {
	key := checks.Part{Topic: e.Topic, Partition: e.Partition}
	if int(c.latest) < len(c.parts) && c.parts[c.latest].key == key {
		return c.latest
	}
	i, found := c.index[key]
	if !found {
		i = int32(len(c.parts))
		c.index[key] = i
		t := c.a.Topic(e.Topic)
		c.parts = append(c.parts, part{
			key: key, name: c.a.Name(key),
			ended:    checks.EndedFrom(marks.Losses(c.a), func(p checks.Part) bool { return p == key }),
			complete: !t.Compacted && !t.Retention.BySize && !t.Removed, compacted: t.Compacted,
		})
		if t.Retention.Any() {
			c.parts[i].deletable = math.MaxInt64
		}
	}
	c.latest = i
	return i
}

func (c *checker) onDelete(e *history.Event) {
	p := &c.parts[c.part(e)]
	p.complete, p.deletable = false, max(p.deletable, e.Offset)
	if e.Offset < 0 { // up to the high watermark
		p.deletable = math.MaxInt64
	}
}

func (c *checker) onSend(e *history.Event) {
	pos := c.records.Len()
	r := record{id: e.Record, txn: c.txn(e.Txn), part: c.part(e), inv: e.Seq, acked: never, ru: never, rc: never}
	if e.From != 0 {
		r.from, r.at = c.find(e.From), e.Offset
	}
	if p := &c.parts[r.part]; p.complete && c.mayExpire(e) {
		p.complete = false
	}
	c.transferred(&r, e)
	if r.txn != 0 {
		c.parts[r.part].shared = true
		c.txns[r.txn].last = e.Seq
		r.fencer = c.fencer(e.Record.Instance())
		c.link(&r, e)
	}
	c.records.Append(r)
	c.opOf.Put(e.Op, pos)
	if n := e.Record.Counter(); n <= uint64(c.h.Len()) {
		c.byID.Put(e.Record.Instance(), n, pos)
	}
}

// mayExpire reports whether retention.ms permits the deletion of a sent record before the end of the history.
func (c *checker) mayExpire(send *history.Event) bool {
	keep := c.a.Topic(send.Topic).Retention
	return keep.ByTime && c.a.Jumps.Wall(c.h.At(c.h.Len()-1).At).Sub(c.a.Jumps.Wall(checks.SentAt(send, c.a.EpochMs))) > keep.Time-clock.Millisecond
}

func (c *checker) onSent(e *history.Event) {
	if e.Op <= 0 || e.Op >= c.opOf.Len() || *c.opOf.At(e.Op) == 0 {
		return
	}
	r := c.records.At(*c.opOf.At(e.Op))
	r.outcome = e.Outcome
	if r.txn != 0 {
		c.txns[r.txn].last = e.Seq
	}
	if e.Outcome != history.OK {
		return
	}
	r.acked = e.Offset
	if r.txn != 0 {
		c.txns[r.txn].parts++
		c.checkFenced(r.fencer, r.inv, e, "produce", "%v was acknowledged", r.id)
	}
}

// find returns the position of a record in records, or 0 if it was never sent.
func (c *checker) find(id history.RecordID) int32 { return c.byID.Get(id.Instance(), id.Counter()) }

// objects returns an offset of the partition, as the subject of a violation.
func (p *part) objects(offset int64) *checks.Subject { return checks.AtOffset(p.name, offset) }

func (c *checker) onDumped(e *history.Event) {
	p := &c.parts[c.part(e)]
	pos := c.find(e.Record)
	if e.Committed || e.Bad != "" || pos == 0 || &c.parts[c.records.At(pos).part] != p || e.Offset < 0 || e.Offset > 16*c.h.Len()+1<<20 {
		return // partlog reports what is wrong with the record
	}
	if e.Kind == history.Dumped {
		p.ru.cur = put(p.ru.cur, e.Offset, pos)
		return
	}
	c.r.t3.Evaluated++
	if e.Offset < int64(len(p.rc.cur)) {
		c.r.t3.As("final-read-order").FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{c.event(e.Seq)},
			"the final read of %s with read_committed returned offset %d after offset %d", p.name, e.Offset, len(p.rc.cur)-1)
	}
	p.rc.cur = put(p.rc.cur, e.Offset, pos)
}

func (c *checker) onDumpEnd(e *history.Event) {
	if e.Committed {
		return
	}
	p := &c.parts[c.part(e)]
	d := &p.ru
	if e.Kind == history.CommittedDumpEnd {
		d = &p.rc
	}
	if e.Why == "" {
		since, known := c.started[e.Client]
		if !known {
			since = e.Seq
		}
		*d = dump{log: d.cur, end: e.Offset, done: true, seq: e.Seq, since: since}
	}
	d.cur = nil
}

// place compares the two final reads of a record. It reports a record without a transaction that
// read_committed consumers do not get.
func (c *checker) place(pos int32) {
	r := c.records.At(pos)
	p := &c.parts[r.part]
	if r.txn != 0 && r.outcome != history.OK {
		c.txns[r.txn].undelivered = pos
	}
	if !p.ru.done || !p.rc.done || p.ended < c.h.Len() {
		return
	}
	if r.txn != 0 && c.marks.Excuse("T1", 0, p.key, r.offset()) {
		return
	}
	if r.ru < 0 && r.rc < 0 && r.acked >= 0 && r.acked < min(p.ru.end, p.rc.end) && p.complete && r.outcome == history.OK && r.txn != 0 {
		c.hide(r, pos) // it is in neither of the two reads
		return
	}
	if r.rc >= 0 {
		if r.txn != 0 && c.txns[r.txn].shown == 0 {
			c.txns[r.txn].shown = pos
		}
		return
	}
	if r.ru < 0 || r.ru >= p.rc.end || !p.complete {
		return
	}
	if r.txn != 0 {
		if r.outcome == history.OK {
			c.hide(r, pos)
		}
		return
	}
	e := c.h.At(p.rc.seq)
	c.r.t3.As("plain-record-hidden").FailWith(e.Seq, e.At, p.objects(r.ru), []checks.Evidence{c.event(r.inv), c.event(e.Seq)},
		"%v in %s at offset %d belongs to no transaction, but read_committed consumers do not get it", r.id, p.name, r.ru)
}

func (c *checker) hide(r *record, pos int32) {
	if t := &c.txns[r.txn]; t.hidden == 0 {
		t.hidden = pos
	}
}
