package isr

import (
	"math"
	"slices"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// leader is one broker as the leader of a partition in one leader epoch.
type leader struct {
	*Model
	broker *broker
	of     *partition
	epoch  int32

	state     *view.PartitionRegistered // the committed one that it uses
	pending   *change
	followers []follower

	epochStart, end, hw int64

	// Until its ISR is large enough for the first time, it must refuse acks=all. Later an append may have begun in time.
	hadMinISR  bool
	refusedEnd int64 // the log end offset up to then

	freeSince clock.Instant // since then nothing has kept it from removing a follower
	movedAt   clock.Instant // when its log moved to another directory

	// What it must do at the current instant.
	owedHW     int64
	owedMember int32 // or none
}

// lead is Partition.makeLeader. Members of the ISR count as caught up now.
func (m *Model) lead(node int32, f *view.BecameLeader) {
	p := m.partition(&f.TP)
	l := &leader{
		Model: m, broker: m.broker(node), of: p, epoch: f.LeaderEpoch, epochStart: f.Start, end: f.Start, hw: f.HW,
		freeSince: m.now, movedAt: longAgo, owedMember: none,
	}
	p.resign(node)
	p.leaders, p.highestHW = append(p.leaders, l), max(p.highestHW, f.HW)
	l.use(f.PartitionEpoch, f.ISR)
}

// use checks W15 for the ISR that a leader begins to use: it is committed, and not older than the one before. Otherwise
// a controller may elect a replica that the leader does not wait for.
func (l *leader) use(partitionEpoch int32, isr []int32) {
	l.w15.Evaluated++
	state := l.of.inEpoch(partitionEpoch)
	switch {
	case state == nil:
		l.fail(l.w15, none, "uses the ISR %v of partition epoch %d, which is not committed", isr, partitionEpoch)
		l.of.resign(l.broker.id)
		return
	case l.state != nil && partitionEpoch < l.state.PartitionEpoch:
		l.fail(l.w15, none, "has returned from partition epoch %d to the ISR %v of partition epoch %d", l.state.PartitionEpoch, isr, partitionEpoch)
	case len(isr) != len(state.ISR) || len(without(isr, state.ISR)) > 0 || state.LeaderEpoch != l.epoch:
		l.fail(l.w15, none, "uses the ISR %v of partition epoch %d, but the committed ISR is %v, in leader epoch %d", isr, partitionEpoch, state.ISR, state.LeaderEpoch)
	}
	if state != l.state { // until then the controller can accept the pending change
		l.endChange()
	}
	for i := range l.followers { // the controller may add one for a proposal that this broker sent before its restart
		if f := &l.followers[i]; !slices.Contains(l.state.ISR, f.id) {
			f.behindSince = l.now
		}
	}
	l.state = state
	l.assign()
	l.noteMinISR()
	l.oweHW()
}

// assign makes the other replicas the followers. Those that stay keep their state.
func (l *leader) assign() {
	l.followers = slices.DeleteFunc(l.followers, func(f follower) bool { return !slices.Contains(l.state.Replicas, f.id) })
	for _, id := range l.state.Replicas {
		if id == l.broker.id || l.follower(id) != nil {
			continue
		}
		f := follower{id: id, offset: none, brokerEpoch: none, fetchedAt: longAgo, caughtUpAt: longAgo}
		if slices.Contains(l.state.ISR, id) {
			f.caughtUpAt = l.now
		}
		l.followers = append(l.followers, f)
	}
}

func (l *leader) follower(id int32) *follower {
	return xslices.Find(l.followers, func(f *follower) bool { return f.id == id })
}

// known returns the partition in the broker's metadata, or nil. A response of the controller can be ahead of that.
func (l *leader) known() *view.PartitionRegistered { return l.of.states.below(l.broker.applied) }

// informed reports whether the leader certainly works with its broker's metadata. A replica ends without a fact when it
// is removed, when its directory fails, or in a shutdown.
func (l *leader) informed() bool {
	state := l.known()
	return !l.broker.Ending && state != nil && !state.Removed && state.LeaderEpoch == l.epoch
}

// checkOwed checks what the leader had to do at once, because there may be no further append or fetch.
func (l *leader) checkOwed() {
	if l.hw < l.owedHW && l.informed() {
		l.fail(l.v11, l.hw, "keeps its high watermark at %d, but the ISR %v, and all replicas that may join it, have fetched up to offset %d", l.hw, l.state.ISR, l.owedHW)
	}
	if l.owedMember != none && l.informed() {
		l.fail(l.v12, none, "has not proposed n%d for the ISR %v, although n%[1]d is eligible and has fetched up to the high watermark", l.owedMember, l.state.ISR)
	}
	l.owedHW, l.owedMember = 0, none
}

// checkDeadlines checks the duties that no fact of the leader begins or ends.
func (l *leader) checkDeadlines() {
	switch {
	case l.broker.Halted() || !l.informed():
	case l.known().PartitionEpoch > l.state.PartitionEpoch:
		l.fail(l.w15, none, "still uses the ISR %v of partition epoch %d, but has applied the metadata of partition epoch %d", l.state.ISR, l.state.PartitionEpoch, l.known().PartitionEpoch)
	case l.pending != nil:
		l.checkRetry()
	default:
		l.checkSlowMembers()
	}
}

// hasDeadline reports whether checkDeadlines may find something as time passes, or as the broker applies metadata.
func (l *leader) hasDeadline() bool {
	return l.pending != nil || l.of.states.below(math.MaxInt64) != l.state ||
		slices.ContainsFunc(l.followers, func(f follower) bool { return f.offset != l.end })
}

// fail reports what the leader has done, at an offset or none.
func (l *leader) fail(rule *checks.Rule, offset int64, format string, args ...any) {
	about := &checks.Subject{Partition: l.of.name, Node: l.broker.id}
	if offset != none {
		about.Offset = &offset
	}
	if l.fact != nil {
		about.Fact = l.fact.FactName()
	}
	rule.Fail(-1, l.now, about, "n%d, leader of %s in leader epoch %d, %s", l.broker.id, l.of.name, l.epoch, checks.Say(format, args...))
}

func without(ids, others []int32) []int32 {
	return xslices.Filter(ids, func(id int32) bool { return !slices.Contains(others, id) })
}
