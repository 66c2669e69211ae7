package partlog_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	. "trial/checks/internal/histest"
)

// An era ends at offset 1 when leader epoch 5 begins.
var ended = []checks.EraEnd{{Part: Part, Epoch: 5, Offset: 1, Case: "D"}}

// After two unclean elections: the leader of epoch 5 does not have records that the leader of epoch 7
// has.
var passing = []checks.EraEnd{{Part: Part, Epoch: 5, Offset: 2, Case: "D"}, {Part: Part, Epoch: 7, Offset: 2, Case: "D"}}

func TestAnEraEndAllowsOnlyItsOwnLosses(t *testing.T) {
	old := func(h *H) {
		h.Sent(a, All, 0)
		h.Sent(b, All, 1)
		h.Deliver(1, 0, a, 1)
		h.Deliver(1, 1, b, 1)
	}
	for _, s := range []testCase{
		{name: "a loss above the end of the era is allowed", ends: ended, chg: 1, fault: checks.Kill, events: func(h *H) {
			old(h)
			h.Sent(x, All, 1)
			h.Deliver(2, 1, x, 5)
			h.Sent(y, All, 2)
			h.Dump(At(a, 1), At(x, 5), At(y, 5))
		}},
		{name: "the same loss without an era end", chg: 1, fault: checks.Kill, want: []string{"L1", "L3", "L4", "L7"}, events: func(h *H) {
			old(h)
			h.Sent(x, All, 1)
			h.Deliver(2, 1, x, 5)
			h.Sent(y, All, 2)
			h.Dump(At(a, 1), At(x, 5), At(y, 5))
		}},
		{name: "a loss below the end of the era is not allowed", ends: ended, chg: 1, fault: checks.Kill, want: []string{"L1", "L3", "L7"}, events: func(h *H) {
			old(h)
			h.Sent(x, All, 1)
			h.Deliver(2, 1, x, 5)
			h.Sent(y, All, 2)
			h.Dump(At(c, 1), At(x, 5), At(y, 5))
		}},
		{name: "a loss in the new era is not allowed", ends: ended, chg: 1, fault: checks.Kill, want: []string{"L3", "L7"}, events: func(h *H) {
			old(h)
			h.Sent(x, All, 1)
			h.Deliver(2, 1, x, 5)
			h.Sent(y, All, 2)
			h.Deliver(2, 2, y, 5)
			h.Dump(At(a, 1), At(x, 5))
		}},
		{name: "leader epochs do not count after quorum data loss", chg: 3,
			ends: []checks.EraEnd{{Part: Part, Epoch: 4, FromSeq: 4, Case: "M"}}, events: func(h *H) {
				h.Sent(a, All, 0)
				h.Latest(9, 2)
				h.Latest(1, 3)
				h.Dump(At(a, 3))
			}},
		{name: "leader epochs count before quorum data loss", chg: 3, want: []string{"L8"},
			ends: []checks.EraEnd{{Part: Part, Epoch: 4, FromSeq: 9, Case: "M"}}, events: func(h *H) {
				h.Sent(a, All, 0)
				h.Latest(9, 2)
				h.Latest(1, 3)
				h.Dump(At(a, 3))
			}},
		{name: "a consumer may move back between eras", ends: ended, chg: 1, fault: checks.Kill, events: func(h *H) {
			old(h)
			h.Position(1, 1, history.WhyTruncation)
			h.Sent(x, All, 1)
			h.Deliver(1, 1, x, 5)
			h.Dump(At(a, 1), At(x, 5))
		}},
		{name: "a deposed leader returns records of the old era", ends: ended, chg: 1, fault: checks.Kill, events: func(h *H) {
			old(h)
			h.Sent(x, All, 1)
			h.Deliver(2, 1, x, 5)
			h.Deliver(3, 1, b, 1)
			h.Dump(At(a, 1), At(x, 5))
		}},
		{name: "the new log is detected by an old record", ends: ended, chg: 1, fault: checks.Kill, events: func(h *H) {
			h.Send(c, All)
			h.Sent(a, All, 0)
			h.Sent(b, All, 1)
			h.Deliver(1, 1, b, 1)
			h.Deliver(2, 1, c, 0)
			h.Sent(x, All, 2)
			h.Deliver(2, 2, x, 5)
			h.Dump(At(a, 0), At(c, 0), At(x, 5))
		}},
		{name: "the end of an era may remove the producer state: a retry is appended again", ends: ended, chg: 1, fault: checks.Kill, events: func(h *H) {
			o := All
			o.Attempts = 2
			p := h.Send(a, o)
			h.Ack(p, 1)
			h.Sent(x, All, 2)
			h.Deliver(2, 2, x, 5)
			h.Dump(At(a, 0), At(a, 5), At(x, 5))
		}},
		{name: "not more copies than attempts", ends: ended, chg: 1, fault: checks.Kill, want: []string{"L2"}, events: func(h *H) {
			p := h.Send(a, All)
			h.Ack(p, 1)
			h.Sent(x, All, 2)
			h.Deliver(2, 2, x, 5)
			h.Dump(At(a, 0), At(a, 5), At(x, 5))
		}},
		{name: "offset queries to a leader whose log was replaced by an older, longer one", ends: passing, chg: 2, fault: checks.Kill, events: func(h *H) {
			old(h)
			h.Latest(2, 1)
			h.Latest(0, 5) // this log is shorter than the final log
			h.Latest(2, 7)
			h.Dump(At(a, 1), At(b, 1))
		}},
		{name: "offset queries to the leader in between must agree with each other", ends: passing, chg: 2, fault: checks.Kill, want: []string{"L8"}, events: func(h *H) {
			old(h)
			h.Latest(1, 5)
			h.Latest(0, 5)
			h.Dump(At(a, 1), At(b, 1))
		}},
		{name: "the restored first attempt has the offset of the acknowledged retry", chg: 2, fault: checks.Kill,
			ends: []checks.EraEnd{{Part: Part, Epoch: 5, Offset: 0, Case: "D"}, {Part: Part, Epoch: 7, Offset: 0, Case: "D"}},
			events: func(h *H) {
				o := Plain
				o.Attempts = 2
				h.Sent(a, o, 0)
				h.Fetch(0, 1)
				h.Dump(At(a, 1))
			}},
		{name: "a record that was lost and restored is one copy", chg: 2, fault: checks.Kill,
			ends: []checks.EraEnd{{Part: Part, Epoch: 5, Offset: 1, Case: "D"}, {Part: Part, Epoch: 7, Offset: 1, Case: "D"}},
			events: func(h *H) {
				o := Plain
				o.Attempts = 2
				h.Done(h.Send(a, o), history.Info, -1)
				h.Deliver(1, 0, a, 1)
				h.Deliver(1, 1, a, 1)
				h.Sent(x, Plain, 1)
				h.Deliver(2, 1, x, 5)
				h.Dump(At(a, 1), At(a, 1))
			}},
		{name: "no batch of a producer is left: a later batch may be appended first", chg: 1, fault: checks.Kill,
			ends: []checks.EraEnd{{Part: Part, Epoch: 5, Offset: 0, Case: "D"}}, events: func(h *H) {
				h.Sent(a, All, 0)
				h.Sent(x, All, 0)
				h.Deliver(2, 0, x, 5)
				o := All
				o.Attempts = 2
				p := h.Send(b, o)
				h.Sent(c, All, 1)
				h.Ack(p, 2)
				h.Dump(At(x, 5), At(c, 5), At(b, 5))
			}},
		{name: "a batch that was sent once may not be appended later", chg: 1, fault: checks.Kill, want: []string{"L4"},
			ends: []checks.EraEnd{{Part: Part, Epoch: 5, Offset: 0, Case: "D"}}, events: func(h *H) {
				h.Sent(a, All, 0)
				h.Sent(x, All, 0)
				h.Deliver(2, 0, x, 5)
				p := h.Send(b, All)
				h.Sent(c, All, 1)
				h.Ack(p, 2)
				h.Dump(At(x, 5), At(c, 5), At(b, 5))
			}},
		{name: "the old leader acknowledges after clients have seen the new era", ends: ended, chg: 1, fault: checks.Kill, events: func(h *H) {
			old(h)
			h.Sent(x, All, 1)
			h.Deliver(2, 1, x, 5)
			h.AckBy(h.Send(c, All), 2, 1)
			h.Dump(At(a, 1), At(x, 5))
		}},
		{name: "the new leader must keep what it acknowledged", ends: ended, chg: 1, fault: checks.Kill, want: []string{"L3"}, events: func(h *H) {
			old(h)
			h.Sent(x, All, 1)
			h.Deliver(2, 1, x, 5)
			h.AckBy(h.Send(c, All), 2, 5)
			h.Dump(At(a, 1), At(x, 5))
		}},
		{name: "only losses in the ranges are allowed", chg: 1, fault: checks.Kill, want: []string{"L3", "L7"},
			ends: []checks.EraEnd{{Part: Part, Epoch: 5, Offset: 1, Case: "C1", Ranges: []checks.Range{{From: 1, To: 2}}}},
			events: func(h *H) {
				h.Send(c, All)
				old(h)
				h.Sent(y, All, 2)
				h.Deliver(1, 2, y, 1)
				h.Sent(x, All, 1)
				h.Deliver(2, 1, x, 5)
				h.Dump(At(a, 1), At(x, 5), At(c, 5))
			}},
	} {
		if s.name == "a loss below the end of the era is not allowed" {
			tell := s.events
			s.events = func(h *H) { h.Send(c, All); tell(h) }
		}
		run(t, s)
	}
}
