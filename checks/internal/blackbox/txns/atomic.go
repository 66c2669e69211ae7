package txns

import (
	"cmp"

	"trial/checks"
	"trial/checks/history"
)

// finishTxn checks T1, and T2 for transactions whose result is known only at the end.
func (c *checker) finishTxn(t *txn) {
	if c.coordinated < c.h.Len() {
		return // the coordinator may have lost the result
	}
	response := t.response()
	if t.shown != 0 || t.hidden != 0 || t.undelivered != 0 {
		c.r.t1.Evaluated++
	}
	switch {
	case response == committed && t.hidden != 0:
		r := c.records.At(t.hidden)
		c.partial(t, "committed-hidden", "transaction %d was committed, but read_committed consumers do not get %s", t.name, c.where(r))
	case response == committed && t.undelivered != 0:
		t.hidden = t.undelivered
		c.partial(t, "committed-without-ack", "the commit of transaction %d succeeded, but the producer had no acknowledgement for %v", t.name, c.records.At(t.undelivered).id)
	case response == aborted && t.shown != 0:
		r := c.records.At(t.shown)
		c.partial(t, "aborted-visible", "transaction %d %s, but read_committed consumers get %s", t.name, t.whyAborted(), c.where(r))
	case response == unknown && t.shown != 0 && t.hidden != 0:
		c.partial(t, "partly-visible", "transaction %d was committed only in part: read_committed consumers get %s, but not %s", t.name, c.where(c.records.At(t.shown)), c.where(c.records.At(t.hidden)))
	}
	if t.read >= 0 && t.result() == aborted {
		e := c.h.At(t.read)
		c.r.t2.As("aborted").FailWith(t.read, e.At, c.parts[c.part(e)].objects(e.Offset), []checks.Evidence{c.event(t.begun), c.event(t.commit), c.event(t.read)},
			"a read_committed consumer got %v of transaction %d, but the transaction was aborted", e.Record, t.name)
	}
}

func (t *txn) whyAborted() *checks.Sentence {
	if t.commits > 0 {
		return checks.Say("has a rejected commit request")
	}
	return checks.Say("has no commit request")
}

func (c *checker) partial(t *txn, code, format string, args ...any) {
	var about *checks.Subject
	var events []checks.Evidence
	records := []int32{t.shown, t.hidden}
	if c.a.Described && t.response() != aborted { // its story and its possible cause are in the partition of the first one
		records = []int32{t.hidden, t.shown}
	}
	for _, pos := range records {
		if pos != 0 {
			r := c.records.At(pos)
			about = cmp.Or(about, c.parts[r.part].objects(r.offset()))
			events = append(events, c.event(r.inv))
		}
	}
	if t.commit >= 0 {
		events = append(events, c.event(t.commit))
	}
	last := c.h.At(t.last)
	c.r.t1.As(code).FailWith(t.last, last.At, about, append(events, c.event(t.last)), format, args...)
}

// offset returns the offset of a record in the final log, or else in its acknowledgement.
func (r *record) offset() int64 {
	if r.ru >= 0 {
		return r.ru
	}
	return max(r.rc, r.acked)
}

func (c *checker) where(r *record) *checks.Sentence {
	return checks.Say("%v in %s at offset %d", r.id, c.parts[r.part].name, r.offset())
}

// finishOpen checks V6: no transaction delays the last stable offset for longer than the coordinator
// may take to abort it.
func (c *checker) finishOpen(p *part) {
	if !p.shared || !p.ru.done || !p.rc.done || c.a.Recovered == 0 || min(p.ended, c.coordinated) < c.h.Len() {
		return
	}
	o := p.rc.end
	for o < p.ru.end && p.ru.at(o) == 0 {
		o++
	}
	r := c.records.At(p.ru.at(o))
	t := &c.txns[r.txn]
	started := c.h.At(p.rc.since).At
	if open := o < p.ru.end && r.txn != 0; open && started <= max(c.a.Recovered, c.h.At(t.last).At).Add(c.openAtMost) {
		return // the transaction may still be open
	} else if c.r.v6.Evaluated++; !open || c.marks.Excuse("V6", 0, p.key, o) {
		return
	}
	e := c.h.At(p.rc.seq)
	c.r.v6.As("still-open").FailWith(e.Seq, e.At, p.objects(p.rc.end), []checks.Evidence{c.event(t.begun), c.event(t.last), c.event(e.Seq)},
		"transaction %d is still open: the last stable offset of %s is %d, but the log ends at offset %d and the client sent the last request of the transaction at %v",
		t.name, p.name, p.rc.end, p.ru.end, c.h.At(t.last).At)
}

func (c *checker) onRequest(e *history.Event) {
	i := c.txn(e.Txn)
	if i == 0 {
		return
	}
	t := &c.txns[i]
	t.last = e.Seq
	a := request{txn: i, seq: e.Seq, fencer: c.fencer(t.instance)}
	if e.Kind == history.TxnOffsets {
		a.offset, a.commit = true, offsetCommit{input: c.groupInput(e), offset: e.Offset}
		f := &c.inputs[a.commit.input]
		f.unlinked = f.unlinked || e.Why == history.WhyApart
	} else if e.Commit {
		t.commits++
		if t.commit < 0 {
			t.commit = e.Seq
		}
	}
	c.requests[e.Op] = a
}

func (c *checker) onResponse(e *history.Event) {
	a, known := c.requests[e.Op]
	if !known {
		return
	}
	delete(c.requests, e.Op)
	t := &c.txns[a.txn]
	t.last = e.Seq
	if e.Outcome == history.Fail && !a.offset && e.Commit {
		t.failedCommits++
	}
	if e.Outcome != history.OK {
		return
	}
	switch {
	case a.offset:
		t.parts++
		t.offsets = append(t.offsets, a.commit)
		c.checkFenced(a.fencer, a.seq, e, "offsets", "offset %d was committed within transaction %d", a.commit.offset, t.name)
	case e.Commit:
		t.ok = true
		if t.parts > 0 { // else no broker was involved
			c.checkFenced(a.fencer, a.seq, e, "commit", "transaction %d was committed", t.name)
		}
	}
}
