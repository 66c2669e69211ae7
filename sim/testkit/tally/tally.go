// Package tally (internal) counts the events of a client history, for the tests of the simulated clients.
//
// Not here: the rules that a history must follow (package checks).
package tally

import (
	"fmt"

	"trial/checks/history"
)

// Tally is a history as the checkers see it.
type Tally struct {
	OK, Fail, Info int // records, by the outcome of their send
	Open           int // operations that were not completed
	Dumped         int // records in the final read
	Kinds          map[history.Kind]int
	Bad            []string                 // malformed events, such as a completion without an invocation
	Ends           []string                 // of the final read: PARTITION@OFFSET, then the reason if it gave up
	Dump           map[history.RecordID]int // how often the final read returned each record
	Outcome        map[history.RecordID]history.Outcome
}

// Count counts the events of a history.
func Count(h *history.History) Tally {
	t := Tally{Kinds: map[history.Kind]int{}, Dump: map[history.RecordID]int{}, Outcome: map[history.RecordID]history.Outcome{}}
	record := map[int64]history.RecordID{}
	open := map[int64]bool{}
	for i, e := range h.Events {
		if e.Seq != int64(i) {
			t.Bad = append(t.Bad, "sequence numbers are not dense")
		}
		t.Kinds[e.Kind]++
		switch e.Kind {
		case history.SendInvoked:
			if _, dup := t.Outcome[e.Record]; dup {
				t.Bad = append(t.Bad, fmt.Sprintf("record %x sent twice", e.Record))
			}
			record[e.Op], open[e.Op], t.Outcome[e.Record] = e.Record, true, 0
		case history.ListInvoked, history.FetchInvoked, history.AdminInvoked:
			open[e.Op] = true
		case history.SendAttempt:
			if !open[e.Op] {
				t.Bad = append(t.Bad, "an attempt outside its operation")
			}
		case history.SendDone, history.ListDone, history.FetchDone, history.AdminDone:
			if !open[e.Op] {
				t.Bad = append(t.Bad, fmt.Sprintf("operation %d completed without invocation", e.Op))
			}
			delete(open, e.Op)
			if e.Kind == history.SendDone {
				t.Outcome[record[e.Op]] = e.Outcome
			}
		case history.Delivered, history.Dumped:
			if e.Bad != "" {
				t.Bad = append(t.Bad, e.Bad)
			}
			if e.Kind == history.Dumped {
				t.Dumped++
				t.Dump[e.Record]++
			}
		case history.DumpEnd:
			t.Ends = append(t.Ends, fmt.Sprintf("%d@%d%s", e.Partition, e.Offset, e.Why))
		}
	}
	t.Open = len(open)
	for _, o := range t.Outcome {
		switch o {
		case history.OK:
			t.OK++
		case history.Fail:
			t.Fail++
		case history.Info:
			t.Info++
		}
	}
	return t
}
