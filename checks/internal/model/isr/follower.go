package isr

import (
	"slices"

	"trial/clock"
	"trial/engine/kafka/view"
)

const (
	// none is an offset or an epoch that is unknown, or that a request does not have.
	none = -1
	// longAgo is before every deadline.
	longAgo clock.Instant = -1 << 61
	// unreported is for how long after a fetch at the log end a broker may handle equal fetches without a fact.
	unreported = 500 * clock.Millisecond
)

// follower is what the fetches of one leader epoch have shown of a replica.
type follower struct {
	id          int32
	offset      int64 // of its last fetch, or none
	brokerEpoch int64 // in that fetch, or none
	leaderEnd   int64 // at that fetch
	fetchedAt   clock.Instant
	caughtUpAt  clock.Instant // it has all that the leader had then
	behindSince clock.Instant // when its offset last ceased to be the log end, or it joined the ISR
	dropped     bool          // since that fetch the leader has proposed its removal, so no unreported fetch keeps it caught up
}

// onFetch is Replica.updateFetchStateOrThrow, with the duties that follow from a fetch.
func (l *leader) onFetch(fetch *view.FollowerFetched) {
	l.w4.Evaluated++
	f, known := l.follower(fetch.Follower), l.registration(fetch.Follower)
	switch {
	case fetch.AskedEpoch != none && fetch.AskedEpoch != l.epoch: // the log of that follower may differ (KIP-320)
		l.fail(l.w4, fetch.Offset, "counted a fetch of n%d at offset %d, but the request was for leader epoch %d", fetch.Follower, fetch.Offset, fetch.AskedEpoch)
		return
	case fetch.Offset < 0 || fetch.Offset > l.end:
		l.fail(l.w4, none, "counted a fetch of n%d at offset %d, which is outside its log", fetch.Follower, fetch.Offset)
		return
	case f == nil:
		l.fail(l.w4, fetch.Offset, "counted a fetch of n%d, which is none of the replicas %v", fetch.Follower, l.state.Replicas)
		return
	case known != nil && fetch.BrokerEpoch != none && fetch.BrokerEpoch < known.Epoch && l.informed():
		l.fail(l.w4, fetch.Offset, "counted a fetch of n%d with broker epoch %d, but knows of broker epoch %d", f.id, fetch.BrokerEpoch, known.Epoch)
	}
	if fetch.Offset >= l.end {
		f.caughtUpAt = l.now
	} else if fetch.Offset >= f.leaderEnd {
		f.caughtUpAt = max(f.caughtUpAt, f.fetchedAt)
	}
	moved := f.offset != fetch.Offset
	if moved && f.offset == l.end { // a delayed fetch, or a follower that has lost records
		f.behindSince = l.now
	}
	f.offset, f.brokerEpoch, f.leaderEnd, f.fetchedAt = fetch.Offset, fetch.BrokerEpoch, l.end, l.now
	f.dropped = false
	l.oweExpansion(f)
	if moved {
		l.oweHW()
	}
}

// onIdled catches up on fetches at the log end that had no facts.
func (l *leader) onIdled(idled *view.FollowerIdled) {
	if f := l.follower(idled.Follower); f != nil && f.offset == l.end {
		f.fetchedAt = clock.Instant(idled.Until).Add(l.parked)
		f.caughtUpAt = f.fetchedAt
	}
}

// OnUnparked moves the fetches of all followers, whose lag has not grown for some time.
func (m *Model) OnUnparked(now clock.Instant, d clock.Duration) {
	m.parked += d
	for _, p := range m.inOrder {
		for _, l := range p.leaders {
			for i := range l.followers {
				f := &l.followers[i]
				f.fetchedAt, f.caughtUpAt = min(f.fetchedAt.Add(d), now), min(f.caughtUpAt.Add(d), now)
			}
		}
	}
}

// caughtUp is ReplicaState.isCaughtUp, with a margin for its time.
func (l *leader) caughtUp(f *follower, margin clock.Duration) bool {
	return f.offset == l.end || l.now.Sub(f.caughtUpAt) <= l.broker.lag+margin
}

// registration returns that of a broker in the leader's metadata, or nil.
func (l *leader) registration(id int32) *view.BrokerRegistered {
	if r := l.registrations[id].below(l.broker.applied); r != nil && !r.Removed {
		return r
	}
	return nil
}

// eligible is Partition.isReplicaIsrEligible (KIP-841, KIP-903).
func (l *leader) eligible(f *follower) bool {
	r := l.registration(f.id)
	return r != nil && !r.Fenced && !r.Stopping && f.offset != none && (f.brokerEpoch == none || f.brokerEpoch == r.Epoch)
}

// welcome reports whether the leader must treat a follower as eligible. It need not if the log directory may be offline.
func (l *leader) welcome(f *follower) bool {
	if !l.eligible(f) || !l.informed() {
		return false
	}
	state := l.known()
	i := slices.Index(state.Replicas, f.id)
	return i >= 0 && (i >= len(state.Dirs) || slices.Contains(l.registration(f.id).Dirs, state.Dirs[i]))
}
