package partlog_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	. "trial/checks/internal/histest"
	"trial/clock"
)

// Compaction keeps the last record of a key, and a tombstone for delete.retention.ms. The checker
// computes this from the sent records, their acknowledged offsets and the time, never from the engine's
// state.
func TestRecordsThatCompactionMayRemove(t *testing.T) {
	topic := checks.Topic{Compacted: true, MinLag: 5 * clock.Second, DeleteRetention: 10 * clock.Second}
	for _, s := range []testCase{
		{name: "replaced by a later record", events: func(h *H) {
			h.Sent(a, All.Keyed("k"), 0)
			h.Sent(b, All.Keyed("k"), 1)
			h.Later(6 * clock.Second)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "replaced by a record that is too young", want: []string{"L3"}, events: func(h *H) {
			h.Sent(a, All.Keyed("k"), 0)
			h.Later(6 * clock.Second)
			h.Sent(b, All.Keyed("k"), 1)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "the last value is missing", want: []string{"L10", "L3", "L7"}, events: func(h *H) {
			h.Sent(a, All.Keyed("k"), 0)
			h.Sent(b, One.Keyed("l"), 1)
			h.Sent(c, All.Keyed("m"), 2)
			h.Deliver(1, 0, a, 0)
			h.Later(clock.Minute)
			h.Dump(Hole, Hole, At(c, 0))
		}},
		{name: "the later value has a lower offset", want: []string{"L3"}, events: func(h *H) {
			op := h.Send(x, All.Keyed("k"))
			h.Sent(a, All.Keyed("k"), 0)
			h.Ack(op, 1)
			h.Later(clock.Minute)
			h.Dump(At(a, 0), Hole)
		}},
		{name: "a late copy of the older value replaced it", events: func(h *H) {
			twice := Plain.Keyed("k")
			twice.Attempts = 2
			h.Sent(a, twice, 0)
			h.Sent(b, Plain.Keyed("k"), 1)
			h.Deliver(1, 1, b, 0)
			h.Later(6 * clock.Second)
			h.Dump(Hole, Hole, At(a, 0))
		}},
		{name: "both records are missing", want: []string{"L3"}, events: func(h *H) {
			h.Sent(a, All.Keyed("k"), 0)
			h.Sent(b, All.Keyed("k"), 1)
			h.Sent(c, All.Keyed("l"), 2)
			h.Later(clock.Minute)
			h.Dump(Hole, Hole, At(c, 0))
		}},
		{name: "deleted long ago", events: func(h *H) {
			h.Sent(a, All.Keyed("k"), 0)
			h.Sent(b, All.Deleting("k"), 1)
			h.Sent(c, All.Keyed("l"), 2)
			h.Later(16 * clock.Second)
			h.Dump(Hole, Hole, At(c, 0))
		}},
		{name: "deleted just now", want: []string{"L3"}, events: func(h *H) {
			h.Sent(a, All.Keyed("k"), 0)
			h.Sent(b, All.Deleting("k"), 1)
			h.Sent(c, All.Keyed("l"), 2)
			h.Later(14 * clock.Second)
			h.Dump(Hole, Hole, At(c, 0))
		}},
		{name: "perhaps deleted", events: func(h *H) {
			h.Sent(a, All.Keyed("k"), 0)
			h.Done(h.Send(b, All.Deleting("k")), history.Info, -1)
			h.Sent(c, All.Keyed("l"), 2)
			h.Later(16 * clock.Second)
			h.Dump(Hole, Hole, At(c, 0))
		}},
		{name: "a consumer skips a record that another replica still has", events: func(h *H) {
			h.Sent(a, All.Keyed("k"), 0)
			h.Sent(b, All.Keyed("k"), 1)
			h.Later(6 * clock.Second)
			h.Position(1, 0, history.WhyStart)
			h.Deliver(1, 1, b, 0)
			h.Dump(At(a, 0), At(b, 0))
		}},
		{name: "a consumer skips the record too early", want: []string{"L6"}, events: func(h *H) {
			h.Sent(a, All.Keyed("k"), 0)
			h.Sent(b, All.Keyed("k"), 1)
			h.Position(1, 0, history.WhyStart)
			h.Deliver(1, 1, b, 0)
			h.Later(6 * clock.Second)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "a consumer skips a value before the next one is sent", want: []string{"L6"}, events: func(h *H) {
			h.Sent(a, All.Keyed("k"), 0)
			h.Sent(b, All.Keyed("l"), 1)
			h.Later(clock.Minute)
			h.Position(1, 0, history.WhyStart)
			h.Deliver(1, 1, b, 0)
			h.Sent(c, All.Keyed("k"), 2)
			h.Later(clock.Minute)
			h.Dump(Hole, At(b, 0), At(c, 0))
		}},
		{name: "its transaction was aborted", events: func(h *H) {
			txn := h.Begin(1)
			h.Sent(a, In(txn).Keyed("k"), 0)
			h.End(txn, false, history.OK)
			h.Sent(b, All.Keyed("l"), 2)
			h.Dump(Hole, Hole, At(b, 0))
		}},
		{name: "its transaction was committed", want: []string{"L3"}, events: func(h *H) {
			txn := h.Begin(1)
			h.Sent(a, In(txn).Keyed("k"), 0)
			h.End(txn, true, history.OK)
			h.Sent(b, All.Keyed("l"), 2)
			h.Dump(Hole, Hole, At(b, 0))
		}},
	} {
		s.topic = topic
		run(t, s)
	}
}

// Compaction may start later than the topic. Only then records without a key are deleted.
func TestCompactionRemovesRecordsWithoutAKey(t *testing.T) {
	topic := checks.Topic{Compacted: true, CompactedFrom: clock.Instant(clock.Minute)}
	for _, s := range []testCase{
		{name: "gone", topic: topic, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Later(2 * clock.Minute)
			h.Position(1, 0, history.WhyStart)
			h.Deliver(1, 1, b, 0)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "skipped too early", topic: topic, want: []string{"L6"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Position(1, 0, history.WhyStart)
			h.Deliver(1, 1, b, 0)
			h.Later(2 * clock.Minute)
			h.Dump(Hole, At(b, 0))
		}},
	} {
		run(t, s)
	}
}
