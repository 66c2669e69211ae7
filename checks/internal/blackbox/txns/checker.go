// Package txns checks one history against the transaction rules: T1 atomicity, T2 and T3
// isolation, T5 and P4 fencing, T7 cycles, T8 exactly-once processing, and V6, no transaction stays
// open. It reads the events once and the produced records once.
//
// # What a workload must write into the history
//
//   - TxnReady after the response to InitProducerId, before the producer's first transaction. A
//     producer that is created again is a new instance. A producer that increases its own epoch writes
//     TxnReady again, for the same instance.
//   - TxnBegun; then SendInvoked with Txn, and TxnOffsets; then TxnEndInvoked, unless the client
//     crashes before. A client requests a commit only if all sends and offset commits of the
//     transaction were acknowledged, otherwise an abort.
//   - An outcome is Fail only if no attempt can have had an effect. A repeated commit request is
//     another TxnEndInvoked of the same transaction, or belongs to the same operation.
//   - Delivered and Positioned have Committed set if the consumer uses read_committed.
//   - At the end, both final reads of each partition. The reader of CommittedDump starts
//     (ClientStarted) after all other clients have ended. It queries the last stable offset until that
//     equals the high watermark, or until the deadline of V6 has passed. GroupOffset follows.
//   - For T8: each input record produces exactly one output record. Its From is the input record, and
//     the same transaction commits the offset after the input. After an abort the client continues from
//     the committed offset.
//
// # Invariants
//
//   - if the outcome of a transaction is unknown, the final read_committed read decides: all its
//     records or none
//   - an era end (an allowed loss) may have removed markers, so that partition is not checked further
//   - missing markers, restored records and recreated topics excuse a rule only within their marks (package marks)
//   - read_uncommitted consumers have no guarantee
//
// Not here: whether the log has the acknowledged records (partlog), offset commits outside of
// transactions (groups).
package txns

import (
	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/partlog"
	"trial/checks/internal/marks"
	"trial/clock"
	"trial/internal/data/table"
)

const never = int64(-1)

type checker struct {
	h *history.History
	a *checks.Allowances
	// openAtMost is the longest transaction.timeout.ms plus the interval at which the coordinator checks for expired
	// transactions.
	openAtMost clock.Duration

	r        rules
	findings *checks.Findings
	marks    *marks.Set

	records  table.Table[int32, record] // sends, by position; index 0 is unused
	opOf     table.Table[int64, int32]  // history operation -> position of a send
	byID     table.Grid[int32]          // instance, counter -> position
	txns     []txn                      // by position; index 0 is unused
	txnOf    []int32                    // Txn -> position
	parts    []part
	index    map[checks.Part]int32
	latest   int32             // index in parts of the last event: successive events often have the same partition
	requests map[int64]request // TxnEnd and TxnOffsets operations in progress, by operation
	started  map[int32]int64   // event of the last start of each client

	cursors        []cursor         // by consumer session
	edges          []edge           // which transaction read which
	producers      []producer       // by instance
	readyAt        map[uint32]int64 // event of the latest TxnReady of each instance
	ids            []identity
	idOf           map[uint64]int32   // hash of a transactional id
	taken          map[producer]int32 // producer id and epoch -> instance + 1
	inputs         []groupInput
	inputOf        map[groupInputKey]int32
	inputOfSession map[int32]int32        // the input whose partition a member's session was assigned
	plain          map[int64]offsetCommit // offset commits outside of transactions in progress, by operation

	transfers   bool  // some records have an amount
	coordinated int64 // from this event on, transaction coordinators may have lost data (lowest FromSeq of an era end)
	anyEnd      int64 // like coordinated, for any partition
}

type rules struct{ t1, t2, t3, t5, t7, t8, p4, v6 *checks.Rule }

// record is one produced record.
type record struct {
	id      history.RecordID
	txn     int32
	part    int32
	from    int32 // the record from which it was made; 0 none
	at      int64 // offset at which that record was read
	reader  int32 // client + 1 that last received it with read_committed
	fencer  int32 // instance + 1 of the producer that had fenced the sender before the send; 0 none
	amount  int32 // change of an account
	outcome history.Outcome
	inv     int64
	acked   int64 // offset in the acknowledgement; -1 unknown
	ru, rc  int64 // offset in the final read_uncommitted and read_committed reads; -1 not there
}

// txn is one transaction.
type txn struct {
	name          int64
	instance      uint32
	begun         int64 // event
	last          int64 // last event of the transaction
	commit        int64 // event of the first commit request; -1 none
	commits       int32 // number of commit requests, and of those that certainly failed
	failedCommits int32
	ok            bool  // a commit request succeeded
	parts         int32 // number of acknowledged sends and offset commits
	read          int64 // event of the first delivery to a read_committed consumer; -1 none
	shown         int32 // a record that the final read_committed read contains; 0 none
	hidden        int32 // an acknowledged record that it does not contain; 0 none
	undelivered   int32 // a record without an acknowledgement; 0 none
	offsets       []offsetCommit
}

// offsetCommit is an acknowledged offset commit within a transaction.
type offsetCommit struct {
	input  int32
	span   int32 // 1 + index in the spans of the input if the transaction was committed, else 0
	offset int64
}

// result is the result of a transaction.
type result uint8

const (
	unknown result = iota
	committed
	aborted
)

// response returns the result according to the responses that the client received.
func (t *txn) response() result {
	switch {
	case t.ok:
		return committed
	case t.commits == t.failedCommits:
		return aborted
	}
	return unknown
}

// result returns the result of the transaction by the responses or, if they do not show it, by the
// final read.
func (t *txn) result() result {
	f := t.response()
	if f == unknown && t.shown != 0 {
		return committed
	}
	if f == unknown && t.hidden != 0 {
		return aborted
	}
	return f
}

type request struct {
	txn    int32
	commit offsetCommit
	fencer int32
	seq    int64
	offset bool // true: an offset commit; false: the end of the transaction
}

// Check checks the history. It returns the findings, and the records that omitted markers affect (case T). A history
// without transactions has no findings and no rules.
func Check(h *history.History, a *checks.Allowances) (*checks.Findings, []checks.Allowed) {
	f := &checks.Findings{Described: a.Described}
	if !h.Has(history.TxnBegun) {
		return f, nil
	}
	t := a.Timeouts.WithDefaults()
	c := &checker{
		h: h, a: a, findings: f, marks: marks.WithGroups(h, a, f), openAtMost: t.Transaction + t.Slack,
		r:    rules{f.Rule("T1"), f.Rule("T2"), f.Rule("T3"), f.Rule("T5"), f.Rule("T7"), f.Rule("T8"), f.Rule("P4"), f.Rule("V6")},
		txns: make([]txn, 1), ids: make([]identity, 1),
		index: map[checks.Part]int32{}, requests: map[int64]request{}, started: map[int32]int64{}, idOf: map[uint64]int32{},
		readyAt: map[uint32]int64{}, taken: map[producer]int32{}, inputOf: map[groupInputKey]int32{}, inputOfSession: map[int32]int32{}, plain: map[int64]offsetCommit{},
	}
	c.records.Append(record{})
	c.coordinated = a.TopicEndedFrom(checks.TxnTopic)
	c.anyEnd = checks.EndedFrom(marks.Losses(a), func(checks.Part) bool { return true })
	for e := range h.All() {
		c.onEvent(e)
	}
	c.finish()
	return f, c.countUnmarked()
}

func (c *checker) onEvent(e *history.Event) {
	switch e.Kind {
	case history.ClientStarted:
		c.started[e.Client] = e.Seq
	case history.TxnReady:
		c.onReady(e)
	case history.TxnBegun:
		c.txnOf = put(c.txnOf, e.Txn, int32(len(c.txns)))
		c.txns = append(c.txns, txn{name: e.Txn, instance: e.Record.Instance(), begun: e.Seq, last: e.Seq, commit: never, read: never})
	case history.SendInvoked:
		c.onSend(e)
	case history.SendDone:
		c.onSent(e)
	case history.TxnEndInvoked, history.TxnOffsets:
		c.onRequest(e)
	case history.TxnEndDone, history.TxnOffsetsDone:
		c.onResponse(e)
	case history.Delivered:
		c.onDelivered(e)
	case history.DeliveredAgain:
		c.h.Expand(e, c.onDelivered)
	case history.Positioned:
		c.onPositioned(e)
	case history.Dumped, history.CommittedDump:
		c.onDumped(e)
	case history.DumpEnd, history.CommittedDumpEnd:
		c.onDumpEnd(e)
	case history.DeleteInvoked:
		c.onDelete(e)
	case history.Assigned, history.CommitInvoked, history.CommitDone, history.GroupOffset:
		c.onGroup(e)
	}
}

// finish checks everything that needs the final reads.
func (c *checker) finish() {
	for i := range c.parts {
		p := &c.parts[i]
		for o, pos := range p.ru.log {
			if r := c.records.At(pos); pos != 0 && r.ru < 0 {
				r.ru = int64(o)
			}
		}
		for o, pos := range p.rc.log {
			if r := c.records.At(pos); pos != 0 && r.rc < 0 {
				r.rc = int64(o)
			}
		}
	}
	for pos := int32(1); pos < c.records.Len(); pos++ {
		c.place(pos)
	}
	for i := range c.parts {
		c.finishStream(&c.parts[i])
		c.finishOpen(&c.parts[i])
	}
	for i := int32(1); i < int32(len(c.txns)); i++ {
		c.finishTxn(&c.txns[i])
	}
	c.finishCycles()
	c.finishExactlyOnce()
	c.finishTransfers()
}

// txn returns the position of a transaction in txns, or 0 if it is unknown.
func (c *checker) txn(name int64) int32 {
	if name <= 0 || name >= int64(len(c.txnOf)) {
		return 0
	}
	return c.txnOf[name]
}

func (c *checker) event(seq int64) checks.Evidence { return partlog.DescribeAt(c.h, seq) }

// put stores v at index i. It appends zeros if s is too short.
func put(s []int32, i int64, v int32) []int32 {
	if i < 0 {
		return s
	}
	for int64(len(s)) <= i {
		s = append(s, 0)
	}
	s[i] = v
	return s
}
