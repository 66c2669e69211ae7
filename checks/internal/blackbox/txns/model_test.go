package txns_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/txns"
	. "trial/checks/internal/histest"
	"trial/clock"
)

func play(t *rapid.T) *Model {
	return Play(rapid.IntRange(20, 120).Draw(t, "steps"), func(n int) int { return rapid.IntRange(0, n-1).Draw(t, "k") })
}

func findings(h *history.History) *checks.Findings {
	in := allowing()
	in.Timeouts.Transaction = clock.Millisecond
	f, _ := txns.Check(h, in)
	return f
}

// No rule is violated on a correct history, and every rule is evaluated on some history.
func TestCorrectHistoriesHaveNoViolation(t *testing.T) {
	evaluated := map[string]int64{}
	rapid.Check(t, func(t *rapid.T) {
		f := findings(&play(t).History)
		for _, v := range f.Violations() {
			t.Errorf("%v", v)
		}
		for _, e := range f.Evaluations() {
			evaluated[e.Rule] += e.Evaluated
		}
	})
	for _, rule := range []string{"T1", "T2", "T3", "T5", "T7", "T8", "P4", "V6"} {
		if evaluated[rule] == 0 {
			t.Errorf("%s was never evaluated", rule)
		}
	}
}

// corruption changes one suitable event of a correct history, if there is one, so that the history is
// wrong.
type corruption struct {
	name  string
	rules []string // at least one of them must be violated
	likes func(w *world, e *history.Event) bool
	makes func(w *world, e history.Event) []history.Event
}

// world is the information about a history that corruptions need.
type world struct {
	txnOf  map[history.RecordID]int64
	parts  map[int64][]int32 // partitions in which read_committed consumers see a transaction
	commit map[int64]bool
	sent   map[history.RecordID]history.Event
	dumped map[history.RecordID]history.Event
	seen   map[history.RecordID]bool // in the final read_committed read
	acked  map[int64]bool            // by operation
	asked  map[int64]bool            // transactions with a commit request
}

func look(h *history.History) *world {
	w := &world{txnOf: map[history.RecordID]int64{}, parts: map[int64][]int32{}, commit: map[int64]bool{}, acked: map[int64]bool{}, asked: map[int64]bool{},
		sent: map[history.RecordID]history.Event{}, dumped: map[history.RecordID]history.Event{}, seen: map[history.RecordID]bool{}}
	for _, e := range h.Events {
		switch e.Kind {
		case history.SendInvoked:
			w.txnOf[e.Record], w.sent[e.Record] = e.Txn, e
		case history.SendDone:
			w.acked[e.Op] = e.Outcome == history.OK
		case history.Dumped:
			w.dumped[e.Record] = e
		case history.CommittedDump:
			w.seen[e.Record] = true
			if n := w.txnOf[e.Record]; n != 0 && !slices.Contains(w.parts[n], e.Partition) {
				w.parts[n] = append(w.parts[n], e.Partition)
			}
		case history.TxnEndInvoked:
			w.asked[e.Txn] = w.asked[e.Txn] || e.Commit
		case history.TxnEndDone:
			w.commit[e.Txn] = w.commit[e.Txn] || e.Commit && e.Outcome == history.OK
		}
	}
	return w
}

var corruptions = []corruption{
	{"a record of a committed transaction is missing", []string{"T1"},
		func(w *world, e *history.Event) bool {
			return e.Kind == history.CommittedDump && w.commit[w.txnOf[e.Record]]
		},
		func(*world, history.Event) []history.Event { return nil }},
	{"a record of an aborted transaction is visible", []string{"T1"},
		func(w *world, e *history.Event) bool {
			return e.Kind == history.Dumped && w.txnOf[e.Record] != 0 && !w.seen[e.Record] && !w.asked[w.txnOf[e.Record]]
		},
		func(_ *world, e history.Event) []history.Event {
			c := e
			c.Kind = history.CommittedDump
			return []history.Event{e, c}
		}},
	{"an aborted record is delivered", []string{"T2"},
		func(w *world, e *history.Event) bool {
			return e.Kind == history.TxnEndDone && !e.Commit && slices.ContainsFunc(w.aborted(e.Txn), func(history.Event) bool { return true })
		},
		func(w *world, e history.Event) []history.Event {
			d := w.aborted(e.Txn)[0]
			d.Kind, d.Session, d.Committed, d.At = history.Delivered, 700, true, e.At
			return []history.Event{e, d}
		}},
	{"the offset of a group that works in transactions is shifted", []string{"T1", "T8"},
		func(_ *world, e *history.Event) bool {
			return e.Kind == history.GroupOffset && e.Group == Transactional && e.Offset > 0
		},
		func(_ *world, e history.Event) []history.Event { e.Offset--; return []history.Event{e} }},
	{"a transaction is committed in one partition and aborted in another", []string{"T1"},
		func(w *world, e *history.Event) bool {
			n := w.txnOf[e.Record]
			return e.Kind == history.CommittedDump && len(w.parts[n]) > 1 && w.parts[n][0] == e.Partition && w.acked[w.sent[e.Record].Op]
		},
		func(*world, history.Event) []history.Event { return nil }},
	{"a fenced producer gets an acknowledgement", []string{"T5"},
		func(w *world, e *history.Event) bool { return e.Kind == history.TxnBegun },
		func(_ *world, e history.Event) []history.Event {
			r := history.Event{Kind: history.TxnReady, At: e.At, Key: 77, Record: e.Record, Offset: 77, Generation: 1}
			n := r
			n.Record, n.Generation = ID(5000, 0), 2
			s := history.Event{Kind: history.SendInvoked, At: e.At, Op: 1 << 14, Txn: e.Txn, Record: ID(e.Record.Instance(), 900), Topic: Topic, Acks: -1}
			return []history.Event{r, n, e, s, {Kind: history.SendDone, At: e.At, Op: s.Op, Outcome: history.OK, Offset: -1}}
		}},
}

// aborted returns the records of a transaction that the final read_uncommitted read contains, in that order.
func (w *world) aborted(txn int64) []history.Event {
	var list []history.Event
	for id, e := range w.dumped {
		if w.txnOf[id] == txn {
			list = append(list, e)
		}
	}
	slices.SortFunc(list, func(a, b history.Event) int { return int(a.Seq - b.Seq) })
	return list
}

// One corruption of a correct history violates one of the expected rules.
func TestCorruptedHistoriesViolateARule(t *testing.T) {
	for _, c := range corruptions {
		t.Run(c.name, func(t *testing.T) {
			tried := 0
			rapid.Check(t, func(t *rapid.T) {
				m := play(t)
				w := look(&m.History)
				var can []int64
				for i := range m.Events {
					if c.likes(w, &m.Events[i]) {
						can = append(can, int64(i))
					}
				}
				if len(can) == 0 {
					return
				}
				tried++
				at := rapid.SampledFrom(can).Draw(t, "event")
				f := findings(m.Corrupt(func(e history.Event) []history.Event {
					if e.Seq != at {
						return []history.Event{e}
					}
					return c.makes(w, e)
				}))
				if !slices.ContainsFunc(f.Violations(), func(v checks.Violation) bool { return slices.Contains(c.rules, v.Rule) }) {
					t.Errorf("no rule was violated, although at event %d %s; %v", at, c.name, f.Violations())
				}
			})
			if tried == 0 {
				t.Error("there was no place for it")
			}
		})
	}
}
