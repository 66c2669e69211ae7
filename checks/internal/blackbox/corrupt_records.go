package blackbox

import (
	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/partlog"
)

// withoutCorruptRecords reports the records in the final read of a described engine that no longer name themselves (L9). It returns
// the history with the records that clients know at these offsets. The other rules would take each one for a lost record.
func (r *Report) withoutCorruptRecords(h *history.History, a *checks.Allowances) *history.History {
	if !a.Described {
		return h
	}
	byOp, byID, sendAt := map[int64]int64{}, map[history.RecordID]int64{}, map[place]int64{} // their values are events
	found, intact := &checks.Findings{Described: true}, map[int64]history.Event{}
	for e := range h.All() {
		switch e.Kind {
		case history.SendInvoked:
			byOp[e.Op], byID[e.Record] = e.Seq, e.Seq
		case history.SendDone:
			if send, known := byOp[e.Op]; known && e.Outcome == history.OK {
				sendAt[placeOf(h.At(send), e.Offset)] = send
			}
		case history.Delivered:
			if send, known := byID[e.Record]; known && e.Bad == "" {
				sendAt[placeOf(e, e.Offset)] = send
			}
		case history.Dumped, history.CommittedDump:
			at := placeOf(e, e.Offset)
			if send, known := sendAt[at]; known && e.Bad != "" && (e.Record == 0 || e.Record == h.At(send).Record) {
				intact[e.Seq] = *h.At(send)
				partlog.FailCorrupt(found.Rule("L9"), a.Name(at.part), e)
			}
		}
	}
	if len(intact) == 0 {
		return h
	}
	r.add(found)
	return h.Edited(func(e *history.Event) {
		if send, corrupt := intact[e.Seq]; corrupt {
			e.Bad, e.Record, e.Label = "", send.Record, send.Label
		}
	})
}
