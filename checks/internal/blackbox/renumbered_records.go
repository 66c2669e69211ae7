package blackbox

import (
	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/partlog"
)

// withoutRenumbered reports the records that a described engine has delivered with the offset of another one (L1). That is certain
// if a record was sent once, and is in the final log where it was acknowledged. In such partitions, the returned history has only
// the offset of each delivery that the final log has elsewhere. The other rules would take it for a duplicate or an uncommitted record.
func (r *Report) withoutRenumbered(h *history.History, a *checks.Allowances) *history.History {
	if !a.Described || len(a.Ends) > 0 {
		return h
	}
	sent, attempts, acked := map[int64]history.RecordID{}, map[history.RecordID]int{}, map[copyOf]bool{}
	final, dumpOf := map[place]history.RecordID{}, map[history.RecordID]int64{}
	for e := range h.All() {
		switch {
		case e.Kind == history.SendInvoked:
			sent[e.Op] = e.Record
		case e.Kind == history.SendAttempt:
			attempts[sent[e.Op]]++
		case e.Kind == history.SendDone && e.Outcome == history.OK:
			acked[copyOf{sent[e.Op], e.Offset}] = true
		case e.Kind == history.Dumped && e.Bad == "":
			final[placeOf(e, e.Offset)], dumpOf[e.Record] = e.Record, e.Seq
		}
	}
	isElsewhere := func(e *history.Event) bool {
		if e.Kind != history.Delivered || e.Bad != "" || e.Record == 0 || dumpOf[e.Record] == 0 {
			return false
		}
		other := final[placeOf(e, e.Offset)]
		return other != 0 && other != e.Record
	}
	found, wrong := &checks.Findings{Described: true}, map[checks.Part]bool{}
	for e := range h.All() {
		if !isElsewhere(e) || attempts[e.Record] != 1 {
			continue
		}
		if at, there := placeOf(e, e.Offset), h.At(dumpOf[e.Record]); acked[copyOf{e.Record, there.Offset}] {
			name := a.Name(at.part)
			wrong[at.part] = true
			found.Rule("L1").As("two-records").FailWith(e.Seq, e.At, checks.AtOffset(name, e.Offset), []checks.Evidence{partlog.Describe(there), partlog.Describe(e)},
				"%v was delivered from %s with the wrong offset %d: the log has %v there, and this one at offset %d", e.Record, name, e.Offset, final[at], there.Offset)
		}
	}
	if len(wrong) == 0 {
		return h
	}
	r.add(found)
	return h.Edited(func(e *history.Event) {
		if isElsewhere(e) && wrong[placeOf(e, 0).part] {
			e.Record, e.Foreign = 0, true
		}
	})
}
