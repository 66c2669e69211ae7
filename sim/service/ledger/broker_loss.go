package ledger

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"trial/checks"
	"trial/checks/history"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
)

// A loss in the brokers looks like a bug of the consumer: it skips a record, or reads one twice. So a trace first asks whether the
// brokers lost the record, the records that had its offset before, or the commit of its offset.

// Removal is the loss or the deletion of an acknowledged record. Of Election and Deletion, only the one that matters is set.
type Removal struct {
	recording.Fate
	Record  Record
	Writer  string       // the broker that appended it
	Allowed *checks.Loss // nil unless Kafka allows the loss of a committed record
	Got     *ClientEvent // its last delivery, or nil
}

// IsUnreplicated reports whether acks=all would have prevented a loss. x may be nil.
func (x *Removal) IsUnreplicated() bool {
	return x != nil && x.Election != nil && x.Allowed == nil && x.Got == nil && x.Record.sent.Acks == 1
}

// removal returns nil if the record is still in the log, or if the service had committed it before the loss could matter.
func (p *Partition) removal(r Record) *Removal {
	if r.sent == nil || r.Offset < 0 {
		return nil
	}
	writer, since := p.writer(r)
	x := &Removal{Record: r, Writer: writer, Got: p.Last(Forever, Delivers(r))}
	x.Fate = recording.FateOf(p.Brokers, recording.Placement{In: r.In(), Offset: r.Offset, Leader: writer, At: r.sent.At, Since: since, Epoch: math.MaxInt32,
		IsGone: func(at time.Duration) bool { return !p.OtherEngine && p.Next(at, Delivers(r)) == nil }}) // older brokers truncate without a divergence
	switch {
	case x.Deletion != nil && x.Got == nil:
		x.Election = nil
	case x.Election == nil || x.Got != nil && p.committedAnyway(r, x.Got, x.Election.At):
		return nil
	default:
		x.Deletion, x.Allowed = nil, p.AllowedAt(x.Election.At, r)
	}
	return x
}

// writer returns the broker that appended a record, and when it had become leader.
func (l *Ledger) writer(r Record) (leader string, since time.Duration) {
	led, last := map[string]time.Duration{}, ""
	for _, e := range l.Brokers {
		switch {
		case e.In != r.In() || e.Offset > r.Offset:
		case e.Kind == recording.Elected && e.At <= r.sent.Answered:
			led[e.Node], last = e.At, e.Node
		case e.Kind == recording.Truncated && e.At >= r.sent.At && led[e.Node] > 0:
			leader = cmp.Or(leader, e.Node)
		}
	}
	if r.sent.Acks == -1 && led[last] > r.sent.At { // the record has waited for that election
		leader = last
	}
	leader = cmp.Or(r.sent.Broker, leader, last)
	return leader, cmp.Or(led[leader], r.sent.At)
}

// committedAnyway reports whether a consumer committed past a record that it had received, without noticing that the brokers lost it
// at a time. After a restart, a rebalance or a seek, a commit is about the records that replaced it.
func (p *Partition) committedAnyway(r Record, got *ClientEvent, lost time.Duration) bool {
	commit := p.Next(got.At, Passes(r))
	if commit == nil || r.Topic == p.Output {
		return false
	}
	moved := p.Next(got.At, func(e *ClientEvent) bool {
		return e.Index > got.Index && By(got.Machine, history.Positioned, history.Assigned)(e)
	})
	isSameRead := commit.Machine == got.Machine && commit.At <= p.FirstEnd(got.Machine, got.At) && (moved == nil || moved.At > commit.At)
	return commit.At < lost || isSameRead
}

// AllowedAt returns the decision of an election at a time to allow the loss of a committed record, or nil.
func (l *Ledger) AllowedAt(at time.Duration, r Record) *checks.Loss {
	return xslices.Find(l.Allowed, func(x *checks.Loss) bool {
		return time.Duration(x.At) == at && x.Offset <= r.Offset && r.Offset < x.Committed && x.Name == fmt.Sprintf("%s-%d", r.Topic, r.Partition)
	})
}

// Skip is how a group came to a position past a record.
type Skip struct {
	// Began is the fetch or the commit with that position. After an election it may be nil.
	Began *ClientEvent
	// Lookup and End are the results of Partition.Lookups.
	Lookup, End *ClientEvent
	LostCommit  *LostCommit
	// LostTail is nil unless the record got the offset of a lost one. KeptPosition says that a consumer then simply read on.
	LostTail     *LostTail
	KeptPosition bool
	// PastFetched says that a process fetched all records and then sought to the end. Began is the lookup of that end.
	PastFetched bool
}

// IsReset reports whether the consumer started at the end because its group never had an offset. x may be nil.
func (x *Skip) IsReset() bool {
	return x != nil && x.LostCommit == nil && x.Lookup != nil && x.Lookup.Offset < 0 && x.End != nil
}

// LostTail is an election that cut off records which the group had already read.
type LostTail struct {
	ReadUpTo *ClientEvent
	Election recording.BrokerEvent
}

// LostCommit is a confirmed commit after which a lookup returned a lower offset, because the brokers had lost records of the offsets topic.
type LostCommit struct {
	Commit, Lookup *ClientEvent
	Losses         []checks.Loss
}

func (p *Partition) jump(began *ClientEvent) *Skip {
	x := &Skip{Began: began}
	if x.Lookup, x.End = p.Lookups(began); x.Lookup == nil || x.End == nil {
		return x
	}
	// A consumer that seeks at an assignment doesn't ask its group, so its last lookup belongs to an earlier one.
	if left := p.Next(x.Lookup.At+1, By(began.Machine, history.Revoked, history.Lost)); left != nil && left.At <= x.End.At ||
		!p.IsSameProcess(began.Machine, x.Lookup.At, x.End.At) {
		x.Lookup = nil
	} else {
		x.LostCommit = p.lostCommit(p.Last(x.Lookup.At, Confirmed), x.Lookup)
	}
	return x
}

// lostTail returns the election with the last earlier delivery from an offset on, or nil without such a delivery.
func (p *Partition) lostTail(e recording.BrokerEvent, from int64) *LostTail {
	if old := p.Last(e.At, func(x *ClientEvent) bool { return x.Kind == history.Delivered && x.Offset >= from }); old != nil {
		return &LostTail{old, e}
	}
	return nil
}

// divergence returns the skip of a consumer that had read another record at the offset of r, and read on after its loss.
func (p *Partition) divergence(r Record) *Skip {
	for _, e := range p.Elections(r.In()) {
		tail, next := p.lostTail(e, r.Offset), p.Next(e.At, Is(history.Delivered))
		if e.Offset <= r.Offset && tail != nil && next != nil && next.Offset > r.Offset {
			return &Skip{Began: next, LostTail: tail, KeptPosition: true}
		}
	}
	return nil
}

// reusedOffset returns the skip of a group that had already read past the offset of r when the brokers lost those records.
func (p *Partition) reusedOffset(r Record) *Skip {
	if r.sent == nil || r.Offset < 0 {
		return nil
	}
	for _, e := range slices.Backward(p.Elections(r.In())) {
		tail, next := p.lostTail(e, e.Offset), p.Next(e.At, Beyond(r, history.Positioned, history.Delivered))
		if e.Offset > r.Offset || e.At > r.sent.End() || tail == nil {
			continue
		}
		var end *ClientEvent
		if next != nil {
			_, end = p.Lookups(next)
		}
		if tail.ReadUpTo.Offset >= r.Offset || end != nil && end.At >= e.At && p.OutOfRange(end) != nil {
			return &Skip{Began: next, LostTail: tail}
		}
	}
	return nil
}

// lostCommit returns nil if the run does not show that the brokers lost a commit. Both events may be nil.
func (p *Partition) lostCommit(commit, lookup *ClientEvent) *LostCommit {
	if commit == nil || lookup == nil || commit.Done == 0 || commit.Done > lookup.At || lookup.Offset >= commit.Offset {
		return nil
	}
	wentBack := p.Next(commit.At+1, func(e *ClientEvent) bool {
		return e.Kind == history.CommitInvoked && e.Err == 0 && e.Offset == lookup.Offset && e.At <= lookup.At
	})
	losses := xslices.Filter(p.Allowed, func(l checks.Loss) bool {
		at := time.Duration(l.At)
		return strings.HasPrefix(l.Name, checks.GroupTopic+"-") && l.Offset < l.Committed && commit.At < at && at <= lookup.At
	})
	if wentBack != nil || len(losses) == 0 {
		return nil
	}
	return &LostCommit{commit, lookup, losses}
}

// lostPosition returns the election after which a consumer had to go back, because the log no longer reached its position. began is
// the fetch with which it went back after the delivery got, or nil.
func (p *Partition) lostPosition(got, began *ClientEvent) *LostTail {
	if began == nil || began.At < got.At || p.OutOfRange(began) == nil {
		return nil
	}
	for _, e := range slices.Backward(p.Elections(got.In)) {
		if tail := p.lostTail(e, e.Offset); tail != nil && got.At <= e.At && e.At <= began.At {
			return tail
		}
	}
	return nil
}

// IsRemovedBy reports whether a deletion or a compaction has taken the record. One with its key whose offset is not known may have
// replaced it.
func (r Record) IsRemovedBy(d *recording.BrokerEvent, sameKey Records) bool {
	isBelow := func(x Record) bool { return x.In() == d.In && x.Offset < d.Offset }
	replaces := func(x Record) bool { return isBelow(x) && (x.Offset > r.Offset || x.Offset < 0 && x.At > 0) }
	return r.Offset >= 0 && isBelow(r) && (d.Kind != recording.Compacted || slices.ContainsFunc(sameKey, replaces))
}
