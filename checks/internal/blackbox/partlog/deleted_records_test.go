package partlog_test

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/partlog"
	. "trial/checks/internal/histest"
	"trial/clock"
)

// A record that retention or DeleteRecords deletes at the start of the log is not lost. Any other
// missing record is.
func TestRetentionMustPermitDeletions(t *testing.T) {
	tenSeconds := checks.Topic{Retention: checks.Retention{ByTime: true, Time: 10 * clock.Second}}
	bySize := checks.Topic{Retention: checks.Retention{BySize: true, Bytes: 150}}
	markers := tenSeconds
	markers.Transactional = true
	ended := []checks.EraEnd{{Part: Part, Epoch: 1, Case: "C2"}}
	for _, s := range []testCase{
		{name: "retention deletes nothing", want: []string{"L3"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "old enough", topic: tenSeconds, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Later(11 * clock.Second)
			h.Sent(b, All, 1)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "too young", topic: tenSeconds, want: []string{"L3"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Later(9 * clock.Second)
			h.Sent(b, All, 1)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "too young, delivered and acks=1", topic: tenSeconds, want: []string{"L10", "L3", "L7"}, events: func(h *H) {
			h.Sent(a, One, 0)
			h.Deliver(1, 0, a, 0)
			h.Sent(b, All, 1)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "a gap after the first record", topic: tenSeconds, want: []string{"L3"}, events: func(h *H) {
			sendABC(h)
			h.Later(11 * clock.Second)
			h.Dump(At(a, 0), Hole, At(c, 0))
		}},
		{name: "enough bytes after it", topic: bySize, events: func(h *H) {
			sendABC(h)
			h.Dump(Hole, At(b, 0), At(c, 0))
		}},
		{name: "too few bytes after it", topic: bySize, want: []string{"L3"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "deleted", events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Delete(1, 1, 0)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "more records are missing than were deleted", want: []string{"L3"}, events: func(h *H) {
			sendABC(h)
			h.Delete(1, 1, 0)
			h.Dump(Hole, Hole, At(c, 0))
		}},
		{name: "a marker at the offset of a record that an era end removed", topic: markers, ends: ended, chg: 1, fault: checks.Kill, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Later(clock.Second)
			h.AckBy(h.Send(b, All), 1, 1)
			for session := range int32(2) {
				h.Position(session+1, 0, history.WhyStart)
				h.Deliver(session+1, 1, b, 1)
			}
			h.Dump(Hole, At(b, 1))
		}},
		{name: "a marker at the offset of a record without an era end", topic: markers, want: []string{"L3", "L6"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Later(clock.Second)
			h.Sent(b, All, 1)
			h.Position(1, 0, history.WhyStart)
			h.Deliver(1, 1, b, 0)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "all committed records are deleted", events: func(h *H) {
			h.Sent(a, All, 0)
			h.Delete(-1, 1, 0)
			h.Sent(b, All, 1)
			h.Dump(Hole, At(b, 0))
		}},
		{name: "two leaders delete all records, the second with a lower high watermark", events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Delete(-1, 1, 0)
			h.Sent(c, All, 2)
			h.Dump(Hole, Hole, At(c, 0))
		}},
		{name: "sent after all records were deleted", want: []string{"L3"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Delete(-1, 2, 0)
			h.Sent(b, All, 1)
			h.Dump(Hole, Hole)
		}},
		{name: "skipped, but too young for retention", topic: tenSeconds, want: []string{"L6"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(x, All, 1)
			h.Sent(b, All, 2)
			h.Deliver(2, 0, a, 5)
			h.Deliver(2, 2, b, 5)
			h.Later(11 * clock.Second)
			h.Dump(Hole, Hole, At(b, 5))
		}},
		{name: "skipped, because a new era has a marker at the offset of a lost record", topic: tenSeconds,
			ends: []checks.EraEnd{{Part: Part, Epoch: 5, Offset: 1, Case: "D"}}, events: func(h *H) {
				h.Sent(a, All, 0)
				h.Sent(x, All, 1)
				h.Sent(b, All, 2)
				h.Deliver(2, 0, a, 5)
				h.Deliver(2, 2, b, 5)
				h.Later(11 * clock.Second)
				h.Dump(Hole, Hole, At(b, 5))
			}},
		{name: "a deletion with unknown outcome", events: func(h *H) {
			h.Sent(a, All, 0)
			h.RequestDelete(-1)
			h.Sent(b, All, 1)
			h.Dump(Hole, Hole)
		}},
	} {
		run(t, s)
	}
}

func TestDeletedRecordsMustNotReturn(t *testing.T) {
	filled := func(tell func(h *H)) func(h *H) {
		return func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			tell(h)
			h.Dump(Hole, At(b, 0))
		}
	}
	for _, s := range []testCase{
		{name: "fetched again", want: []string{"L11"}, events: filled(func(h *H) { h.Delete(1, 1, 3); h.Read(0, 2, 3) })},
		{name: "fetched above the deleted records", events: filled(func(h *H) { h.Delete(1, 1, 3); h.Read(1, 2, 3) })},
		{name: "fetched from a deposed leader", chg: 1, events: filled(func(h *H) { h.Delete(1, 1, 3); h.Read(0, 2, 2) })},
		{name: "fetched from the next leader", chg: 1, want: []string{"L11"}, events: filled(func(h *H) { h.Delete(1, 1, 3); h.Read(0, 2, 4) })},
		{name: "fetched before the response", events: filled(func(h *H) { d := h.RequestDelete(1); h.Read(0, 2, 3); h.Deleted(d, 1, 3) })},
		{name: "listed again", want: []string{"L11"}, events: filled(func(h *H) { h.Delete(1, 1, 3); h.Told(h.Query(-2, false), 0, 3) })},
		{name: "the low watermark is below the requested offset", want: []string{"L11"}, events: filled(func(h *H) { h.Delete(1, 0, 3) })},
	} {
		run(t, s)
	}
	// A leader from outside the ISR may have missed the deletion. A broker that became leader again may
	// have responded in its later epoch.
	h := New()
	filled(func(h *H) { h.Delete(1, 1, 3); h.Read(0, 2, 4); h.Read(0, 2, 7) })(h)
	known := ledBy(1, 1, 1, 2, 3, 2, -1, 1)
	known.Epochs[7].NonISR = true
	if got := broken(t, &h.History, with(known)); len(got) > 0 {
		t.Errorf("broken rules %v", got)
	}
}

// After a crash, a leader may have a log start offset from before the deletion.
func TestDeletedRecordsMayReturnAfterACrash(t *testing.T) {
	h := New()
	h.Sent(a, All, 0)
	h.Sent(b, All, 1)
	h.Delete(1, 1, 3)
	crash := int64(len(h.Events))
	h.Read(0, 2, 4)
	h.Read(0, 2, 4)
	h.Dump(Hole, At(b, 0))
	in := with(ledBy(1, 1, 1, 1, 2))
	in.Faults = []checks.FaultEvent{{Kind: checks.Kill, Node: 2, Seq: crash}}
	res := partlog.Check(&h.History, in)
	if v := res.Findings.Violations(); len(v) > 0 {
		t.Errorf("broken rules %v", v)
	}
	if a := res.Allowed; len(a) == 0 || a[len(a)-1].Case != "S" || a[len(a)-1].Count != 1 {
		t.Errorf("allowed losses %+v, want one record of case S", a)
	}
}

// Without a crash, only a leader that has rejoined the ISR since the request may serve deleted records.
func TestDeletedRecordsMayReturnOnAReplicaThatWasAbsent(t *testing.T) {
	const before, after = clock.Instant(clock.Second), clock.Instant(3 * clock.Second)
	for _, c := range []struct {
		name     string
		epoch    int // whose leader has rejoined
		rejoined clock.Instant
		stored   bool
		allowed  bool
	}{
		{name: "it rejoined after the request", epoch: 4, rejoined: after, allowed: true},
		{name: "it rejoined before the request", epoch: 4, rejoined: before},
		{name: "it never left", epoch: 4},
		{name: "it acknowledged the deletion itself", epoch: 3, rejoined: after},
		{name: "a later leader rejoined", epoch: 5, rejoined: after},
		{name: "trial.delete.records.stored", epoch: 4, rejoined: after, stored: true},
	} {
		h := New()
		h.Sent(a, All, 0)
		h.Sent(b, All, 1)
		h.Later(2 * clock.Second)
		h.Delete(1, 1, 3)
		h.Later(2 * clock.Second)
		h.Read(0, 2, 4)
		h.Dump(Hole, At(b, 0))
		known := ledBy(1, 1, 1, 1, 2, 3)
		known.Epochs[c.epoch].Rejoined = c.rejoined
		in := with(known)
		in.StoredDeletions = c.stored
		res := partlog.Check(&h.History, in)
		counted := slices.ContainsFunc(res.Allowed, func(a checks.Allowed) bool { return a.Case == "S" && a.Count == 1 })
		failed := slices.ContainsFunc(res.Findings.Violations(), func(v checks.Violation) bool { return v.Rule == "L11" })
		if counted != c.allowed || failed == c.allowed {
			t.Errorf("%s: allowed %+v, violations %v", c.name, res.Allowed, res.Findings.Violations())
		}
	}
}

func TestEarliestOffsetsWithRetention(t *testing.T) {
	keep := checks.Topic{Retention: checks.Retention{ByTime: true, Time: 10 * clock.Second}}
	earliest := func(h *H, offset int64, epoch int32) { h.Told(h.Query(-2, false), offset, epoch) }
	fill := func(h *H) {
		sendABC(h)
	}
	for _, s := range []testCase{
		{name: "too early", topic: keep, want: []string{"L8"}, events: func(h *H) {
			fill(h)
			earliest(h, 1, 0)
			h.Later(11 * clock.Second)
			h.Dump(Hole, At(b, 0), At(c, 0))
		}},
		{name: "in time", topic: keep, events: func(h *H) {
			fill(h)
			h.Later(11 * clock.Second)
			earliest(h, 1, 0)
			h.Dump(Hole, At(b, 0), At(c, 0))
		}},
		{name: "the earliest offset decreases in one leader epoch", topic: keep, want: []string{"L8"}, events: func(h *H) {
			fill(h)
			h.Later(11 * clock.Second)
			earliest(h, 2, 1)
			earliest(h, 1, 1)
			h.Dump(Hole, Hole, At(c, 0))
		}},
		{name: "the earliest offset decreases with the next leader, which had not deleted the records", topic: keep, chg: 1, events: func(h *H) {
			fill(h)
			h.Later(11 * clock.Second)
			earliest(h, 2, 1)
			earliest(h, 1, 2)
			h.Dump(Hole, Hole, At(c, 0))
		}},
	} {
		run(t, s)
	}
}

func TestOutOfRangeResetsNeedRetention(t *testing.T) {
	keep := checks.Topic{Retention: checks.Retention{ByTime: true, Time: 10 * clock.Second}}
	fill := func(h *H) {
		sendABC(h)
		h.Position(1, 0, history.WhyStart)
	}
	for _, s := range []testCase{
		{name: "the record may be deleted", topic: keep, events: func(h *H) {
			fill(h)
			h.Later(11 * clock.Second)
			h.Position(1, 2, history.WhyReset)
			h.Deliver(1, 2, c, 0)
			h.Dump(Hole, Hole, At(c, 0))
		}},
		{name: "the record must exist", topic: keep, want: []string{"L6"}, events: func(h *H) {
			fill(h)
			h.Position(1, 2, history.WhyReset)
			h.Later(11 * clock.Second)
			h.Dump(Hole, Hole, At(c, 0))
		}},
		{name: "the record may be deleted, but the final reader started earlier and has it", topic: keep, events: func(h *H) {
			fill(h)
			h.Later(11 * clock.Second)
			h.Position(1, 2, history.WhyReset)
			h.Dump(At(a, 0), At(b, 0), At(c, 0))
		}},
		{name: "only the first record may be deleted", topic: keep, want: []string{"L6"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Later(11 * clock.Second)
			h.Sent(b, All, 1)
			h.Sent(c, All, 2)
			h.Position(1, 0, history.WhyStart)
			h.Position(1, 2, history.WhyReset)
			h.Dump(At(a, 0), At(b, 0), At(c, 0))
		}},
		{name: "skipped without a reset", topic: keep, want: []string{"L6"}, events: func(h *H) {
			fill(h)
			h.Later(11 * clock.Second)
			h.Deliver(1, 2, c, 0)
			h.Dump(At(a, 0), At(b, 0), At(c, 0))
		}},
		{name: "skipped, but the record must have existed", topic: keep, want: []string{"L6"}, events: func(h *H) {
			fill(h)
			h.Deliver(1, 2, c, 0)
			h.Later(11 * clock.Second)
			h.Dump(Hole, Hole, At(c, 0))
		}},
	} {
		run(t, s)
	}
}

// A retry is a duplicate only for a broker with state of the producer. A replica that started with an
// empty log after the first copy was deleted has no such state.
func TestASecondCopyAfterTheFirstWasDeleted(t *testing.T) {
	keep := checks.Topic{Retention: checks.Retention{ByTime: true, Time: 10 * clock.Second}}
	twice := All
	twice.Attempts = 2
	tell := func(h *H) {
		op := h.Send(a, twice)
		h.Deliver(1, 0, a, 0)
		h.Later(11 * clock.Second)
		h.Ack(op, 1)
		h.Dump(Hole, At(a, 1))
	}
	run(t, testCase{name: "after an election", topic: keep, chg: 1, events: tell})
	run(t, testCase{name: "by the same leader", topic: keep, want: []string{"L2"}, events: tell})
}

func TestARetryMayGetTheOffsetOfADeletedRecord(t *testing.T) {
	keep := checks.Topic{Retention: checks.Retention{ByTime: true, Time: 10 * clock.Second}}
	twice := All
	twice.Attempts = 2
	ackAfter := func(wait clock.Duration) func(h *H) {
		return func(h *H) {
			op := h.Send(a, twice)
			h.Sent(b, All, 0)
			h.Later(wait)
			h.Ack(op, 0)
			h.Later(11 * clock.Second)
			h.Sent(c, All, 1)
			h.Dump(Hole, At(c, 0))
		}
	}
	run(t, testCase{name: "after an election", topic: keep, chg: 1, events: ackAfter(11 * clock.Second)})
	run(t, testCase{name: "by the same leader", topic: keep, want: []string{"L1"}, events: ackAfter(11 * clock.Second)})
	run(t, testCase{name: "before the deletion", topic: keep, chg: 1, want: []string{"L1"}, events: ackAfter(clock.Second)})
}

// The last stable offset is never below the log start offset, which a new leader may have set back.
func TestLastStableOffsetAtTheLogStart(t *testing.T) {
	decrease := func(deleted int64) func(h *H) {
		return func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Delete(deleted, deleted, 0)
			h.Told(h.Query(-1, true), 2, 0)
			h.Told(h.Query(-1, true), 1, 1)
			h.Dump(At(a, 0), At(b, 0))
		}
	}
	topic := checks.Topic{Transactional: true}
	run(t, testCase{name: "the first result may be the log start offset", topic: topic, events: decrease(2)})
	run(t, testCase{name: "the log starts below both results", topic: topic, want: []string{"L8"}, events: decrease(0)})
}

// A replica that copied the log after the records of an open transaction were deleted does not know that transaction. The next
// leader may, and then its last stable offset is its log start offset.
func TestTheLastStableOffsetMayReturnToTheLogStart(t *testing.T) {
	decreases := func(to int64, epoch int32) func(h *H) {
		return func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Sent(x, All, 2)
			h.Delete(1, 1, 0)
			h.Told(h.Query(-1, true), 3, 0)
			h.Told(h.Query(-1, true), to, epoch)
			h.Dump(Hole, At(b, 0), At(x, 0))
		}
	}
	topic := checks.Topic{Transactional: true}
	for _, s := range []testCase{
		{name: "with the next leader", topic: topic, chg: 1, events: decreases(1, 1)},
		{name: "with the same leader", topic: topic, chg: 1, events: decreases(1, 0), want: []string{"L8"}},
		{name: "above the log start", topic: topic, chg: 1, events: decreases(2, 1), want: []string{"L8"}},
	} {
		run(t, s)
	}
}
