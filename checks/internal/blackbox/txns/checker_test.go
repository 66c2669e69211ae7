package txns_test

import (
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/txns"
	. "trial/checks/internal/histest"
	"trial/clock"
)

var (
	a, b    = ID(1, 1), ID(1, 2)
	x, y    = ID(2, 1), ID(2, 2)
	offsets = checks.Part{Topic: history.TopicID{8}}
	state   = checks.Part{Topic: history.TopicID{9}}

	compacted = history.TopicID{10}
)

// allowing returns allowances in which transactions must have ended after a minute.
func allowing(ends ...checks.EraEnd) *checks.Allowances {
	return &checks.Allowances{
		Ends: ends, Default: checks.Topic{Name: "t"}, Recovered: 1, Timeouts: checks.Timeouts{Transaction: clock.Minute - 1, Slack: 1},
		Topics: map[history.TopicID]checks.KnownTopic{
			offsets.Topic: {Topic: checks.Topic{Name: checks.GroupTopic}}, state.Topic: {Topic: checks.Topic{Name: checks.TxnTopic}},
			compacted: {Topic: checks.Topic{Name: "c", Compacted: true}},
		},
	}
}

type testCase struct {
	name    string
	events  func(h *H)
	want    string // rules that must be violated; all others must pass
	message string // part of the reported text
	ends    []checks.EraEnd
	topic   checks.Topic
	posed   bool // every batch is a misplaced batch
}

func run(t *testing.T, s testCase) {
	t.Run(s.name, func(t *testing.T) {
		h := New()
		s.events(h)
		in := allowing(s.ends...)
		in.Default, in.Default.Name = s.topic, "t"
		if s.posed {
			in.Damage = []checks.Damage{{Partition: "t-0", Misplaced: checks.Range{To: 1 << 62}}}
		}
		f, _ := txns.Check(&h.History, in)
		var rules []string
		said := s.message == ""
		for _, v := range f.Violations() {
			t.Log(v)
			rules = append(rules, v.Rule)
			said = said || strings.Contains(v.Reason, s.message)
		}
		slices.Sort(rules)
		if got := strings.Join(slices.Compact(rules), " "); got != s.want || !said {
			t.Errorf("broken rules %q, want %q saying %q", got, s.want, s.message)
		}
	})
}

// two sends a record to each of two partitions in one transaction, and requests its end.
func two(h *H, commit bool, out history.Outcome) {
	h.Client = 1
	n := beginWithA(h)
	h.Partition = 1
	h.Sent(b, In(n), 0)
	h.End(n, commit, out)
}

// dumps writes both final reads of both partitions. gotA and gotB say whether read_committed consumers
// get a and b.
func dumps(h *H, gotA, gotB bool) {
	for p, got := range []bool{gotA, gotB} {
		h.Partition = int32(p)
		r := At([]history.RecordID{a, b}[p], 0)
		h.Dump(r, Hole)
		if got {
			h.DumpCommitted(r, Hole)
		} else {
			h.DumpCommitted(Hole, Hole)
		}
	}
}

func TestAtomicity(t *testing.T) {
	for _, s := range []testCase{
		{name: "committed", events: func(h *H) { two(h, true, history.OK); dumps(h, true, true) }},
		{name: "aborted", events: func(h *H) { two(h, false, history.OK); dumps(h, false, false) }},
		{name: "unknown and committed", events: func(h *H) { two(h, true, history.Info); dumps(h, true, true) }},
		{name: "unknown and aborted", events: func(h *H) { two(h, true, history.Info); dumps(h, false, false) }},
		{name: "one record of a committed transaction is missing", want: "T1", message: "transaction 1 was committed, but read_committed consumers do not get record 1/2 in t-1 at offset 0",
			events: func(h *H) { two(h, true, history.OK); dumps(h, true, false) }},
		{name: "one record is missing after an unknown outcome", want: "T1", message: "transaction 1 was committed only in part: read_committed consumers get record 1/1 in t-0 at offset 0, but not record 1/2 in t-1 at offset 0",
			events: func(h *H) { two(h, true, history.Info); dumps(h, true, false) }},
		{name: "one record of an aborted transaction is visible", want: "T1", message: "transaction 1 has no commit request, but read_committed consumers get record 1/2 in t-1 at offset 0",
			events: func(h *H) { two(h, false, history.OK); dumps(h, false, true) }},
		{name: "abort of unknown outcome", want: "T1", events: func(h *H) { two(h, false, history.Info); dumps(h, true, true) }},
		{name: "rejected commit", want: "T1", message: "transaction 1 has a rejected commit request", events: func(h *H) { two(h, true, history.Fail); dumps(h, true, true) }},
		{name: "requested again after an unknown outcome", events: func(h *H) {
			two(h, true, history.Info)
			h.End(1, true, history.Fail) // the first request may have committed it
			dumps(h, true, true)
		}},
		{name: "client crashed during the request", events: func(h *H) {
			h.Client = 1
			n := beginWithA(h)
			h.RequestEnd(n, true)
			h.Crash(1)
			h.Dump(At(a, 0), Hole)
			h.DumpCommitted(At(a, 0), Hole)
		}},
		{name: "client crashed before the request", want: "T1", events: func(h *H) {
			h.Client = 1
			h.Sent(a, In(h.Begin(1)), 0)
			h.Crash(1)
			h.Dump(At(a, 0), Hole)
			h.DumpCommitted(At(a, 0), Hole)
		}},
		{name: "an acknowledged record is in no log", want: "T1", events: func(h *H) {
			h.Client = 1
			n := beginWithA(h)
			h.Sent(b, In(n), 1)
			h.End(n, true, history.OK)
			h.Dump(At(a, 0), Hole, Hole)
			h.DumpCommitted(At(a, 0), Hole, Hole)
		}},
		{name: "the commit succeeds after a failed send, although the log has its record", want: "T1", message: "the producer had no acknowledgement for record 1/1", events: func(h *H) {
			h.Client = 1
			n := h.Begin(1)
			h.Done(h.Send(a, In(n)), history.Info, -1)
			h.End(n, true, history.OK)
			h.Dump(At(a, 0), Hole)
			h.DumpCommitted(At(a, 0), Hole)
		}},
		{name: "the commit succeeds without a record that was not delivered", want: "T1", message: "the commit of transaction 1 succeeded, but the producer had no acknowledgement for record 1/2", events: func(h *H) {
			h.Client = 1
			n := beginWithA(h)
			h.Done(h.Send(b, In(n)), history.Info, -1)
			h.End(n, true, history.OK)
			h.Dump(At(a, 0), Hole)
			h.DumpCommitted(At(a, 0), Hole)
		}},
		{name: "in no log, but the topic is compacted", topic: checks.Topic{Compacted: true}, events: func(h *H) {
			h.Client = 1
			n := beginWithA(h)
			h.Sent(b, In(n), 1)
			h.End(n, true, history.OK)
			h.Dump(Hole, At(b, 0), Hole)
			h.DumpCommitted(Hole, At(b, 0), Hole)
		}},
		{name: "one record is missing, but an allowed loss removed the marker", ends: []checks.EraEnd{{Part: checks.Part{Topic: Topic, Partition: 1}, Offset: 1, Epoch: 1}},
			events: func(h *H) { two(h, true, history.OK); dumps(h, true, false) }},
		{name: "one record is missing, and the allowed loss was in another partition", want: "T1", ends: []checks.EraEnd{{Part: checks.Part{Topic: Topic, Partition: 2}, Offset: 1, Epoch: 1}},
			events: func(h *H) { two(h, true, history.OK); dumps(h, true, false) }},
		{name: "one record is missing, but an allowed loss removed the decision of the coordinator", ends: []checks.EraEnd{{Part: state, Epoch: 1}},
			events: func(h *H) { two(h, true, history.OK); dumps(h, true, false) }},
		{name: "one record is missing, because one final read was incomplete", events: func(h *H) {
			two(h, true, history.OK)
			h.Partition = 0
			h.Dump(At(a, 0), Hole)
			h.DumpCommitted(At(a, 0), Hole)
			h.Partition = 1
			h.Dump(At(b, 0), Hole)
		}},
	} {
		run(t, s)
	}
}

func TestIsolation(t *testing.T) {
	for _, s := range []testCase{
		{name: "read after the commit request", events: func(h *H) {
			h.Client, h.Committed = 1, true
			n := beginWithA(h)
			op := h.RequestEnd(n, true)
			h.Deliver(1, 0, a, 0)
			h.Ended(op, n, true, history.OK)
		}},
		{name: "early read", want: "T2", message: "no client had requested the commit of its transaction 1", events: func(h *H) {
			h.Client, h.Committed = 1, true
			n := beginWithA(h)
			h.Deliver(1, 0, a, 0)
			h.End(n, true, history.OK)
		}},
		{name: "early read with read_uncommitted", events: func(h *H) {
			h.Client = 1
			n := beginWithA(h)
			h.Deliver(1, 0, a, 0)
			h.End(n, false, history.OK)
		}},
		{name: "read of an aborted record", want: "T2", events: func(h *H) {
			h.Client, h.Committed = 1, true
			n := beginWithA(h)
			h.End(n, false, history.OK)
			h.Deliver(1, 0, a, 0)
		}},
		{name: "read while the outcome was unknown, and aborted in the end", want: "T2", message: "of transaction 1, but the transaction was aborted", events: func(h *H) {
			h.Client, h.Committed = 1, true
			n := beginWithA(h)
			h.End(n, true, history.Info)
			h.Deliver(1, 0, a, 0)
			h.Dump(At(a, 0), Hole)
			h.DumpCommitted(Hole, Hole)
		}},
		{name: "a consumer skips aborted records", events: func(h *H) { stream(h, 0, 1, 3) }},
		{name: "a consumer skips a committed record", want: "T3", message: "moved in t-0 from offset 1 to 3 and skipped 1 committed records; the first one is record 2/1 at offset 1",
			events: func(h *H) { stream(h, 0, 3) }},
		{name: "a consumer skips a record that an allowed loss may have removed", ends: []checks.EraEnd{{Part: Part, Epoch: 1}}, events: func(h *H) { stream(h, 0, 3) }},
		{name: "a reset that skips a committed record", want: "T3", events: func(h *H) {
			h.Committed = true
			n := beginWithA(h)
			h.End(n, true, history.OK)
			h.Position(1, 0, history.WhyStart)
			h.Position(1, 1, history.WhyReset)
			h.Dump(At(a, 0), Hole)
			h.DumpCommitted(At(a, 0), Hole)
		}},
		{name: "an aborted record that damage has moved", posed: true, events: func(h *H) {
			h.Committed = true
			n := beginWithA(h)
			h.End(n, false, history.OK)
			h.Deliver(1, 7, a, 0)
		}},
		{name: "a record without a transaction is not delivered", want: "T3", message: "belongs to no transaction", events: func(h *H) {
			h.Sent(x, All, 0)
			h.Begin(1)
			h.Dump(At(x, 0))
			h.DumpCommitted(Hole)
		}},
		{name: "two records at one offset", want: "T3", events: func(h *H) {
			h.Sent(x, All, 0)
			h.Send(y, All)
			h.Begin(1)
			h.Dump(At(x, 0))
			h.DumpCommitted(At(y, 0))
		}},
	} {
		run(t, s)
	}
}

// stream writes a partition with an aborted record, 2, between committed ones, and delivers the given
// offsets.
func stream(h *H, deliver ...int64) {
	h.Client, h.Committed = 1, true
	h.Sent(x, All, 1)
	n := beginWithA(h)
	h.End(n, true, history.OK)
	m := h.Begin(1)
	h.Sent(b, In(m), 2)
	h.End(m, false, history.OK)
	h.Sent(y, All, 3)
	h.Position(1, 0, history.WhyStart)
	log := []Slot{At(a, 0), At(x, 0), At(b, 0), At(y, 0)}
	for _, o := range deliver {
		h.Deliver(1, o, log[o].ID, 0)
	}
	h.Dump(log...)
	log[2] = Hole
	h.DumpCommitted(log...)
}

func TestFencing(t *testing.T) {
	// A second producer with the same transactional id is ready. Then the first producer does `what`,
	// with the given outcome.
	after := func(epoch int32, out history.Outcome, what func(h *H, n int64, out history.Outcome)) func(h *H) {
		return func(h *H) {
			h.Client = 1
			h.Ready(1, "id", 7, 4)
			n := beginWithA(h)
			h.Client = 2
			h.Ready(2, "id", 7, epoch)
			h.Client = 1
			what(h, n, out)
		}
	}
	send := func(h *H, n int64, out history.Outcome) { h.Done(h.Send(b, In(n)), out, 1) }
	end := func(h *H, n int64, out history.Outcome) { h.End(n, true, out) }
	commit := func(h *H, n int64, out history.Outcome) { h.CommitIn(n, 1, 5, out) }
	for _, s := range []testCase{
		{name: "send", want: "T5", message: "record 1/2 was acknowledged, but producer instance 2 had fenced the producer before the request", events: after(5, history.OK, send)},
		{name: "rejected send", events: after(5, history.Fail, send)},
		{name: "send by the newer producer, whose response arrived late", events: after(3, history.OK, send)},
		{name: "end", want: "T5", message: "transaction 1 was committed", events: after(5, history.OK, end)},
		{name: "rejected end", events: after(5, history.Fail, end)},
		{name: "offset", want: "T5", events: after(5, history.OK, commit)},
		{name: "sent before", events: func(h *H) {
			h.Ready(1, "id", 7, 4)
			op := h.Send(a, In(h.Begin(1)))
			h.Ready(2, "id", 7, 5)
			h.Ack(op, 0)
		}},
		{name: "another transactional id", events: func(h *H) {
			h.Ready(1, "id", 7, 4)
			h.Ready(2, "other", 8, 5)
			h.Sent(a, In(h.Begin(1)), 0)
		}},
		{name: "the end of an empty transaction needs no request", events: func(h *H) {
			h.Ready(1, "id", 7, 4)
			n := h.Begin(1)
			h.Ready(2, "id", 7, 5)
			h.End(n, true, history.OK)
		}},
		{name: "two producers with one producer epoch", want: "P4", message: "producer id 7 with producer epoch 4 was assigned to producer instance 2, but it belongs to instance 1", events: func(h *H) {
			h.Ready(1, "id", 7, 4)
			h.Ready(2, "id", 7, 4)
			h.Begin(1)
		}},
	} {
		run(t, s)
	}
}

func TestCycles(t *testing.T) {
	mutual := func(committed bool) func(h *H) {
		return func(h *H) {
			h.Client = 1
			n, m := h.Begin(1), h.Begin(2)
			h.Sent(a, In(n), 0)
			h.Committed = committed
			h.Deliver(1, 0, a, 0)
			h.Sent(x, Of(m, a, 0), 1)
			h.Deliver(1, 1, x, 0)
			h.Sent(b, Of(n, x, 1), 2)
			h.End(n, true, history.OK)
			h.End(m, true, history.OK)
		}
	}
	run(t, testCase{name: "two transactions that read each other", want: "T2 T7", message: "the committed transactions 1, 2 have read records of each other", events: mutual(true)})
	run(t, testCase{name: "with read_uncommitted", events: mutual(false)})
	run(t, testCase{name: "a chain of transactions", events: func(h *H) {
		h.Client, h.Committed = 1, true
		n := beginWithA(h)
		h.End(n, true, history.OK)
		m := h.Begin(2)
		h.Deliver(1, 0, a, 0)
		h.Sent(x, Of(m, a, 0), 1)
		h.End(m, true, history.OK)
	}})
}

func TestNoTransactionHangs(t *testing.T) {
	hang := func(after, quiet clock.Duration, commit bool) func(h *H) {
		return func(h *H) {
			h.Client = 1
			h.Later(after)
			n := beginWithA(h)
			if commit {
				h.End(n, true, history.OK)
			}
			h.Later(quiet)
			h.Start(9)
			h.Dump(At(a, 0), Hole)
			h.DumpStable(0)
		}
	}
	run(t, testCase{name: "open for too long", want: "V6", message: "transaction 1 is still open: the last stable offset of t-0 is 0, but the log ends at offset 2", events: hang(0, 2*clock.Minute, false)})
	run(t, testCase{name: "committed", want: "V6", events: hang(0, 2*clock.Minute, true)})
	run(t, testCase{name: "before the deadline", events: hang(0, clock.Second, false)})
	run(t, testCase{name: "started shortly before", events: hang(3*clock.Minute, clock.Second, false)})
}

func beginWithA(h *H) (txn int64) {
	txn = h.Begin(1)
	h.Sent(a, In(txn), 0)
	return txn
}
