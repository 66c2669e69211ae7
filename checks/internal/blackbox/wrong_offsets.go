package blackbox

import (
	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/partlog"
)

type copyOf struct {
	record history.RecordID
	offset int64
}

type place struct {
	part   checks.Part
	offset int64
}

func placeOf(e *history.Event, offset int64) place {
	return place{checks.Part{Topic: e.Topic, Partition: e.Partition}, offset}
}

// withoutWrongOffsets reports each acks=all record of a described engine that clients have read, but never at
// the offset of its acknowledgement (L1). It returns the history without the acknowledged offsets of such partitions, except
// those that a read confirms. The other rules would take each wrong one for a lost record and a duplicate.
func (r *Report) withoutWrongOffsets(h *history.History, a *checks.Allowances) *history.History {
	if !a.Described || len(a.Ends) > 0 {
		return h
	}
	taken, first, idempotent := map[place]bool{}, map[checks.Part]int64{}, map[int64]bool{}
	sent, read, readBy := map[int64]history.RecordID{}, map[copyOf]bool{}, map[history.RecordID]int64{}
	for e := range h.All() {
		switch part := (checks.Part{Topic: e.Topic, Partition: e.Partition}); {
		case e.Kind == history.SendInvoked && e.Acks == -1:
			sent[e.Op], idempotent[e.Op] = e.Record, e.Idempotent
		case e.Kind == history.Delivered && e.Bad == "":
			read[copyOf{e.Record, e.Offset}], taken[place{part, e.Offset}] = true, true
			if _, known := readBy[e.Record]; !known {
				readBy[e.Record] = e.Seq
			}
		case e.Kind == history.Dumped && e.Bad == "":
			read[copyOf{e.Record, e.Offset}], readBy[e.Record] = true, e.Seq
			taken[place{part, e.Offset}] = true
			if _, begun := first[part]; !begun {
				first[part] = e.Offset
			}
		}
	}
	found, wrong := &checks.Findings{Described: true}, map[checks.Part]bool{}
	for e := range h.All() {
		id, strong := sent[e.Op]
		seq, seen := readBy[id]
		if e.Kind != history.SendDone || e.Outcome != history.OK || e.Offset < 0 || !strong || !seen || read[copyOf{id, e.Offset}] {
			continue
		}
		there := h.At(seq)
		part := checks.Part{Topic: there.Topic, Partition: there.Partition}
		start, hasRecords := first[part]
		mayBeRemoved := func(offset int64) bool { return a.Topic(part.Topic).Compacted || !hasRecords || offset < start }
		if there.Kind != history.Dumped && !mayBeRemoved(there.Offset) {
			continue // the record is lost
		}
		removable := mayBeRemoved(e.Offset) && (!idempotent[e.Op] || a.Partitions[part].StateExpired)
		if !taken[place{part, e.Offset}] && (removable || e.Offset > there.Offset) {
			continue // a second copy may have been there, before or after the final read
		}
		name := a.Name(part)
		wrong[part] = true
		found.Rule("L1").As("wrong-offset").FailWith(e.Seq, e.At, checks.AtOffset(name, e.Offset), []checks.Evidence{partlog.Describe(there), partlog.Describe(e)},
			"%v was acknowledged in %s with the wrong offset %d: the log has it at offset %d", id, name, e.Offset, there.Offset)
	}
	if len(wrong) == 0 {
		return h
	}
	r.add(found)
	return withoutUnconfirmed(h, wrong, read)
}

// withoutUnconfirmed takes the offsets out of the acknowledgements of some partitions, unless the record was read there.
func withoutUnconfirmed(h *history.History, parts map[checks.Part]bool, read map[copyOf]bool) *history.History {
	sent := map[int64]history.RecordID{}
	for e := range h.All() {
		if e.Kind == history.SendInvoked && parts[checks.Part{Topic: e.Topic, Partition: e.Partition}] {
			sent[e.Op] = e.Record
		}
	}
	return h.Edited(func(e *history.Event) {
		if e.Kind == history.SendDone && e.Offset >= 0 && sent[e.Op] != 0 && !read[copyOf{sent[e.Op], e.Offset}] {
			e.Offset = partlog.WrongOffset
		}
	})
}
