package replica

import (
	"slices"

	"trial/clock"
	"trial/engine/kafka/view"
)

const (
	// never means "never": it is before every real timestamp.
	never clock.Instant = -1 << 61
	// noEpoch is the broker epoch of a follower that has not fetched yet. -1 is the broker
	// epoch in a fetch before version 15, which does not contain one.
	noEpoch int64 = -2
)

// follower is the state of one follower on the leader (Kafka's Replica). All of it is from
// fetches in the current leader epoch.
type follower struct {
	id           int32
	leo          int64 // offset of its last fetch; -1 unknown
	logStart     int64
	leaderEnd    int64 // log end offset of the leader at that fetch; -1 unknown
	fetchedAt    clock.Instant
	lastCaughtUp clock.Instant
	brokerEpoch  int64 // that of its last fetch, noEpoch, or -1
	hasCommitted bool  // it has been in the ISR or the ELR in this leader epoch
	unreported   bool  // no fact has shown its last fetch
	// skippedAt, if not nil, points to the time of its last request. The session of that request skips this partition.
	skippedAt *clock.Instant
}

func newFollower(id int32) follower {
	return follower{
		id: id, leo: -1, logStart: -1, leaderEnd: -1,
		fetchedAt: never, lastCaughtUp: never, brokerEpoch: noEpoch,
	}
}

// resetFollowers starts a leader epoch. Members of the ISR have replica.lag.time.max.ms
// for their first fetch.
func (p *Partition) resetFollowers(isr []int32) {
	p.followers = p.followers[:0]
	for _, id := range p.replicas {
		if id == p.self {
			continue
		}
		f := newFollower(id)
		if slices.Contains(isr, id) {
			f.lastCaughtUp = p.h.Now()
		}
		p.followers = append(p.followers, f)
	}
}

// markComplete marks the followers that have all committed records according to the controller.
func (p *Partition) markComplete(isr, elr []int32) {
	for i := range p.followers {
		f := &p.followers[i]
		f.hasCommitted = f.hasCommitted || slices.Contains(isr, f.id) || slices.Contains(elr, f.id)
	}
}

// Awaits reports whether this replica is the leader, and a follower has not fetched in
// this leader epoch.
func (p *Partition) Awaits(id int32) bool {
	f := p.follower(id)
	return f != nil && p.role == RoleLeader && f.fetchedAt == never
}

// setReplicas changes the assignment within a leader epoch. Followers that remain keep
// their state.
func (p *Partition) setReplicas(replicas []int32) {
	p.replicas = replicas
	next := make([]follower, 0, len(replicas))
	for _, id := range replicas {
		if id == p.self {
			continue
		}
		if f := p.follower(id); f != nil {
			next = append(next, *f)
		} else {
			next = append(next, newFollower(id))
		}
	}
	p.followers = next
}

func (p *Partition) follower(id int32) *follower {
	for i := range p.followers {
		if p.followers[i].id == id {
			return &p.followers[i]
		}
	}
	return nil
}

// caughtUp is Kafka's ReplicaState.isCaughtUp.
func (f *follower) caughtUp(leaderEnd int64, now clock.Instant, lag clock.Duration) bool {
	return f.leo == leaderEnd || now.Sub(f.caughtUpAt()) <= lag
}

// caughtUpAt is lastCaughtUp, with the fetches that are being skipped.
func (f *follower) caughtUpAt() clock.Instant {
	if f.skippedAt != nil {
		return max(f.lastCaughtUp, *f.skippedAt)
	}
	return f.lastCaughtUp
}

// InSyncAtEnd reports whether further fetches of a follower at the same offset change nothing but the time of
// its last fetch.
func (p *Partition) InSyncAtEnd(id int32) bool {
	f := p.follower(id)
	return f != nil && f.leo == p.log.End() && slices.Contains(p.isr.committed, id) && p.isr.proposed == nil
}

// StaysAtEnd is InSyncAtEnd, but also holds while the ISR changes for another follower, and for a follower that can't join the ISR
// with the current metadata.
func (p *Partition) StaysAtEnd(id int32) bool {
	switch f := p.follower(id); {
	case f == nil || f.leo != p.log.End():
		return false
	case slices.Contains(p.isr.committed, id):
		return p.isr.proposed == nil || slices.ContainsFunc(p.isr.proposed.req.ISR, func(m view.ISRMember) bool { return m.Broker == id })
	default:
		return !p.eligible(f)
	}
}

// SkipFetches says that a session skips these fetches for any length of time, until it calls FetchedAtEnd. Meanwhile at has the
// time of its last request.
func (p *Partition) SkipFetches(id int32, at *clock.Instant) { p.follower(id).skippedAt = at }

// FollowersAtEnd reports whether each follower of a leader has all records, and has fetched after an instant.
func (p *Partition) FollowersAtEnd(since clock.Instant) bool {
	for i := range p.followers {
		if f := &p.followers[i]; f.leo != p.log.End() || f.fetchedAt <= since && (f.skippedAt == nil || *f.skippedAt <= since) {
			return false
		}
	}
	return true
}

// FetchedAtEnd stores the time of the last of these fetches, which had the arguments a. The log may have
// grown since.
func (p *Partition) FetchedAtEnd(a *FetchArgs, leaderEpoch int32, at *clock.Instant) {
	f := p.follower(a.Follower)
	if f != nil && f.skippedAt == at {
		f.endSkipping()
	}
	if f != nil && p.leaderEpoch == leaderEpoch && f.leo == a.Offset && f.fetchedAt < *at {
		f.fetchedAt, f.lastCaughtUp = *at, max(f.lastCaughtUp, *at)
	}
}

// endSkipping stores the time of the last skipped fetch.
func (f *follower) endSkipping() {
	if at := f.skippedAt; at != nil && f.fetchedAt < *at {
		f.fetchedAt, f.lastCaughtUp, f.unreported = *at, *at, true
	}
	f.skippedAt = nil
}

// reportIdle emits the time of a follower's last quiet fetch. That time begins to matter when the follower falls behind.
func (p *Partition) reportIdle(f *follower) {
	if f.endSkipping(); f.unreported && p.h.Observed() {
		p.h.Emit(view.FollowerIdled{TP: p.tp, Follower: f.id, Until: int64(f.fetchedAt)})
	}
	f.unreported = false
}

// updateFetchState stores a fetch of a follower. end is the log end offset of the leader before
// the read (Replica.updateFetchStateOrThrow). If the fetch is at this offset, the follower
// is caught up now. If it is at the log end offset of the previous fetch, the follower was
// caught up at the time of that fetch. So a follower that is always one round late stays
// in sync.
func (p *Partition) updateFetchState(f *follower, a *FetchArgs, end int64) {
	now := p.h.Now()
	if f.endSkipping(); a.Offset >= end {
		f.lastCaughtUp, f.unreported = max(f.lastCaughtUp, now), false
	} else if f.leaderEnd >= 0 && a.Offset >= f.leaderEnd {
		f.lastCaughtUp = max(f.lastCaughtUp, f.fetchedAt)
	}
	p.reportIdle(f)
	moved := f.leo != a.Offset
	f.leo, f.logStart = a.Offset, a.FollowerLogStart
	f.leaderEnd = max(f.leaderEnd, end)
	f.fetchedAt = now
	f.brokerEpoch = a.FollowerEpoch
	if p.h.Observed() {
		l := &p.lent().fetched
		l.fact = view.FollowerFetched{
			TP: p.tp, LeaderEpoch: p.leaderEpoch, Follower: f.id,
			BrokerEpoch: a.FollowerEpoch, Offset: a.Offset, AskedEpoch: a.CurrentEpoch,
			MinISR: int32(p.minISR()),
		}
		l.emit(p.h)
	}
	p.maybeExpand(f)
	if moved {
		p.advanceHW()
	}
}
