package partlog

import (
	"trial/checks"
	"trial/checks/history"
)

// CheckExternal checks the history of external clients against the rules that hold for any client: L1, L3 and L7. The other
// rules assume Java's client, or need a payload that identifies each record.
//
// A record is known by its Label alone, so retries and equal records need no identity. Only deliveries and
// acknowledgements with acks=all count. The history does not show all records and config changes, so retention,
// DeleteRecords and compaction may explain any record that is missing below the end of the final log. Offsets at and above
// an era end are not checked.
func CheckExternal(h *history.History, a *checks.Allowances) *checks.Findings {
	c := external{h: h, a: a, limit: map[checks.Part]int64{}, first: map[place]content{}, final: map[place]content{}, end: map[checks.Part]int64{}}
	for _, e := range a.Ends {
		if limit, known := c.limit[e.Part]; !known || e.Offset < limit {
			c.limit[e.Part] = e.Offset
		}
	}
	for e := range h.All() {
		switch at := placeOf(e); e.Kind {
		case history.Dumped:
			c.final[at] = contentOf(e)
		case history.DumpEnd:
			c.end[at.Part] = e.Offset
		}
	}
	var current *history.Event
	f := &checks.Findings{Complete: func(v *checks.Violation) { v.Client, v.Record = current.Client, current.Record }}
	l1, l3, l7 := f.Rule("L1"), f.Rule("L3"), f.Rule("L7")
	for e := range h.All() {
		current = e
		switch limit, ended := c.limit[placeOf(e).Part]; {
		case e.Offset < 0, ended && e.Offset >= limit, e.Topic == history.TopicID{}:
		case e.Kind == history.Delivered:
			c.agree(l1, e)
			c.survives(l7, e)
		case e.Kind == history.SendDone && e.Outcome == history.OK && e.Acks == -1:
			c.agree(l1, e)
			c.survives(l3, e)
		}
	}
	return f
}

type external struct {
	h            *history.History
	a            *checks.Allowances
	limit        map[checks.Part]int64 // the first offset that is not checked
	first, final map[place]content     // as clients saw it first, and as the final log has it
	end          map[checks.Part]int64 // of the final log, if it was read
}

type place struct {
	checks.Part
	offset int64
}

func placeOf(e *history.Event) place {
	return place{checks.Part{Topic: e.Topic, Partition: e.Partition}, e.Offset}
}

// content is what an event says about the record at its offset.
type content struct {
	seq   int64
	label history.Label
	epoch int32 // -1: unknown
}

func contentOf(e *history.Event) content {
	if e.Kind == history.SendDone {
		return content{e.Seq, e.Label, -1}
	}
	return content{e.Seq, e.Label, e.LeaderEpoch}
}

func (a content) differs(b content) bool {
	return a.label != b.label || a.epoch != b.epoch && min(a.epoch, b.epoch) >= 0
}

// agree checks that all clients saw one record at an offset.
func (c *external) agree(rule *checks.Rule, e *history.Event) {
	rule.Evaluated++
	before, known := c.first[placeOf(e)]
	if known && before.differs(contentOf(e)) {
		c.fail(rule, e, "offset %d of %s has two different records: one was %s, and another one was %s", e.Offset, c.name(e), how(c.h.At(before.seq)), how(e))
	} else if known && before.epoch >= 0 {
		return
	}
	c.first[placeOf(e)] = contentOf(e)
}

// survives checks that the final log has no other record at an offset, and does not end before it.
func (c *external) survives(rule *checks.Rule, e *history.Event) {
	end, read := c.end[placeOf(e).Part]
	if !read {
		return
	}
	rule.Evaluated++
	if final, has := c.final[placeOf(e)]; has && final.differs(contentOf(e)) {
		c.fail(rule, e, "the record at offset %d of %s was %s, but there the final log has another record, of leader epoch %d", e.Offset, c.name(e), how(e), final.epoch)
	} else if e.Offset >= end {
		c.fail(rule, e, "the record at offset %d of %s was %s, but the final log ends at offset %d", e.Offset, c.name(e), how(e), end)
	}
}

// fail reports a violation. It has no Seq, which would refer to the history of the simulated clients.
func (c *external) fail(rule *checks.Rule, e *history.Event, format string, args ...any) {
	rule.Fail(-1, e.At, checks.AtOffset(c.name(e), e.Offset), format, args...)
}

func (c *external) name(e *history.Event) string { return c.a.Name(placeOf(e).Part) }

// how says how a client learned of a record.
func how(e *history.Event) *checks.Sentence {
	if e.Kind == history.SendDone {
		return checks.Say("acknowledged with acks=all to an external client at %v", e.At)
	}
	return checks.Say("delivered to an external client at %v with leader epoch %d", e.At, e.LeaderEpoch)
}
