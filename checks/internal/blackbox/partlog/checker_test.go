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

var (
	a, b, c = ID(1, 1), ID(1, 2), ID(1, 3)
	x, y    = ID(2, 1), ID(2, 2)
)

// broken returns the rules that a history violates.
func broken(t *testing.T, h *history.History, in *checks.Allowances) []string {
	t.Helper()
	var list []string
	for _, v := range partlog.Check(h, in).Findings.Violations() {
		t.Log(v)
		list = append(list, v.Rule)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

type testCase struct {
	name   string
	events func(h *H)
	want   []string // the rules that must be violated; all other rules must pass
	ends   []checks.EraEnd
	chg    int // number of leader changes
	fault  checks.FaultKind
	topic  checks.Topic
	late   []checks.LateRequest
}

func run(t *testing.T, s testCase) {
	t.Run(s.name, func(t *testing.T) {
		h := New()
		s.events(h)
		in := with(ledBy(slices.Repeat([]int32{-1}, 1+s.chg)...))
		in.Ends, in.Late, in.Default = s.ends, s.late, s.topic
		if s.fault != 0 {
			in.Faults = []checks.FaultEvent{{Kind: s.fault, Node: 1}}
		}
		if got := broken(t, &h.History, in); !slices.Equal(got, s.want) {
			t.Errorf("broken rules %v, want %v", got, s.want)
		}
	})
}

func TestEveryRuleReportsAViolationButNotTheNearestAllowedCase(t *testing.T) {
	for _, s := range []testCase{
		{name: "clean run", events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Latest(2, 0)
			h.Fetch(2, 0)
			h.Position(1, 0, history.WhyStart)
			h.Deliver(1, 0, a, 0)
			h.Deliver(1, 1, b, 0)
			h.Dump(At(a, 0), At(b, 0))
		}},
		{name: "L1 two records at one offset", want: []string{"L1", "L3", "L4"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(x, All, 0)
			h.Dump(At(x, 0))
		}},
		{name: "L1 one record, two leader epochs", want: []string{"L1"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Deliver(1, 0, a, 1)
			h.Dump(At(a, 2))
		}},
		{name: "L2 idempotent duplicate", want: []string{"L2"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Dump(At(a, 0), At(a, 0))
		}},
		{name: "L2 allowed: resent with a new producer epoch after an unknown outcome", events: func(h *H) {
			o := All
			o.Attempts, o.Renumbered = 2, true
			h.Sent(a, o, 1)
			h.Dump(At(a, 0), At(a, 0))
		}},
		{name: "L2 resent with a new producer epoch after a rejected retry", want: []string{"L2"},
			late: []checks.LateRequest{{Seq: 3, Records: []history.RecordID{b}}}, events: func(h *H) { // a request with another record
				o := All
				o.Attempts, o.Disputed = 2, true
				h.Sent(a, o, 1)
				h.Dump(At(a, 0), At(a, 0))
			}},
		{name: "L2 resent after a rejected retry, and a request arrived late, but before the retry", want: []string{"L2"},
			late: []checks.LateRequest{{Seq: 2, Records: []history.RecordID{a}}}, events: func(h *H) {
				o := All
				o.Attempts, o.Disputed = 2, true
				h.Sent(a, o, 1)
				h.Dump(At(a, 0), At(a, 0))
			}},
		{name: "L2 allowed: resent after a rejected retry, and a paused broker received the first request late", late: []checks.LateRequest{{Seq: 3, Records: []history.RecordID{b, a}}}, events: func(h *H) {
			o := All
			o.Attempts, o.Disputed = 2, true
			h.Sent(a, o, 1)
			h.Dump(At(a, 0), At(a, 0))
		}},
		{name: "L2 allowed: resent after a rejected retry, and the first copy is not among the last five batches", events: func(h *H) { fallenBehind(h, 5, false) }},
		{name: "L2 resent after a rejected retry, but the first copy is among the last five batches", want: []string{"L2"}, events: func(h *H) { fallenBehind(h, 4, false) }},
		{name: "L2 a careful producer does not send that many batches", want: []string{"L2", "L4"}, events: func(h *H) { fallenBehind(h, 5, true) }},
		{name: "L2 retried with the same sequence numbers, and a request arrived late", want: []string{"L2"}, late: []checks.LateRequest{{Seq: 3, Records: []history.RecordID{b, a}}}, events: func(h *H) {
			o := All
			o.Attempts = 2
			h.Sent(a, o, 1)
			h.Dump(At(a, 0), At(a, 0))
		}},
		{name: "L2 retried with the same sequence numbers", want: []string{"L2"}, events: func(h *H) {
			o := All
			o.Attempts = 2
			h.Sent(a, o, 1)
			h.Dump(At(a, 0), At(a, 0))
		}},
		{name: "L2 allowed: retried without idempotence", events: func(h *H) {
			o := Plain
			o.Attempts = 2
			h.Sent(a, o, 1)
			h.Dump(At(a, 0), At(a, 0))
		}},
		{name: "L2 more copies than attempts", want: []string{"L2"}, events: func(h *H) {
			o := Plain
			o.Attempts = 2
			h.Sent(a, o, 1)
			h.Dump(At(a, 0), At(a, 0), At(a, 0))
		}},
		{name: "L3 acknowledged record missing", want: []string{"L3"}, chg: 1, fault: checks.Kill, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Dump(At(a, 0))
		}},
		{name: "L3 allowed: unknown outcome", events: func(h *H) {
			h.Sent(a, All, 0)
			h.Done(h.Send(b, All), history.Info, -1)
			h.Send(c, All)
			h.Dump(At(a, 0))
		}},
		{name: "L3 gap in the final log", want: []string{"L3"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(c, All, 2)
			h.Dump(At(a, 0), Hole, At(c, 0))
		}},
		{name: "L3 allowed: gap in a transactional topic", topic: checks.Topic{Transactional: true}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(c, All, 2)
			h.Dump(At(a, 0), Hole, At(c, 0))
		}},
		{name: "L3 acknowledged duplicate without offset is missing", want: []string{"L3"}, events: func(h *H) {
			h.Sent(a, All, -1)
			h.Dump()
		}},
		{name: "L3 allowed: acknowledged without offset and found", events: func(h *H) {
			h.Sent(a, All, -1)
			h.Dump(At(a, 0))
		}},
		{name: "L4a acknowledged below a committed offset", want: []string{"L3", "L4"}, events: func(h *H) {
			h.Sent(a, All, 5)
			h.Sent(x, All, 3)
			h.Dump()
		}},
		{name: "L4a allowed: concurrent sends", topic: checks.Topic{Transactional: true}, events: func(h *H) {
			p := h.Send(x, All)
			h.Sent(a, All, 1)
			h.Ack(p, 0)
			h.Dump(At(x, 0), At(a, 0))
		}},
		{name: "L4a record with unknown outcome below a committed offset", want: []string{"L4"}, events: func(h *H) {
			h.Sent(a, All, 1)
			h.Done(h.Send(x, All), history.Info, -1)
			h.Dump(At(x, 0), At(a, 0))
		}},
		{name: "L4a acks=1, and both records are in the final log", want: []string{"L4"}, chg: 2, events: func(h *H) {
			h.Sent(a, One, 1)
			h.Sent(x, One, 0)
			h.Dump(At(x, 0), At(a, 0))
		}},
		{name: "L4a allowed: a late attempt gets the offset that a deposed leader acknowledged", chg: 1, events: func(h *H) {
			twice := One
			twice.Attempts = 2
			h.Sent(a, twice, 1)
			h.Sent(x, One, 0)
			h.Dump(At(x, 0), At(a, 0))
		}},
		{name: "L4a allowed: acks=1 offset used again after a leader change", chg: 1, fault: checks.Kill, events: func(h *H) {
			h.Sent(b, All, 0)
			h.Sent(a, One, 1)
			h.Sent(x, One, 1)
			h.Dump(At(b, 0), At(x, 1))
		}},
		{name: "L4b idempotent producer reordered", want: []string{"L4"}, events: func(h *H) {
			p, q := h.Send(a, All), h.Send(b, All)
			h.Ack(q, 0)
			h.Ack(p, 1)
			h.Dump(At(b, 0), At(a, 0))
		}},
		{name: "L4b allowed: a later batch was the first one at the broker, and this one was resent with another sequence number", events: func(h *H) { overtaken(h, false, false) }},
		{name: "L4b a careful producer waits for the response to its first batch", want: []string{"L4"}, events: func(h *H) { overtaken(h, false, true) }},
		{name: "L4b appended after a later batch, but the broker had state of the producer", want: []string{"L4"}, events: func(h *H) { overtaken(h, true, false) }},
		{name: "L4b allowed: resent with another sequence number, and in the log before and after a later record", events: func(h *H) {
			o := All
			o.Attempts, o.Renumbered, o.Careful = 2, true, true
			p, q := h.Send(b, o), h.Send(c, All)
			h.Ack(q, 1)
			h.Ack(p, 2)
			h.Dump(At(b, 0), At(c, 0), At(b, 0))
		}},
		{name: "L4b allowed: retry without idempotence, five in flight", events: func(h *H) {
			o := How{Acks: -1, InFlight: 5, Attempts: 2}
			p, q := h.Send(a, o), h.Send(b, How{Acks: -1, InFlight: 5, Attempts: 1})
			h.Ack(q, 0)
			h.Ack(p, 1)
			h.Dump(At(b, 0), At(a, 0))
		}},
		{name: "L4b reordered without any retry", want: []string{"L4"}, events: func(h *H) {
			o := How{Acks: -1, InFlight: 5, Attempts: 1}
			p, q := h.Send(a, o), h.Send(b, o)
			h.Ack(q, 0)
			h.Ack(p, 1)
			h.Dump(At(b, 0), At(a, 0))
		}},
		{name: "L4b allowed: the first batch waited at an earlier leader, which leads again", chg: 2, fault: checks.Kill, events: func(h *H) {
			o := How{Acks: -1, InFlight: 5, Attempts: 1}
			p, q := h.Send(a, o), h.Send(b, o)
			h.AckBy(q, 0, 5)
			h.AckBy(p, 1, 4)
			h.Dump(At(b, 0), At(a, 0))
		}},
		{name: "L4b reordered, but the first batch was sent to the later leader", chg: 2, fault: checks.Kill, want: []string{"L4"}, events: func(h *H) {
			o := How{Acks: -1, InFlight: 5, Attempts: 1}
			p, q := h.Send(a, o), h.Send(b, o)
			h.AckBy(q, 0, 4)
			h.AckBy(p, 1, 5)
			h.Dump(At(b, 0), At(a, 0))
		}},
		{name: "L4b reordered to an earlier leader with one in flight", chg: 2, fault: checks.Kill, want: []string{"L4"}, events: func(h *H) {
			p, q := h.Send(a, Plain), h.Send(b, Plain)
			h.AckBy(q, 0, 5)
			h.AckBy(p, 1, 4)
			h.Dump(At(b, 0), At(a, 0))
		}},
		{name: "L4b one in flight, second sent during the retry of the first", want: []string{"L4"}, events: func(h *H) {
			o := Plain
			o.Attempts = 2
			p, q := h.Send(a, o), h.Send(b, Plain)
			h.Ack(q, 0)
			h.Ack(p, 1)
			h.Dump(At(b, 0), At(a, 0))
		}},
		{name: "L4b allowed: late copy of a retried batch", events: func(h *H) {
			o := Plain
			o.Attempts = 2
			h.Sent(a, o, 0)
			h.Sent(b, Plain, 1)
			h.Dump(At(a, 0), At(b, 0), At(a, 0))
		}},
		{name: "L5 failed send read", want: []string{"C5", "L5"}, events: func(h *H) {
			h.Done(h.Send(a, All), history.Fail, -1)
			h.Deliver(1, 0, a, 0)
			h.Dump(At(a, 0))
		}},
		{name: "L5 read before the rejection", want: []string{"C5", "L5"}, events: func(h *H) {
			p := h.Send(a, All)
			h.Deliver(1, 0, a, 0)
			h.Done(p, history.Fail, -1)
			h.Dump(At(a, 0))
		}},
		{name: "L6a skipped record", want: []string{"L6"}, events: func(h *H) {
			sendABC(h)
			h.Deliver(1, 0, a, 0)
			h.Deliver(1, 2, c, 0)
			h.Dump(At(a, 0), At(b, 0), At(c, 0))
		}},
		{name: "L6a skipped at the start", want: []string{"L6"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Position(1, 0, history.WhyStart)
			h.Deliver(1, 1, b, 0)
			h.Dump(At(a, 0), At(b, 0))
		}},
		{name: "L6a allowed: seek", events: func(h *H) {
			sendABC(h)
			h.Deliver(1, 0, a, 0)
			h.Position(1, 2, history.WhySeek)
			h.Deliver(1, 2, c, 0)
			h.Dump(At(a, 0), At(b, 0), At(c, 0))
		}},
		{name: "L6a allowed: nothing visible in between", topic: checks.Topic{Transactional: true}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(c, All, 2)
			h.Deliver(1, 0, a, 0)
			h.Deliver(1, 2, c, 0)
			h.Dump(At(a, 0), Hole, At(c, 0))
		}},
		{name: "L6b delivered twice", want: []string{"L6"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Deliver(1, 0, a, 0)
			h.Deliver(1, 0, a, 0)
			h.Dump(At(a, 0))
		}},
		{name: "L6b allowed: two sessions", events: func(h *H) {
			h.Sent(a, All, 0)
			h.Deliver(1, 0, a, 0)
			h.Deliver(2, 0, a, 0)
			h.Dump(At(a, 0))
		}},
		{name: "L6 moved back by a reset, but no record was lost", want: []string{"L6"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Deliver(1, 0, a, 0)
			h.Position(1, 0, history.WhyReset)
			h.Deliver(1, 0, a, 0)
			h.Dump(At(a, 0))
		}},
		{name: "L6 moved back by a reset: a leader of the record's epoch responded", want: []string{"L6"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Deliver(1, 0, a, 4)
			h.Reset(1, 0, history.WhyReset, 4)
			h.Deliver(1, 0, a, 4)
			h.Dump(At(a, 4))
		}},
		{name: "L6 allowed: moved back by a reset, because a deposed leader does not have the record", events: func(h *H) {
			h.Sent(a, All, 0)
			h.Deliver(1, 0, a, 4)
			h.Reset(1, 0, history.WhyReset, 3)
			h.Deliver(1, 0, a, 4)
			h.Dump(At(a, 4))
		}},
		{name: "L6 moved back by auto.offset.reset=latest, but no record was lost", want: []string{"L6"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Deliver(1, 0, a, 0)
			h.Position(1, 0, history.WhyLatest)
			h.Dump(At(a, 0))
		}},
		{name: "L6 allowed: auto.offset.reset=latest skips records", events: func(h *H) {
			sendABC(h)
			h.Deliver(1, 0, a, 0)
			h.Position(1, 2, history.WhyLatest)
			h.Deliver(1, 2, c, 0)
			h.Dump(At(a, 0), At(b, 0), At(c, 0))
		}},
		{name: "L7 delivered, then missing", want: []string{"L7"}, chg: 1, fault: checks.Kill, events: func(h *H) {
			h.Sent(a, One, 0)
			h.Deliver(1, 0, a, 0)
			h.Dump()
		}},
		{name: "L7 unacknowledged record delivered, then missing", want: []string{"L7"}, chg: 1, fault: checks.Kill, events: func(h *H) {
			h.Send(a, All)
			h.Deliver(1, 0, a, 0)
			h.Dump()
		}},
		{name: "L7 allowed: appended and delivered after the final read had queried the log end", events: func(h *H) {
			h.Sent(a, One, 0)
			h.Send(b, One)
			h.Start(9)
			h.Dump(At(a, 0))
			h.Deliver(1, 0, a, 0)
			h.Deliver(1, 1, b, 0)
		}},
		{name: "L7 allowed: delivered record of an open send stays", events: func(h *H) {
			h.Send(a, All)
			h.Deliver(1, 0, a, 0)
			h.Dump(At(a, 0))
		}},
		{name: "L8a latest offset decreases", want: []string{"L8"}, chg: 1, events: func(h *H) {
			p, q := h.Send(a, All), h.Send(b, All)
			h.Latest(2, 1)
			h.Latest(1, 2)
			h.Ack(p, 0)
			h.Ack(q, 1)
			h.Dump(At(a, 1), At(b, 1))
		}},
		{name: "L8a allowed: overlapping queries", chg: 1, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Send(b, All)
			q := h.Query(-1, false)
			h.Latest(2, 2)
			h.Told(q, 1, 2)
			h.Dump(At(a, 0), At(b, 0))
		}},
		{name: "L8a allowed: response of a deposed leader", chg: 1, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Latest(2, 2)
			h.Latest(1, 1)
			h.Dump(At(a, 1), At(b, 2))
		}},
		{name: "L8b latest below an acknowledged offset", want: []string{"L8"}, chg: 1, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Latest(1, 2)
			h.Dump(At(a, 1), At(b, 1))
		}},
		{name: "L8b allowed: the acknowledgement came from a later leader", chg: 1, events: func(h *H) {
			o := All
			o.Attempts = 2 // the next leader acknowledged the retry as a duplicate
			h.Sent(a, o, 0)
			h.Latest(0, 1)
			h.Dump(At(a, 1))
		}},
		{name: "L8c read_committed result above a later read_uncommitted one", want: []string{"L8"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			q := h.Query(-1, true)
			h.Told(q, 2, 0)
			h.Send(c, All)
			q = h.Query(-1, false)
			h.Told(q, 1, 0)
			h.Dump(At(a, 0), At(b, 0))
		}},
		{name: "L8 beyond the end of the log", want: []string{"L8"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Latest(3, 0)
			h.Dump(At(a, 0))
		}},
		{name: "L8d fetch shows a high watermark below an acknowledged offset", want: []string{"L8"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Fetch(0, 0)
			h.Dump(At(a, 0))
		}},
		{name: "L8d allowed: a new leader's high watermark is lower for a while", chg: 1, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Fetch(0, 2)
			h.Dump(At(a, 1))
		}},
		{name: "L9 corrupt record", want: []string{"L9"}, events: func(h *H) {
			h.Bad(1, 0, "payload checksum is wrong")
			h.Dump()
		}},
		{name: "L9 record that was never sent", want: []string{"C5", "L3", "L9"}, events: func(h *H) {
			h.Dump(At(a, 0))
		}},
		{name: "L9 read from the wrong partition", want: []string{"L9"}, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Dump(At(a, 0))
			h.Partition = 1
			h.Deliver(1, 0, a, 0)
		}},
		{name: "L9 leader epochs decrease", want: []string{"L9"}, chg: 2, events: func(h *H) {
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Dump(At(a, 2), At(b, 1))
		}},
		{name: "L10 acks=1 record lost without a cause", want: []string{"L10"}, events: func(h *H) {
			h.Sent(a, One, 0)
			h.Dump()
		}},
		{name: "L10 allowed: acks=1 lost by a leader change", chg: 1, fault: checks.Kill, events: func(h *H) {
			h.Sent(a, One, 0)
			h.Dump()
		}},
		{name: "L10 acks=0 lost without a fault", want: []string{"L10"}, events: func(h *H) {
			h.Sent(b, All, 0)
			h.Sent(a, Zero, -1)
			h.Dump(At(b, 0))
		}},
		{name: "L10 allowed: acks=0 record sent before any committed offset was observed", events: func(h *H) {
			h.Sent(a, Zero, -1)
			h.Dump()
		}},
		{name: "L10 allowed: acks=0 record after one for a partition that was not ready", events: func(h *H) { afterEarlyRecord(h, 0) }},
		{name: "L10 acks=0 record long after one for a partition that was not ready", want: []string{"L10"}, events: func(h *H) { afterEarlyRecord(h, 3*clock.Second) }},
		{name: "L10 allowed: acks=0 record lost after a network partition", fault: checks.Cut, events: func(h *H) {
			h.Sent(a, Zero, -1)
			h.Dump()
		}},
		{name: "L10 acks=0 twice", want: []string{"L2"}, events: func(h *H) {
			h.Sent(a, Zero, -1)
			h.Dump(At(a, 0), At(a, 0))
		}},
		{name: "C5 rejected record in the final log", want: []string{"C5", "L5"}, events: func(h *H) {
			h.Done(h.Send(a, All), history.Fail, -1)
			h.Dump(At(a, 0))
		}},
	} {
		run(t, s)
	}
}

func TestAllowedOutcomesAreCounted(t *testing.T) {
	h := New()
	h.Sent(a, One, 0)
	h.Sent(x, All, 0)
	h.Dump(At(x, 1))
	r := partlog.Check(&h.History, with(ledBy(1, 2)))
	if r.Findings.Failed() || len(r.Allowed) != 1 || r.Allowed[0].Case != "B" || r.Allowed[0].Count != 1 {
		t.Errorf("%v %+v", r.Findings.Violations(), r.Allowed)
	}
	t.Log(r.Allowed[0].Sentence)
}

func TestEveryRuleReportsItsEvaluations(t *testing.T) {
	h := New()
	h.Sent(a, All, 0)
	h.Sent(b, One, 1)
	h.Latest(2, 0)
	h.Position(1, 0, history.WhyStart)
	h.Deliver(1, 0, a, 0)
	h.Delete(0, 0, 0)
	h.Dump(At(a, 0), At(b, 0))
	for _, e := range partlog.Check(&h.History, &checks.Allowances{}).Findings.Evaluations() {
		if e.Evaluated == 0 {
			t.Errorf("%s was never evaluated", e.Rule)
		}
	}
}

// fallenBehind writes a history in which a record is in the log twice, with batches of its producer in
// between. The second copy was sent after the broker had rejected a retry.
func fallenBehind(h *H, batches int, careful bool) {
	o := All
	o.Attempts, o.Disputed, o.Careful = 2, true, careful
	p := h.Send(a, o)
	log := []Slot{At(a, 0)}
	for i := range batches {
		o := All
		o.Batch = int64(i + 1)
		id := history.MakeID(a.Instance(), uint64(100+i))
		h.Sent(id, o, int64(i+1))
		log = append(log, At(id, 0))
	}
	h.Ack(p, int64(batches+1))
	h.Dump(append(log, At(a, 0))...)
}

// overtaken writes a history in which a record is after one that was sent later. Both are the first
// records of their producer, unless known is true.
func overtaken(h *H, known, careful bool) {
	first, log := int64(0), []Slot(nil)
	if known {
		h.Sent(a, All, 0)
		first, log = 1, append(log, At(a, 0))
	}
	o := All
	o.Attempts, o.Moved, o.Careful = 2, true, careful
	p, q := h.Send(b, o), h.Send(c, All)
	h.Ack(q, first)
	h.Ack(p, first+1)
	h.Dump(append(log, At(c, 0), At(b, 0))...)
}

// afterEarlyRecord loses two acks=0 records. The first one is for a partition without a committed offset.
func afterEarlyRecord(h *H, pause clock.Duration) {
	h.Sent(b, All, 0)
	h.Partition = 1
	h.Sent(c, Zero, -1)
	h.Later(pause)
	h.Partition = 0
	h.Sent(a, Zero, -1)
	h.Dump(At(b, 0))
	h.Partition = 1
	h.Dump()
}

// Apache Kafka stores only the last batch of a producer in its snapshots.
func TestOneLaterBatchAllowsADuplicateOnlyAfterALeaderOfKafkaHasRestarted(t *testing.T) {
	for name, c := range map[string]struct {
		short bool
		later int
		fault checks.FaultEvent
		want  []string
	}{
		"allowed":            {true, 1, checks.FaultEvent{Kind: checks.Kill, Node: 1, Seq: 9}, nil},
		"complete snapshots": {false, 1, checks.FaultEvent{Kind: checks.Kill, Node: 1, Seq: 9}, []string{"L2"}},
		"the last batch":     {true, 0, checks.FaultEvent{Kind: checks.Kill, Node: 1, Seq: 9}, []string{"L2"}},
		"another node":       {true, 1, checks.FaultEvent{Kind: checks.Kill, Node: 2, Seq: 9}, []string{"L2"}},
		"before the send":    {true, 1, checks.FaultEvent{Kind: checks.Kill, Node: 1}, []string{"L2"}},
		"no restart":         {true, 1, checks.FaultEvent{Kind: checks.Pause, Node: 1, Seq: 9}, []string{"L2"}},
	} {
		h, in := New(), with(ledBy(1))
		fallenBehind(h, c.later, false)
		in.ShortSnapshots, in.Faults = c.short, []checks.FaultEvent{c.fault}
		if got := broken(t, &h.History, in); !slices.Equal(got, c.want) {
			t.Errorf("%s: broken rules %v, want %v", name, got, c.want)
		}
	}
}

func sendABC(h *H) {
	h.Sent(a, All, 0)
	h.Sent(b, All, 1)
	h.Sent(c, All, 2)
}
