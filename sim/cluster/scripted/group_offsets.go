package scripted

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/client"
	"trial/client/workload"
	"trial/internal/data/xslices"
)

func (l *groupProgram) onAssigned(parts []client.TopicPartition) {
	_, generation := l.m.Generation()
	*l.as, l.toldClose = l.m.InTransaction(), false
	for _, p := range parts {
		l.addPart(l.member.Own(l.k, p))
	}
	for i := range l.parts {
		l.parts[i].Generation = generation
	}
	l.recordAssignment(history.Assigned, l.names())
	if len(parts) > 0 || l.g.cfg.Protocol == client.ClassicProtocol {
		l.scheduleCommit() // Java restarts auto.commit.interval.ms with each assignment
	}
	l.untold = append(l.untold, slices.Clone(parts))
	if l.attends() {
		l.tellAssignments()
	}
	l.awaitRecords()
}

func (l *groupProgram) addPart(p workload.Owned) {
	l.parts = append(l.parts, groupPart{Owned: p, first: -1, next: -1, epoch: -1, committed: -1})
}

// recordAssignment records the assignment, revocation or loss of partitions.
func (l *groupProgram) recordAssignment(kind history.Kind, parts []client.TopicPartition) {
	for _, name := range parts {
		if p := l.find(name.Topic, name.Partition); p != nil && !l.g.alone {
			l.member.Assignment(kind, l.m, p.Owned, "")
		}
	}
}

// giveBack is called for partitions that the consumer must return, or has lost. With ManualPoll it does so
// in the next poll, as Kafka's consumer does.
func (l *groupProgram) giveBack(parts []client.TopicPartition, kind history.Kind, then func()) {
	l.gone = &revocation{parts: parts, kind: kind, then: then}
	l.continueRevocation()
}

func (l *groupProgram) continueRevocation() {
	r := l.gone
	l.pauseIfBusy()
	if r == nil || l.commits > 0 || l.g.cfg.ManualPoll && l.poll == nil && !l.closing && !l.expired {
		return
	}
	afterJoin := l.m != nil && l.m.Cooperative() && !l.closing // its automatic commit was before the join
	if (r.kind == history.Revoked || l.closing && l.commitsAsOutsider()) && l.g.cfg.AutoCommit && !r.committed && !l.expired && !afterJoin {
		r.committed = true
		if l.commitConsumed() {
			return
		}
	}
	if afterJoin && l.generation() > 0 {
		*l.as = l.m.InTransaction()
	}
	l.tellAssignments()
	l.tellRevocation(r)
	if r.waits {
		return
	}
	l.gone = nil
	isGone := func(p client.TopicPartition) bool { return slices.Contains(r.parts, p) }
	l.recordAssignment(r.kind, r.parts)
	l.parts = slices.DeleteFunc(l.parts, func(p groupPart) bool { return isGone(p.TopicPartition) })
	l.pauseIfBusy()
	l.awaitRecords()
	r.then()
}

// positions returns the position of the application in each partition.
func (l *groupProgram) positions() (list []position) {
	for i := range l.parts {
		if p := &l.parts[i]; p.next >= 0 {
			list = append(list, l.positionIn(p))
		}
	}
	slices.SortStableFunc(list, byPartition)
	return list
}

func byPartition(a, b position) int { return client.ByTopic(a.TopicPartition, b.TopicPartition) }

func (l *groupProgram) positionIn(p *groupPart) position {
	next := client.GroupOffset{TopicPartition: p.TopicPartition, Offset: p.next, LeaderEpoch: p.epoch}
	if p.seeks == 0 {
		if consumed, ok := l.k.Consumed(p.TopicPartition); ok && consumed.Offset > p.next {
			next = consumed // after transaction markers or aborted records
		}
	}
	return position{workload.Position{GroupOffset: next, ID: p.ID, Session: p.Session}, next.Offset != p.first}
}

// uncommitted returns the positions that this consumer has not committed.
func (l *groupProgram) uncommitted() []position {
	return slices.DeleteFunc(l.positions(), func(p position) bool {
		o := l.find(p.Topic, p.Partition)
		return o.committed == p.Offset
	})
}

// autoCommit commits periodically. With ManualPoll, the next poll does it.
func (l *groupProgram) autoCommit() {
	if now := l.h.Now(); !l.g.cfg.AutoCommit || now < l.commitAt || l.g.cfg.ManualPoll && l.poll == nil {
		return
	}
	l.scheduleCommit()
	if (l.gone == nil || l.commitsAsOutsider()) && l.commits == 0 {
		l.commitConsumed()
	}
}

// commitConsumed begins an automatic commit, and reports whether there is anything to commit.
func (l *groupProgram) commitConsumed() bool { return l.commit(l.uncommitted(), func(error, bool) {}) }

func (l *groupProgram) scheduleCommit() {
	if l.g.cfg.AutoCommit {
		l.commitAt = l.h.Now().Add(l.g.cfg.AutoCommitInterval)
		l.h.SetTimer(&l.commitTimer, l.commitAt)
	}
}

// commitFor commits positions for the caller.
func (l *groupProgram) commitFor(a *Asked, positions []position) {
	owned := func(p position) bool {
		o := l.find(p.Topic, p.Partition)
		return o != nil && o.Session == p.Session
	}
	if len(positions) == 0 && l.g.inService && l.g.err == nil { // Java sends no request then
		l.end(a, nil, false)
		return
	}
	if l.m != nil && l.m.Rebalancing() {
		l.m.ReadResponses()
		l.end(a, kerr.RebalanceInProgress, false)
		return
	}
	if l.generation() <= 0 && !l.commitsAsOutsider() || slices.ContainsFunc(positions, func(p position) bool { return !owned(p) }) {
		l.end(a, ErrNotInGroup, false)
		return
	}
	if !l.commit(positions, func(err error, unknown bool) { l.end(a, err, unknown) }) {
		l.end(a, nil, false)
	}
}

// keepsLostPositions reports whether Java's consumer would have the positions of lost partitions until its next poll. With the
// consumer protocol it waits for that poll only to call a listener (ConsumerMembershipManager.signalPartitionsLost).
func (l *groupProgram) keepsLostPositions() bool {
	c := &l.g.cfg
	return l.g.joinsInPoll && c.Protocol == client.ConsumerProtocol && (c.OnAssigned != nil || c.OnRevoked != nil || c.OnLost != nil)
}

// commitsAsOutsider reports whether the consumer has such positions. It commits them without a member epoch, which the
// coordinator accepts if the group is empty.
func (l *groupProgram) commitsAsOutsider() bool {
	return l.m != nil && l.gone != nil && l.gone.kind == history.Lost && l.keepsLostPositions()
}

// generation returns the generation of the member, or 0 or less if it is in none.
func (l *groupProgram) generation() int32 {
	if l.m == nil {
		return 0
	}
	_, generation := l.m.Generation()
	return generation
}

// commit commits positions in partitions that the consumer owns. It returns false if there are none, or if it can't now.
func (l *groupProgram) commit(positions []position, done func(err error, unknown bool)) bool {
	if len(positions) == 0 || l.generation() <= 0 && !l.commitsAsOutsider() || l.m.Rebalancing() {
		return false
	}
	l.commits++
	m := l.m
	l.member.Commit(m, xslices.Map(positions, func(p position) workload.Position { return p.Position }), func(outcome history.Outcome, err error) {
		if l.m != m {
			return
		}
		l.commits--
		if err == nil {
			for _, p := range positions {
				if o := l.find(p.Topic, p.Partition); o != nil && o.Session == p.Session {
					o.committed = p.Offset
				}
			}
		}
		done(err, outcome == history.Info)
		l.continueRevocation()
	})
	return true
}

// seekToCommitted reads the committed offsets and continues there. A partition without one starts again
// at the first position of this consumer.
func (l *groupProgram) seekToCommitted(a *Asked) {
	if !l.joined || l.expired { // the next poll joins, and starts at the committed offsets
		l.end(a, nil, false)
		return
	}
	if l.m != nil {
		l.m.ReadResponses()
	}
	if l.m == nil {
		l.end(a, ErrNotInGroup, false)
		return
	}
	l.seeking = true
	l.pauseIfBusy()
	sessions := slices.Clone(l.parts)
	l.m.Committed(l.names(), func(offsets []client.GroupOffset, err error) {
		commits := l.afterSeek
		l.seeking, l.afterSeek = false, nil
		if err != nil {
			l.forgetPositions()
			l.end(a, err, false)
			l.restart(l.open)
			return
		}
		for _, was := range sessions {
			p := l.find(was.Topic, was.Partition)
			if p == nil || p.Session != was.Session {
				continue // it was assigned again, and so starts at its committed offset
			}
			i := slices.IndexFunc(offsets, func(o client.GroupOffset) bool { return o.TopicPartition == p.TopicPartition && o.Offset >= 0 })
			to := p.first
			if i >= 0 {
				to = offsets[i].Offset
			}
			if to >= 0 {
				p.next, p.epoch = to, -1 // the client no longer has a lost partition
				l.k.Seek(p.Topic, p.Partition, to)
			}
		}
		l.g.polled = polledState{l.as, l.positions()}
		l.pauseIfBusy()
		l.end(a, nil, false)
		for _, commit := range commits {
			if !commit.Done() {
				l.commitFor(commit, l.positions())
			}
		}
	})
}

// forgetPositions keeps the consumer from committing records that the caller wants to get again.
func (l *groupProgram) forgetPositions() {
	l.g.polled.positions = nil
	for i := range l.parts {
		l.parts[i].next = -1
	}
}
