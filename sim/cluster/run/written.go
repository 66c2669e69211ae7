package run

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/clock"
	"trial/internal/kafka/wire"
	"trial/internal/kafka/xkerr"
)

// A run shows nothing if fewer than one in writtenShare of its records were written. With fewer
// than writtenLeast records a run is too short for this check.
const (
	writtenShare = 20
	writtenLeast = 50
)

// fewWritten reports that nearly no record of a run was written.
type fewWritten struct {
	note    string // "" if enough records were written
	refused bool   // the configs of the cluster do not allow these records
}

// checkWritten checks whether nearly no record of a run was written. It gets the numbers of
// sent and of acknowledged records, and the end of the faults. A run is not empty if some records were written before that
// time, and most records after the recovery: the faults have blocked the others.
func checkWritten(h *history.History, sent int, acked int64, healed clock.Instant) (s fewWritten) {
	if sent < writtenLeast || acked*writtenShare >= int64(sent) {
		return s
	}
	written := map[history.RecordID]bool{}
	ops := map[int64]history.RecordID{}
	refused := map[int16]int{}
	var later []history.RecordID // sent after the faults
	recovered := 0               // how many of them were sent before the first one was acknowledged
	for e := range h.All() {
		switch e.Kind {
		case history.SendInvoked:
			if e.At >= healed {
				later = append(later, e.Record)
			}
			if e.Acks != 0 {
				ops[e.Op] = e.Record
			}
		case history.SendDone:
			if id, asked := ops[e.Op]; asked && e.Outcome == history.OK {
				written[id] = true
				if recovered == 0 && slices.Contains(later, id) {
					recovered = len(later)
				}
			} else if e.Outcome != history.OK {
				refused[e.Err]++
			}
		case history.Delivered, history.Dumped, history.CommittedDump: // the only information about records with acks=0
			written[e.Record] = true
		}
	}
	if len(written)*writtenShare >= sent {
		return s
	}
	// The cluster needs time to recover. Records that have waited for it may expire even after others were written.
	if recovered > 0 && recovered < len(later) {
		later = later[recovered:]
	} else if first := slices.IndexFunc(later, func(id history.RecordID) bool { return written[id] }); first > 0 {
		later = later[first:]
	}
	sentLater := len(later)
	later = slices.DeleteFunc(later, func(id history.RecordID) bool { return !written[id] })
	if 2*len(later) > sentLater && len(written) > len(later) {
		return s
	}
	s.note = fmt.Sprintf("%d of %d records were written", len(written), sent)
	var most int16
	for code, n := range refused { // unordered: the greatest count, then the lowest code, wins
		if n > refused[most] || n == refused[most] && code < most {
			most = code
		}
	}
	if refused[most] > 0 {
		s.note += fmt.Sprintf("; %d of them finally failed with %s", refused[most], cmp.Or(wire.ErrorName(most), "no error code"))
	}
	switch xkerr.ErrorForCode(most) {
	case kerr.MessageTooLarge, kerr.RecordListTooLarge, kerr.InvalidRecord, kerr.InvalidTimestamp:
		s.refused = refused[most]*2 > len(ops)
	}
	return s
}
