package simtest_test

import (
	"testing"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/clock"
	"trial/sim/cluster/scripted"
	"trial/sim/simtest/internal/sendorder"
)

func TestWhatCountsAsASwap(t *testing.T) {
	const gap = 0
	for _, x := range []struct {
		name    string
		log     []history.RecordID // of the records 1 and 2, which have one key
		acked   [2]int64           // their offsets, or -1
		late    int                // the record whose result came last
		restart bool               // between them
		want    bool
	}{
		{"in order", []history.RecordID{1, 2}, [2]int64{0, 1}, 2, false, false},
		{"swapped", []history.RecordID{2, 1}, [2]int64{1, 0}, 1, false, true},
		{"a failed send that was written", []history.RecordID{2, 1}, [2]int64{-1, 0}, 2, false, true},
		{"a failed send that was not", []history.RecordID{2}, [2]int64{-1, 0}, 1, false, false},
		{"both repeated", []history.RecordID{1, 2, 1, 2}, [2]int64{2, 3}, 2, false, false},
		{"the first one repeated", []history.RecordID{1, 2, 1}, [2]int64{2, 1}, 1, false, true},
		{"swapped, then repeated", []history.RecordID{2, 1, 2}, [2]int64{1, 2}, 2, false, true},
		{"both repeated, then compacted", []history.RecordID{gap, 2, 1, 2}, [2]int64{2, 3}, 2, false, false},
		{"swapped, then compacted", []history.RecordID{gap, 1}, [2]int64{1, 0}, 1, false, true},
		{"the first one lost", []history.RecordID{2}, [2]int64{5, 0}, 2, false, false},
		{"the second one lost", []history.RecordID{1}, [2]int64{0, 0}, 1, false, false},
		{"a restart", []history.RecordID{history.MakeID(1, 2), 1}, [2]int64{-1, 0}, 2, true, false},
	} {
		var sends []sendorder.Send
		for i, offset := range x.acked {
			s := &scripted.Sent{Record: history.RecordID(i + 1), Offset: offset, Outcome: history.OK}
			if offset < 0 {
				s.Outcome = history.Info
			}
			if i+1 == x.late {
				s.At = clock.Instant(clock.Second)
			}
			if i == 1 && x.restart {
				s.Record = history.MakeID(1, 2)
			}
			sends = append(sends, sendorder.Send{Sent: s, Acked: s.OK()})
		}
		log := sendorder.Log{{}}
		for offset, id := range x.log {
			if id != gap {
				log[0][int64(offset)] = id
			}
		}
		if swap, _ := sendorder.Check(sends, log, &wiretap.Tap{}); (swap != "") != x.want {
			t.Errorf("%s: the swap is %q", x.name, swap)
		}
	}
}
