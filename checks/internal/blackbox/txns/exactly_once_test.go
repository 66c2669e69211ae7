package txns_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	. "trial/checks/internal/histest"
)

// worker processes the inputs x and y (partition 0) into outputs (partition 1), in transactions.
type worker struct {
	*H
	log []Slot // the output log, without markers
	rc  []Slot
	at  map[history.RecordID]int64 // offset of each input
	in  history.TopicID            // of the input; the output is in the default topic
}

func newWorker(h *H) *worker {
	h.Sent(x, All, 0)
	h.Sent(y, All, 1)
	h.Group, h.Client, h.Committed = 3, 1, true
	h.Assign(1, 1, 1)
	h.Position(1, 0, history.WhyStart)
	return &worker{H: h, at: map[history.RecordID]int64{y: 1}, in: h.Topic}
}

// take processes inputs in one transaction with an offset commit, and ends it.
func (w *worker) take(commit bool, out history.Outcome, offset int64, there bool, inputs ...history.RecordID) {
	n := w.Begin(1)
	for _, in := range inputs {
		id := ID(1, uint64(len(w.log)+1))
		w.Topic, w.Partition = Topic, 1
		w.Sent(id, Of(n, in, w.at[in]), int64(len(w.log)))
		w.log = append(w.log, At(id, 0))
		if !there {
			id = 0
		}
		w.rc = append(w.rc, At(id, 0))
		w.Topic, w.Partition = w.in, 0
	}
	w.CommitIn(n, 1, offset, history.OK)
	w.End(n, commit, out)
}

// end writes the final reads and the committed offset of the group. The input has x, y and more.
func (w *worker) end(offset int64, more ...Slot) {
	input := append([]Slot{At(x, 0), At(y, 0)}, more...)
	w.Partition = 0
	w.Dump(input...)
	w.DumpCommitted(input...)
	w.Topic, w.Partition = Topic, 1
	w.Dump(w.log...)
	w.DumpCommitted(w.rc...)
	w.Topic, w.Partition = w.in, 0
	w.Final(offset)
}

// takeAgain processes x twice, and an administrator changes the committed offset in between.
func takeAgain(h *H, out history.Outcome, offset int64) {
	w := newWorker(h)
	w.take(true, history.OK, 1, true, x)
	w.Commit(-1, offset, out)
	w.take(true, history.OK, 2, true, x, y)
	w.end(2)
}

// takeCompacted processes only y from a compacted topic, whose final read still has x.
func takeCompacted(h *H, getsX bool) {
	h.Topic = compacted
	w := newWorker(h)
	if getsX {
		w.Deliver(1, 0, x, 0)
	}
	w.Deliver(1, 1, y, 0)
	w.take(true, history.OK, 2, true, y)
	w.end(2)
}

// takeAfterAnothersReset processes only y, although it got x. Only a consumer outside the group was reset past x.
func takeAfterAnothersReset(h *H) {
	h.Topic = compacted
	w := newWorker(h)
	w.Deliver(1, 0, x, 0)
	w.Deliver(1, 1, y, 0)
	w.Position(2, 1, history.WhyReset)
	w.take(true, history.OK, 2, true, y)
	w.end(2)
}

// takeAfterReset processes only y, after an offset reset past x. The final read still has x.
func takeAfterReset(h *H, why string) {
	h.Topic = compacted
	w := newWorker(h)
	w.Position(1, 1, why)
	w.Deliver(1, 1, y, 0)
	w.take(true, history.OK, 2, true, y)
	w.end(2)
}

// takeAfterRewind processes x and y, and after DeleteRecords and an offset reset one of them again.
func takeAfterRewind(h *H, deleteTo, resetTo int64, again history.RecordID) {
	w := newWorker(h)
	w.Deliver(1, 0, x, 0)
	w.Deliver(1, 1, y, 0)
	w.take(true, history.OK, 2, true, x, y)
	w.RequestDelete(deleteTo)
	w.Position(1, resetTo, history.WhyReset)
	w.take(true, history.OK, w.at[again]+1, true, again)
	w.end(w.at[again] + 1)
}

func TestExactlyOnce(t *testing.T) {
	for _, s := range []testCase{
		{name: "one after the other", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.OK, 1, true, x)
			w.take(true, history.OK, 2, true, y)
			w.end(2)
		}},
		{name: "again after an abort", events: func(h *H) {
			w := newWorker(h)
			w.take(false, history.OK, 2, false, x, y)
			w.take(true, history.OK, 2, true, x, y)
			w.end(2)
		}},
		{name: "unknown outcome, committed", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.Info, 1, true, x)
			w.take(true, history.OK, 2, true, y)
			w.end(2)
		}},
		{name: "unknown outcome, aborted: the record is processed again", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.Info, 1, false, x)
			w.take(true, history.OK, 2, true, x, y)
			w.end(2)
		}},
		{name: "the group has not read all records", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.OK, 1, true, x)
			w.end(1)
		}},
		{name: "processed twice", want: "T8", message: "group 3 processed record 2/1 in t-0 at offset 0 twice: transaction 1 wrote record 1/1 in t-1 at offset 0 for it, and transaction 2 wrote record 1/2 in t-1 at offset 1", events: takeTwice},
		{name: "processed twice, because the topic was created again", events: func(h *H) {
			h.Add(history.Event{Kind: history.DumpEnd, Topic: history.TopicID{0xde}, Why: "deleted"})
			takeTwice(h)
		}},
		{name: "processed twice, because an administrator has set the offset back", events: func(h *H) { takeAgain(h, history.OK, 0) }},
		{name: "processed twice, because an administrator has deleted the offset", events: func(h *H) { takeAgain(h, history.Info, -1) }},
		{name: "processed twice, but the change of the administrator was rejected", want: "T8", events: func(h *H) { takeAgain(h, history.Fail, 0) }},
		{name: "processed twice, but the administrator has set a higher offset", want: "T8", events: func(h *H) { takeAgain(h, history.OK, 1) }},
		{name: "processed twice after a reset to restored records", events: func(h *H) { takeAfterRewind(h, 3, 0, x) }},
		{name: "processed twice after a deletion up to the high watermark", events: func(h *H) { takeAfterRewind(h, -1, 0, x) }},
		{name: "processed twice below the offset of the reset", want: "T8", events: func(h *H) { takeAfterRewind(h, 3, 1, x) }},
		{name: "processed twice after a reset from a position that wasn't deleted", want: "T8", events: func(h *H) { takeAfterRewind(h, 2, 0, y) }},
		{name: "processed twice after an allowed loss", ends: []checks.EraEnd{{Part: offsets, Epoch: 1}}, events: takeTwice},
		{name: "processed twice, because it is in the log twice", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.OK, 1, true, x)
			w.at[x] = 2
			w.take(true, history.OK, 3, true, y, x)
			w.end(3, At(x, 0))
		}},
		{name: "processed once, but it is in the log twice", want: "T8", message: "group 3 has committed offset 3 of t-0, but no committed transaction contains an output for record 2/1", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.OK, 1, true, x)
			w.take(true, history.OK, 3, true, y)
			w.end(3, At(x, 0))
		}},
		{name: "not processed", want: "T8", message: "group 3 has committed offset 2 of t-0, but no committed transaction contains an output for record 2/2 in t-0 at offset 1", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.OK, 2, true, x)
			w.end(2)
		}},
		{name: "not processed, because the leader had compacted it", events: func(h *H) { takeCompacted(h, false) }},
		{name: "not processed, because the leader had deleted it", events: func(h *H) { takeAfterReset(h, history.WhyReset) }},
		{name: "not processed, because it was deleted before the first commit", events: func(h *H) { takeAfterReset(h, history.WhyPolicy) }},
		{name: "not processed, and deleted only for another consumer", want: "T8", events: takeAfterAnothersReset},
		{name: "delivered from a compacted topic, but not processed", want: "T8", events: func(h *H) { takeCompacted(h, true) }},
		{name: "processed above the committed offset", want: "T8", message: "transaction 1 of group 3 processed the record in t-0 at offset 1, but committed only offset 1", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.OK, 1, true, x, y)
			w.end(1)
		}},
		{name: "out of order", want: "T8", message: "but an earlier transaction had already committed offset 1", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.OK, 1, true)
			w.take(true, history.OK, 2, true, x, y)
			w.end(2)
		}},
		{name: "the offset of a committed transaction is missing", want: "T1 T8", message: "transaction 2 was committed with offset 2 of t-0 for group 3, but the committed offset of the group is 1", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.OK, 1, true, x)
			w.take(true, history.OK, 2, true, y)
			w.end(1)
		}},
		{name: "the offset of an aborted transaction counts", want: "T1 T8", message: "but no committed transaction contains it", events: func(h *H) {
			w := newWorker(h)
			w.take(true, history.OK, 1, true, x)
			w.take(false, history.OK, 2, false, y)
			w.end(2)
		}},
	} {
		run(t, s)
	}
}

func takeTwice(h *H) {
	w := newWorker(h)
	w.take(true, history.OK, 1, true, x)
	w.take(true, history.OK, 2, true, x, y)
	w.end(2)
}
