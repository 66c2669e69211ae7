package ledger

import (
	"cmp"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
)

// Duplicate is the trace of an input with several effects.
type Duplicate struct {
	*Partition // in which the record came twice; it has no events if it didn't
	Input      Record
	Effects    []Effect
	// First and Second are the two effects that the trace follows. Early and Later are the same in the order of their deliveries: a
	// zombie has the first delivery, but may have the second effect.
	First, Second, Early, Later Effect
	Copies                      Records     // of the input in its topic, with the offsets at which they were received
	Deliveries                  []*Delivery // of all its copies

	// At most one of these is set:
	Retry      *Retry      // the output was sent twice
	Redelivery *Redelivery // the deliveries that led to the effects
	// Unrelated is the last uncommitted record that the machine of the second effect got, if it never got this one.
	Unrelated *Delivery

	// Rewind says why the group delivered the same record again. It is zero if the run does not show that this caused the duplicate.
	Rewind Rewind
	// LowCommit has the offset of the finished record itself, in a group that never commits the next one.
	LowCommit *ClientEvent
	// Revocation is the moment at which the first owner could have committed its finished work, and didn't try.
	Revocation *ClientEvent
}

// Retry is a record that one producer got into the log twice.
type Retry struct {
	First, Second Record
	// ByLibrary says that the client library repeated the batch. Idempotence covers only such retries.
	ByLibrary bool
}

// Redelivery has the deliveries that led to two effects. Got and Again are equal if one delivery led to both.
type Redelivery struct {
	*Partition // of Again
	Got, Again *Delivery
	Work       Work
	// If the log has two copies, a producer retried or an upstream service got the record twice.
	Retry    *Retry
	Upstream *Redelivery
	// SeparateGroups says that the two receivers are not in the same group.
	SeparateGroups bool
	Rewind         Rewind
	// Ambiguous says that both effects may be those of the second delivery.
	Ambiguous bool
}

// Rewind is how a group came to deliver a record again.
type Rewind struct {
	Delivery *ClientEvent // the second one; in a share group, the other fields are zero
	Began    *ClientEvent // the fetch with which its machine went back, or nil
	// Lookup returned the committed offset after the first delivery. Known is when the machine learned where to begin.
	Lookup *ClientEvent
	Known  time.Duration
	// Commit is the best attempt by then to commit past the record, or nil. Uncommitted says that the group had no such offset.
	Commit      *ClientEvent
	Uncommitted bool
	Seek        bool // the consumer went back without asking a group
	// If the brokers made the group go back, one of these is set.
	LostTail   *LostTail
	LostCommit *LostCommit
}

// IsBrokerLoss reports whether a loss in the brokers made the group go back.
func (x Rewind) IsBrokerLoss() bool { return x.LostTail != nil || x.LostCommit != nil }

// TraceDuplicate follows two of the effects of an input, which are in the order of time. If the workload has sent the input again and
// each copy may have an effect, they must come from the same copy.
func (l *Ledger) TraceDuplicate(r Record, effects []Effect, isResent bool) *Duplicate {
	x := &Duplicate{Partition: &Partition{Ledger: l}, Input: r, Effects: effects, First: effects[0], Second: effects[1]}
	if isResent {
		x.pairByCopy()
	}
	x.Deliveries, x.Early, x.Later = l.Reaching(r, x.Second), x.First, x.Second
	for _, c := range xslices.Filter(l.Copies(r, false), func(c Record) bool { return c.Topic == r.Topic }) {
		if d := xslices.Find(x.Deliveries, func(d **Delivery) bool { return (*d).Record.sent == c.sent }); d != nil && c.Offset < 0 {
			c = (*d).Record
		}
		x.Copies = append(x.Copies, c)
	}
	first, second := Preceding(x.Deliveries, x.First, nil), Preceding(x.Deliveries, x.Second, nil)
	if x.First.Machine != "" && x.Second.Machine != "" && x.First.Machine != x.Second.Machine && first != nil && second != nil && second.At < first.At {
		x.Early, x.Later = x.Second, x.First
	}
	switch a, b := x.First.Record, x.Second.Record; {
	case a != nil && b != nil && isRetry(a.sent, b.sent) && first == second:
		x.Retry = l.retry(*a, *b)
	case second != nil:
		x.traceRedelivery()
	case !r.IsRequest() && x.Second.Machine != "":
		x.Unrelated = Preceding(l.DeliveriesOf(xslices.Filter(l.Sends, func(r Record) bool { return r.sent.Txn.Uncommitted() })), x.Second, nil)
	}
	return x
}

func (x *Duplicate) pairByCopy() {
	for j, second := range x.Effects[1:] {
		all := x.Reaching(x.Input, second)
		again := Preceding(all, second, nil)
		for _, first := range x.Effects[:j+1] {
			if got := Preceding(all, first, nil); got != nil && again != nil && got.Record.Place() == again.Record.Place() {
				x.First, x.Second = first, second
				return
			}
		}
	}
}

func (x *Duplicate) traceRedelivery() {
	d := x.redelivery(x.Input, x.Deliveries, x.Early, x.Later)
	if x.Redelivery = d; d == nil {
		return
	}
	if x.Partition = d.Origin().Partition; d.Ambiguous || d.Rewind.Delivery == nil {
		return
	}
	x.Rewind = d.Rewind
	if !x.Rewind.Uncommitted {
		return
	}
	again, attempts := d.Again.At, x.AttemptsFor(x.Input, x.Input.ID())
	if c := x.Last(again, Confirmed); c != nil && c.Offset == d.Again.Offset && attempts.DoneBy(c.Effective()) && !x.finishedNext(d.Again.Record, c.At) && x.commitsTooLow(c) {
		x.LowCommit = c
		return
	}
	inTransaction := x.Early.Record != nil && x.Early.Record.sent.Txn != nil // that should have had the offset
	if x.Rewind.Commit == nil && !inTransaction && x.Uncommitted() == nil && attempts.DoneBy(again) && x.couldCommit(d.Got.Machine, d.Got.At, again) {
		x.Revocation = x.Partition.Revocation(d.Got.Machine, d.Got.At, again)
	}
}

// finishedNext reports whether the record after one had its effect by a time. A commit of the earlier one's offset is then late, and not
// off by one.
func (x *Duplicate) finishedNext(r Record, by time.Duration) bool {
	next := xslices.Find(x.Sends, func(y *Record) bool { return y.In() == r.In() && y.Offset == r.Offset+1 })
	if next == nil {
		return false
	}
	id, _ := ForeignID(*next, x.Input)
	return id != "" && id != x.Input.ID() && x.AttemptsFor(*next, id).DoneBy(by)
}

// commitsTooLow reports whether the service of a commit often commits the offset of its last record, and never the next one.
func (p *Partition) commitsTooLow(commit *ClientEvent) bool {
	const fewest = 3
	exact, ends := 0, map[wiretap.Partition]int64{}
	for _, e := range p.selectEvents(func(_ history.Kind, in wiretap.Partition) bool { return in.Topic == commit.In.Topic }) {
		switch end := ends[e.In]; {
		case e.Kind == history.Delivered && e.service() == commit.service():
			ends[e.In] = max(end, e.Offset+1)
		case e.Kind != history.CommitInvoked || e.Group != p.Group || end == 0:
		case e.Offset >= end:
			return false
		case e.Offset == end-1:
			exact++
		}
	}
	return exact >= fewest
}

// redelivery finds those of some deliveries that led to two effects of an input. It returns nil if none led to the second.
func (l *Ledger) redelivery(input Record, all []*Delivery, first, second Effect) *Redelivery {
	again := Preceding(all, second, nil)
	if again == nil {
		return nil
	}
	got := cmp.Or(Preceding(all, first, again), again)
	x := &Redelivery{Partition: l.PartitionOf(again.Record), Got: got, Again: again, Work: Work{got.Machine, got.At, min(second.At, first.At+Recently)}}
	x.Ambiguous = got.Machine == again.Machine && first.At > again.At && !l.Untimed
	switch a, b := got.Record, again.Record; {
	case a.Place() != b.Place(): // each copy has its own offset, so a commit of one does not concern the other
		if x.Retry = l.retry(a, b); x.Retry == nil && a.Topic != input.Topic && !a.sent.Txn.Uncommitted() && !b.sent.Txn.Uncommitted() {
			before := xslices.Filter(all, func(d *Delivery) bool { return d.Record.Topic != a.Topic && d.Record.Topic != b.Topic })
			x.Upstream = l.redelivery(input, before, AsEffect(a), AsEffect(b))
		}
	case got == again:
	case x.Membership(got.Machine).Group != x.Membership(again.Machine).Group:
		x.SeparateGroups = true
	case got.Shared:
		x.Rewind.Delivery = again.ClientEvent
	default:
		x.Rewind = x.rewind(a, got.ClientEvent, again.ClientEvent)
	}
	return x
}

// Origin returns the redelivery that is furthest upstream.
func (x *Redelivery) Origin() *Redelivery {
	for x.Upstream != nil {
		x = x.Upstream
	}
	return x
}

// Uncommitted returns the delivery of an uncommitted record that led to one of the effects, or nil.
func (x *Duplicate) Uncommitted() *Delivery {
	all := []*Delivery{x.Unrelated}
	if d := x.Redelivery; d != nil {
		all = []*Delivery{d.Origin().Again, d.Origin().Got}
	}
	return cmp.Or(xslices.Filter(all, (*Delivery).IsUncommitted)...)
}

// retry returns nil unless two records are a producer's attempts to send one.
func (l *Ledger) retry(a, b Record) *Retry {
	x, y := a.sent, b.sent
	if x.Txn.Uncommitted() || y.Txn.Uncommitted() || x != y && !isRetry(x, y) {
		return nil
	}
	return &Retry{a, b, x != y && x.Timestamp == y.Timestamp && l.FirstEnd(x.Producer, x.At) > y.At}
}

// isRetry reports whether a producer without idempotence sent a record again, because it had no acknowledgement.
func isRetry(x, y *Send) bool {
	return x != y && x.Producer == y.Producer && x.Sum == y.Sum && x.Outcome != history.OK && x.Batch != nil && x.Batch.Producer() < 0
}

func (p *Partition) rewind(r Record, got, again *ClientEvent) Rewind {
	x := Rewind{Delivery: again, Began: p.Last(again.At, By(again.Machine, history.Positioned))}
	if x.LostTail = p.lostPosition(got, x.Began); x.LostTail != nil {
		return x
	}
	x.Known = cmp.Or(x.Began, again).At
	looked := p.Last(x.Known, By(again.Machine, history.GroupOffset))
	if looked != nil && looked.At >= got.At {
		x.Lookup, x.Known = looked, looked.At
	}
	past := func(e *ClientEvent) bool { return e.At >= got.At && Beyond(r, history.CommitInvoked)(e) }
	confirmed := p.Last(x.Known, func(e *ClientEvent) bool { return past(e) && 0 < e.Done && e.Done <= x.Known })
	x.Commit, x.LostCommit = cmp.Or(confirmed, p.Last(x.Known, past)), p.lostCommit(confirmed, x.Lookup)
	x.Seek = x.Commit == nil && (p.Group == "" || got.Machine == again.Machine && looked != nil && looked.At < got.At)
	x.Uncommitted = confirmed == nil && !x.Seek
	return x
}

// IsInLogOnce reports whether the input was written once, so that only its processing can have duplicated it.
func (x *Duplicate) IsInLogOnce() bool {
	return x.Input.Offset >= 0 && xslices.Count(x.Copies, func(r Record) bool { return r.sent.Outcome == history.OK }) == 1
}

// Repeater returns the machine whose effect was the one too many, or "". Of a zombie and its successor, that is the zombie.
func (x *Duplicate) Repeater() string {
	if x.Early.At > x.Later.At && (x.Early.Record == nil || x.Early.Record.sent.Txn == nil) {
		return x.Early.Machine
	}
	return x.Later.Machine
}

// LacksTransaction reports whether one Kafka transaction for the output and the offset would have prevented the duplicate.
func (x *Duplicate) LacksTransaction() bool {
	isPlain := func(e Effect) bool { return e.Record != nil && e.Record.sent.Txn == nil }
	return isPlain(x.First) && isPlain(x.Second) && x.Rewind.Uncommitted && x.Group != "" && x.IsInLogOnce() && !x.UsesStores(x.Repeater())
}
