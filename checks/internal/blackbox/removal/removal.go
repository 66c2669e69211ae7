// Package removal computes which records may be missing from the start of a partition's log
// although no record was lost (loss case G). These are the records that a client deleted with
// DeleteRecords, and those that retention.ms or retention.bytes permits to delete.
//
// It reads the history and the configuration, never the log start offset that the engine reports. If
// these do not permit a deletion, it is a loss.
//
// # Invariants
//
//   - the condition is necessary for each single record. A segment is deleted by its largest timestamp,
//     which is at least that of each record, and by the bytes after the segment, which are at most the
//     bytes after each record
//   - unknown values are estimated in favour of the engine: sizes are rounded up, and a deletion with
//     unknown outcome may have happened
//   - a record that may be missing at one time may be missing at all later times
//
// Not here: rules; losses by faults (invariant); compaction.
package removal

import (
	"cmp"
	"math"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/table"
)

// Account computes allowed deletions from a history. It reads new events only when it is queried, so it
// costs nothing in a run without deletions.
type Account struct {
	jumps   checks.Jumps
	h       *history.History
	epochMs int64 // checks.Config.EpochMs
	first   int64 // checks.Config.FirstOffset
	read    int64 // number of events that were read
	parts   map[checks.Part]*part
	list    []*part                // parts, in the order of their first event
	ops     table.Table[int64, op] // by history operation
	byID    table.Grid[int64]      // by producer instance and counter: the operation that sent the record; 0 none
}

// New returns the Account of a history, to which events may still be added. epochMs and first are EpochMs
// and FirstOffset of the configuration.
func New(h *history.History, epochMs, first int64) *Account {
	return &Account{h: h, epochMs: epochMs, first: first, parts: map[checks.Part]*part{}}
}

// op is a produce or a DeleteRecords operation.
type op struct {
	sent     Sent
	bytes    int64 // produce: size of the record in a log, with overhead
	tries    int32 // attempts without a known offset of their record
	part     int32 // 1 + index in Account.list; 0: another kind of operation
	weak     bool  // acks=0 or 1: an acknowledgement does not guarantee the offset
	deletion int32 // 1 + index in part.deletions; 0: no deletion
}

// Sent is when a record was sent.
type Sent struct {
	At  clock.Instant // see checks.SentAt
	Seq int64         // history event
}

// part is the state of one partition.
type part struct {
	number        int32                   // see op.part
	first         int64                   // Account.first, or 0 if the partition was created during the run
	recs          table.Table[int64, rec] // indexed by offset, from first on
	unplacedBytes int64                   // bytes of records that may be in the log at unknown offsets
	largest       int64                   // bytes of the largest record
	surplus       int64                   // see Allow
	deletions     []deletion
	// below has the sum of recs below each offset, as far as it was needed since these recs changed.
	below        table.Table[int64, sum]
	guess        int64 // bytes of an unknown record: largest at the first query after recs changed; 0: not set yet
	checkedBelow int64 // the deletion of all records below this offset was checked and is allowed
}

type rec struct {
	Sent
	bytes int64 // 0: no record is known at this offset
}

// sum is the size of a range of offsets.
type sum struct {
	bytes   int64 // of the known records
	unknown int64 // number of offsets without one
}

// deletion is a DeleteRecords request.
type deletion struct {
	at    clock.Instant
	to    int64 // delete the records below this offset; 0: none
	until int64 // history event of the response: records that were sent later are not deleted
	since int64 // history event of the request
	// all is for deletions up to the high watermark: records sent before this event may be gone
	// whatever the response contains. An earlier leader may have received the first attempt and deleted
	// more than the leader that responded, because its high watermark was higher.
	all int64
}

const never = math.MaxInt64

// overhead is an upper bound for the bytes of a record in addition to key and value: the header of its
// own batch and the header of the record.
const overhead = 61 + 40

func (a *Account) catchUp() {
	if a.h == nil || a.read == a.h.Len() {
		return
	}
	if a.read == 0 {
		a.ops.Reserve(a.h.Ops() + 1)
	}
	for e := range a.h.From(a.read) {
		a.read++
		switch e.Kind {
		case history.SendInvoked:
			p := a.part(e)
			o := op{part: p.number, sent: Sent{checks.SentAt(e, a.epochMs), e.Seq}, bytes: int64(e.Bytes) + int64(e.Bytes)/16 + overhead, weak: e.Acks != -1}
			p.largest = max(p.largest, o.bytes)
			*a.op(e.Op) = o
			if n := e.Record.Counter(); n <= uint64(a.maxRecords()) {
				a.byID.Put(e.Record.Instance(), n, e.Op)
			}
		case history.SendAttempt:
			if o := a.op(e.Op); o.part != 0 {
				o.tries++
				a.list[o.part-1].unplacedBytes += o.bytes
			}
		case history.SendDone:
			if o := a.op(e.Op); o.part != 0 && e.Outcome == history.OK && !o.weak && !a.isTaken(o, e.Offset) {
				a.place(o, e.Offset)
			}
		case history.Delivered, history.Dumped:
			if id := a.byID.Get(e.Record.Instance(), e.Record.Counter()); id != 0 && e.Bad == "" {
				a.place(a.op(id), e.Offset)
			}
		case history.DeleteInvoked:
			p := a.part(e)
			w := deletion{until: never, at: e.At, to: e.Offset, since: e.Seq}
			if w.to < 0 {
				w.to = never // up to the high watermark, which is in the response
			}
			p.deletions = append(p.deletions, w)
			*a.op(e.Op) = op{part: p.number, deletion: int32(len(p.deletions))}
		case history.DeleteDone:
			a.onDeleted(e)
		}
	}
}

// maxRecords is an upper bound for the number of records that were sent. Larger counters and offsets are invalid.
func (a *Account) maxRecords() int64 { return a.h.Len()*16 + 1<<20 }

// SetJumps sets the jumps of the wall clocks, which count for the age of records.
func (a *Account) SetJumps(jumps checks.Jumps) { a.jumps = jumps }

// Allow permits the deletion of the records below an offset. See checks.KnownPartition.Surplus.
func (a *Account) Allow(key checks.Part, surplus int64) { a.partOf(key).surplus = surplus }

func (a *Account) part(e *history.Event) *part {
	return a.partOf(checks.Part{Topic: e.Topic, Partition: e.Partition})
}

func (a *Account) partOf(key checks.Part) *part {
	p := a.parts[key]
	if p == nil {
		p = &part{number: int32(len(a.list) + 1)}
		a.list = append(a.list, p)
		a.parts[key] = p
	}
	return p
}

func (a *Account) op(id int64) *op {
	id = max(id, 0)
	a.ops.Extend(id+1, op{})
	return a.ops.At(id)
}

// isTaken reports whether an older record is known at an offset. A reissued producer epoch can get the offset of such a record as
// a duplicate, and retention then counts from the older one. A read of the offset shows which one is there.
func (a *Account) isTaken(o *op, offset int64) bool {
	p := a.list[o.part-1]
	if offset -= p.first; offset < 0 || offset >= p.recs.Len() {
		return false
	}
	r := p.recs.Get(offset)
	return r.bytes > 0 && r.Seq < o.sent.Seq
}

// place stores the offset of a record.
func (a *Account) place(o *op, offset int64) {
	if o.part == 0 {
		return
	}
	p := a.list[o.part-1]
	if offset >= a.first {
		p.first = a.first
	}
	offset -= p.first
	if offset < 0 || offset > a.maxRecords() {
		return
	}
	p.recs.Extend(offset+1, rec{})
	if *p.recs.At(offset) == (rec{o.sent, o.bytes}) {
		return
	}
	p.unplacedBytes += p.recs.At(offset).bytes // a lost record has counted for retention.bytes
	*p.recs.At(offset) = rec{o.sent, o.bytes}
	p.below.Truncate(offset + 1)
	p.guess = 0
	p.checkedBelow = min(p.checkedBelow, p.first+offset)
	if o.tries > 0 {
		o.tries--
		p.unplacedBytes -= o.bytes
	}
}

// onDeleted applies the response to a deletion. If the outcome is unknown (Info), the deletion may have
// happened.
func (a *Account) onDeleted(e *history.Event) {
	o := a.op(e.Op)
	if o.deletion == 0 {
		return
	}
	w := &a.list[o.part-1].deletions[o.deletion-1]
	switch e.Outcome {
	case history.OK:
		w.until = e.Seq
		if w.to == never {
			w.to, w.all = e.Offset, w.since
			if e.Query > 1 { // an earlier attempt may arrive late and delete up to the high watermark of that time
				w.to, w.until = never, never
			}
		}
	case history.Fail:
		w.to = 0
	}
}

// MayBeGone reports whether the record at an offset may have been deleted at a point in time.
func (a *Account) MayBeGone(key checks.Part, keep checks.Retention, offset int64, sent Sent, at clock.Instant) bool {
	a.catchUp()
	// The clocks of leader and producer both have a resolution of one millisecond.
	expired := keep.ByTime && a.jumps.Wall(at).Sub(a.jumps.Wall(sent.At)) > keep.Time-clock.Millisecond
	p := a.parts[key]
	if p == nil {
		return expired // all its records were sent to a deleted topic with the same name (case R)
	}
	for i := range p.deletions {
		if w := &p.deletions[i]; (offset < w.to || sent.Seq < w.all) && sent.Seq < w.until && w.at <= at {
			return true
		}
	}
	return expired || 0 <= offset && offset < p.surplus || keep.BySize && a.bytesAfter(p, offset-p.first) >= keep.Bytes
}

// bytesAfter is an upper bound for the bytes in the log after an offset.
func (a *Account) bytesAfter(p *part, offset int64) int64 {
	p.guess = cmp.Or(p.guess, p.largest)
	n, from := p.recs.Len(), max(offset, 0)+1
	if from >= n {
		return p.unplacedBytes
	}
	p.below.Extend(1, sum{})
	for i := p.below.Len() - 1; i < n; i++ {
		s, r := p.below.Get(i), p.recs.Get(i)
		if r.bytes > 0 {
			s.bytes += r.bytes
		} else {
			s.unknown++
		}
		p.below.Append(s)
	}
	all, before := p.below.Get(n), p.below.Get(from)
	return all.bytes - before.bytes + (all.unknown-before.unknown)*p.guess + p.unplacedBytes
}

// FirstRequired returns the first record in [from, to) that was sent before event `before` and must still exist
// at the given time. It returns false if there is none.
func (a *Account) FirstRequired(key checks.Part, keep checks.Retention, from, to int64, before int64, at clock.Instant) (offset int64, found bool) {
	if from >= to {
		return 0, false // the common case: do not read the history
	}
	a.catchUp()
	p := a.parts[key]
	if p == nil {
		return 0, false
	}
	for o := max(from, p.first); o < min(to, p.first+p.recs.Len()); o++ {
		if r := p.recs.Get(o - p.first); r.bytes > 0 && r.Seq < before && !a.MayBeGone(key, keep, o, r.Sent, at) {
			return o, true
		}
	}
	return 0, false
}

// RequiredBelow returns the first known record below a log start offset that must still exist at the
// given time. The time must not decrease from call to call.
func (a *Account) RequiredBelow(key checks.Part, keep checks.Retention, start int64, at clock.Instant) (offset int64, found bool) {
	a.catchUp()
	p := a.parts[key]
	if p == nil {
		return 0, false
	}
	if offset, found = a.FirstRequired(key, keep, p.checkedBelow, start, never, at); !found {
		p.checkedBelow = max(p.checkedBelow, start)
	}
	return offset, found
}
