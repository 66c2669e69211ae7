// Package partlog checks one history against the rules L1 to L11 and C5: Kafka's guarantees
// about the log of every partition. It reads the events once and the final read once. It does not sort,
// search, or hash single records.
//
// # Invariants
//
//   - the input is what clients observed, and the allowances
//   - an acks=1 acknowledgement guarantees nothing until the record was delivered or is in the final
//     read
//   - an operation with unknown outcome guarantees nothing, and may take effect at any time after its
//     invocation
//   - a response from a deposed leader is old, not wrong. Two responses are compared only if, by the
//     leader epochs, the later one is from the same or a newer leader
//
// Not here: the real-time order of all operations (linear), which losses are allowed (invariant).
package partlog

import (
	"trial/checks"
	"trial/checks/history"
	"trial/checks/internal/blackbox/removal"
	"trial/checks/internal/marks"
	"trial/clock"
	"trial/internal/data/table"
)

// Result is the result of Check.
type Result struct {
	Findings checks.Findings
	Allowed  []checks.Allowed
	Stats    Stats
}

// Stats counts the operations and records that were checked.
type Stats struct {
	Sends, Acked, Delivered int64
}

type class uint8

const (
	open class = iota // not completed, or its client crashed
	ok
	failed
	info
)

// op is one produced record. Unknown offsets are -1.
type op struct {
	id        history.RecordID
	at        clock.Instant // of the invocation
	since     clock.Instant // when it was sent, as far as retention and compaction are concerned
	key       uint64
	txn       int64
	ms        int64 // timestamp; 0 unknown
	label     history.Label
	inv, comp int64 // comp is -1 while the operation is open
	floor     int64 // highest offset that was known to be committed at the invocation
	floor1    int64 // second pass: highest acks=1 offset that was acknowledged before the invocation and is in the final log
	acked     int64 // offset in the acknowledgement
	first     int64 // offset at which the record was first observed
	part      int32
	epoch     int32 // leader epoch that the producer had at its last attempt; -1 unknown
	attempts  uint16
	copies    uint16
	acks      int8
	class     class
	idem      bool
	tombstone bool
	inherited bool // it was sent to a deleted topic, and read from a new one with the same name
	// renumbered: resent with a new producer epoch while the outcome of an earlier attempt was unknown.
	// The broker cannot detect a duplicate then (case H).
	renumbered bool
	// disputed: like renumbered, but a broker has rejected a retry since the attempt with the unknown
	// outcome. That broker did not have the record then, or had removed it from its recent batches. It
	// may have appended the record later (arrivedLate).
	disputed bool
	// disputedIn is the leader epoch in the producer's metadata when it got OUT_OF_ORDER_SEQUENCE_NUMBER
	// or UNKNOWN_PRODUCER_ID for that retry.
	disputedIn int32
	retried    int64 // event of the second attempt
	serial     bool  // max.in.flight.requests.per.connection=1
	careful    bool  // the producer waits where Java's producer does not
	moved      bool  // sent with different sequence numbers
	number     int64 // producer epoch and sequence number of the last attempt
	batch      int64 // the same of its batch
}

// slot is the state of one offset in the current era.
type slot struct {
	op        int32 // 0: none
	epoch     int32 // -1: unknown
	weak      bool  // known only from an acknowledgement that does not guarantee the offset
	delivered int32 // 1 + event of the first delivery; 0: not delivered
}

type session struct {
	part  int32
	next  int64 // next offset; -1: unknown
	epoch int32 // leader epoch of the last delivery
}

type gap struct {
	from, to int64 // skipped offsets: from <= offset < to
	seq      int64
	session  int32
}

type dumped struct {
	op    int32 // 0: a gap
	epoch int32
}

type mustExist struct {
	offset    int64
	op        int32
	delivered int32
}

type part struct {
	checks.KnownPartition
	numbered map[uint32]givenNumber // by producer instance

	key         checks.Part
	name        string
	topic       checks.Topic
	replaces    bool // an earlier topic had the same name
	slots       table.Table[int64, slot]
	maxAcked    int64 // highest offset known to be committed: by acks=all acknowledgements, deliveries and offset queries
	ends        []end
	cur         table.Table[int64, dumped] // final read in progress
	curSeq      int64
	dump        table.Table[int64, dumped]
	dumpSeq     int64
	dumpEnd     int64
	dumpEndSeq  int64
	earlierDump int64 // dumpEndSeq of the final read before the last one; 0 without one
	low         []lowLatest
	hasDump     bool
	dumpedAt    clock.Instant
	first       int64         // first offset of the final read
	hidden      int64         // L8 has reported that the final read lacks the records below this offset
	deletes     bool          // a client sent a DeleteRecords request
	deleted     []deletion    // acknowledged deletions
	restored    checks.Range  // deleted offsets that a leader served again
	latest      [2][]epochMax // by isolation level: read_uncommitted, read_committed
	earliest    []epochMax
	byEpoch     []epochMax // second pass: highest acknowledged offset, by the leader epoch of its batch
	weakMax     int64      // second pass: highest acks=1 offset that was acknowledged and is in the final log
	gaps        table.Table[int, gap]
	mustExist   []mustExist        // delivered records at whose offset another record was seen later, or whose era ended
	keys        map[uint64][]int32 // of a compacted topic: positions in ops by key
}

// end is an EraEnd with the first event that showed the new era to a client.
type end struct {
	checks.EraEnd
	seen   int64 // event; greater than every event if no client saw the new era
	passed bool
}

type checker struct {
	h        *history.History
	a        *checks.Allowances
	removals *removal.Account
	marks    *marks.Set
	res      *Result
	r        rules
	design   design
	parts    []part
	index    map[checks.Part]int32
	last     int32
	ops      table.Table[int32, op]    // index 0 is unused
	opOf     table.Table[int64, int32] // history op -> position in ops
	byID     table.Grid[int32]         // instance, counter -> position in ops
	sessions []session
	controls map[int32]control // by session
	queries  map[int64]*query
	fetches  table.Table[int, fetched] // in the order of their requests
	again    map[int32][]int64         // position in ops -> further offsets at which the record was seen
	started  map[int32]int64           // event of the last start of each client
	commits  map[int64]int64           // transactions with an acknowledged commit -> event of the acknowledgement
	faulty   bool
	logs     checks.LogStates
	seq      int64
	ev       *history.Event
	limit    int64 // an offset at or above it is impossible
	searches int
	tally    [numTally]tally
	eras     []eraTally
}

type rules struct {
	l1, l2, l3, l4, l5, l6, l7, l8, l9, l10, l11, c5 *checks.Rule
}

// design has the rules for what a correct broker of another design may do differently. For Kafka they are parts of the L rules.
type design struct {
	gaps, oneEpoch, risingEpochs, offsets, timestamps, acksZero *checks.Rule
}

func designRules(f *checks.Findings, r rules) design {
	if !f.Described {
		return design{r.l3, r.l1, r.l9, r.l8, r.l9, r.l10}
	}
	return design{f.Rule("D1"), f.Rule("D2"), f.Rule("D2"), f.Rule("D3"), f.Rule("D4"), f.Rule("D5")}
}

// count gives each rule the evaluations of the rule of which it is a part.
func (d design) count(r rules) {
	d.gaps.Evaluated, d.oneEpoch.Evaluated, d.offsets.Evaluated = r.l3.Evaluated, r.l1.Evaluated, r.l8.Evaluated
	d.timestamps.Evaluated, d.acksZero.Evaluated = r.l9.Evaluated, r.l10.Evaluated
}

// Check checks the history and returns the result.
func Check(h *history.History, a *checks.Allowances) *Result {
	res := &Result{}
	f := &res.Findings
	f.Described = a.Described
	c := &checker{
		h: h, a: a, marks: marks.Of(a, f), removals: removal.New(h, a.EpochMs, 0), faulty: a.Faulty(), logs: a.LogStates(),
		res: res, index: map[checks.Part]int32{}, last: -1, controls: map[int32]control{}, queries: map[int64]*query{}, again: map[int32][]int64{}, started: map[int32]int64{}, commits: map[int64]int64{},
		r: rules{f.Rule("L1"), f.Rule("L2"), f.Rule("L3"), f.Rule("L4"), f.Rule("L5"), f.Rule("L6"), f.Rule("L7"),
			f.Rule("L8"), f.Rule("L9"), f.Rule("L10"), f.Rule("L11"), f.Rule("C5")},
		limit: h.Len()*16 + 1<<20,
	}
	c.design = designRules(f, c.r)
	c.removals.SetJumps(a.Jumps)
	c.ops.Reserve(int32(h.Ops()) + 1) // most operations are sends
	c.opOf.Reserve(h.Ops() + 1)
	c.ops.Append(op{})
	for _, e := range a.Ends {
		p := &c.parts[c.part(e.Topic, e.Partition)]
		p.ends = append(p.ends, end{EraEnd: e, seen: h.Len() + 1})
	}
	c.findEnds()
	for e := range h.All() {
		c.onEvent(e)
	}
	c.finish()
	c.design.count(c.r)
	return res
}

// findEnds finds, for every era end, the first event with a leader epoch of the new era.
func (c *checker) findEnds() {
	if len(c.a.Ends) == 0 {
		return
	}
	for e := range c.h.Only(history.Delivered, history.Dumped, history.DumpEnd) {
		p := &c.parts[c.part(e.Topic, e.Partition)]
		for k := range p.ends {
			// The final read always belongs to the last era, even if its records have leader epochs
			// from before the era end.
			ended := &p.ends[k]
			if ended.seen > e.Seq && (e.Kind != history.Delivered || e.LeaderEpoch >= ended.Epoch && e.Offset >= ended.Offset) {
				ended.seen = e.Seq
			}
		}
	}
}

func (c *checker) part(topic history.TopicID, partition int32) int32 {
	if c.last >= 0 {
		if p := &c.parts[c.last]; p.key.Partition == partition && p.key.Topic == topic {
			return c.last
		}
	}
	key := checks.Part{Topic: topic, Partition: partition}
	i, found := c.index[key]
	if !found {
		i = int32(len(c.parts))
		c.index[key] = i
		t := c.a.Topic(topic)
		c.removals.Allow(key, c.a.Partitions[key].Surplus)
		c.parts = append(c.parts, part{
			KnownPartition: c.a.Partitions[key], key: key, name: c.a.Name(key), topic: t.Topic, maxAcked: -1, weakMax: -1,
		})
		for k := range c.parts[:i] {
			if p, o := &c.parts[i], &c.parts[k]; o.name == p.name {
				if p.keys = o.keys; p.keys == nil { // a record that was sent to the old topic may be in the new one (case R)
					p.keys = map[uint64][]int32{}
					o.keys = p.keys
				}
				p.replaces, p.topic.Transactional = true, p.topic.Transactional || o.topic.Transactional
			}
		}
	}
	c.last = i
	return i
}

func (c *checker) onEvent(e *history.Event) {
	c.seq, c.ev = e.Seq, e
	switch e.Kind {
	case history.SendInvoked:
		c.onInvoked(e)
	case history.SendAttempt:
		if o := c.op(e.Op); o != nil && o.attempts < 1<<15 {
			if o.attempts++; o.attempts == 2 {
				o.retried = e.Seq
			}
			c.checkNumber(o, e)
			o.moved = o.moved || o.attempts > 1 && o.number != e.Offset
			o.number, o.batch, o.careful = e.Offset, e.Query, e.Careful
			o.renumbered = o.renumbered || e.Renumbered
			if e.Disputed && !o.disputed {
				o.disputed, o.disputedIn = true, e.LeaderEpoch
			}
		}
	case history.SendDone:
		c.onDone(e)
	case history.Delivered:
		c.onDelivered(e)
	case history.DeliveredAgain:
		c.h.Expand(e, c.onEvent)
	case history.Positioned:
		c.onPositioned(e)
	case history.Sought, history.Paused, history.Resumed:
		c.onControl(e)
	case history.ListInvoked, history.FetchInvoked, history.DeleteInvoked:
		c.onQuery(e)
	case history.ListDone, history.FetchDone:
		c.onResponse(e)
	case history.Fetched:
		c.onFetched(e)
	case history.DeleteDone:
		c.onDeleted(e)
	case history.Dumped:
		c.onDumped(e)
	case history.DumpEnd:
		c.onDumpEnd(e)
	case history.ClientStarted:
		c.started[e.Client] = e.Seq
	case history.TxnEndDone:
		if e.Commit && e.Outcome == history.OK {
			c.commits[e.Txn] = e.Seq
		}
	}
}

// op returns the send of a history operation, or nil if the operation is no send.
func (c *checker) op(id int64) *op {
	if pos := c.opOf.Get(id); pos != 0 {
		return c.ops.At(pos)
	}
	return nil
}

// find returns the position in ops of a record, or 0 if the record was never sent.
func (c *checker) find(id history.RecordID) int32 { return c.byID.Get(id.Instance(), id.Counter()) }

// objects returns an offset of the partition, as the subject of a violation.
func (p *part) objects(o int64) *checks.Subject { return checks.AtOffset(p.name, o) }

func (c *checker) id(op int32) history.RecordID { return c.ops.At(op).id }

// event describes one event of the history for a violation.
func (c *checker) event(seq int64) checks.Evidence { return DescribeAt(c.h, seq) }
