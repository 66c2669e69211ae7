package replica

import (
	"errors"
	"math"

	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
)

// FetchArgs is one partition of a fetch request.
type FetchArgs struct {
	Offset           int64
	MaxBytes         int
	MinOne           bool  // return one batch even if it is larger than MaxBytes
	CurrentEpoch     int32 // current_leader_epoch, -1 absent
	LastFetchedEpoch int32 // -1 absent
	Follower         int32 // node id of a replica, -1 for a consumer
	FollowerEpoch    int64 // its broker epoch, -1 unknown
	FollowerLogStart int64
	Committed        bool   // isolation level read_committed
	AnyReplica       bool   // a consumer that may read from a follower (Fetch v11)
	Rack             string // rack of a consumer that may be sent to a nearer replica
	ReadOnly         bool   // the logs are read again for a waiting fetch: do not store the follower's progress
}

// FetchResult is the result for one partition. LeaderID and LeaderEpoch are always set
// (KIP-951), the other fields only if Code is 0. With Diverging there are no records.
type FetchResult struct {
	Code             int16
	Slice            plog.Slice
	Bytes            int
	Available        int // the bytes that count for the minimum of the request, see available
	HW, LSO          int64
	LogStart         int64
	Diverging        *Diverging
	LeaderID         int32
	LeaderEpoch      int32
	Preferred        int32 // the replica to read from instead, -1 none
	ReachedReadBound bool  // nothing more can be read now
	AtEnd            bool  // the bound was the end of the log
	// Cold says that there are more records, but the log must load their position from disk.
	// Call Partition.Load, and fetch again when it is done.
	Cold bool
	// Aborted are the aborted transactions in the records, for read_committed.
	Aborted []plog.Aborted

	abortedTo int64  // Cold because Aborted is not loaded for [offset, upto)
	changes   uint64 // Partition.changes at the time of the read
}

// Unchanged reports whether a fetch with the same arguments as the one with result r would get the same
// result: it had reached the read bound, and nothing has changed since.
func (p *Partition) Unchanged(r *FetchResult) bool {
	return r.ReachedReadBound && r.changes == p.changes && r.LogStart == p.log.Start() &&
		r.LeaderEpoch == p.leaderEpoch && r.LeaderID == p.leaderID && !p.Gone()
}

// FetchUnchanged stores the progress of a follower whose fetch has an unchanged result. The metadata image
// must be the one of the earlier fetch, too. If the fetch is quiet and changes only the time of the follower's last fetch,
// it emits no fact.
func (p *Partition) FetchUnchanged(a *FetchArgs, quiet bool) {
	f := p.follower(a.Follower)
	if f == nil {
		return
	}
	if quiet && f.leo == a.Offset && f.logStart == a.FollowerLogStart && f.brokerEpoch == a.FollowerEpoch && p.StaysAtEnd(f.id) {
		f.fetchedAt, f.lastCaughtUp, f.unreported = p.h.Now(), p.h.Now(), true
	} else {
		p.updateFetchState(f, a, p.log.End())
	}
	p.finish()
}

// Diverging tells a follower where its log differs from the leader's (KIP-595): the largest
// leader epoch of this log that is not above the follower's last one, and the end offset of
// that epoch.
type Diverging struct {
	Epoch int32
	End   int64
}

// checkEpoch compares the current leader epoch of a request with that of the partition
// (KIP-320). It also returns an error if this replica is not the leader.
func (p *Partition) checkEpoch(epoch int32) int16 {
	switch {
	case p.Offline():
		return codeStorageError
	case epoch != -1 && epoch < p.leaderEpoch:
		p.h.Probe("replica.epoch.old")
		return codeFencedEpoch
	case epoch != -1 && epoch > p.leaderEpoch:
		p.h.Probe("replica.epoch.unknown")
		return codeUnknownEpoch
	case p.role != RoleLeader:
		return codeNotLeader
	case p.start < p.log.Start(): // retention reports it in a later event, but the checkers need it before the response
		p.StartMoved()
	}
	return 0
}

// Fetch reads up to the high watermark for a consumer, and up to the log end for a follower.
// It also stores the progress of a follower, which may raise the high watermark. The response
// contains the high watermark from before, as in Kafka.
func (p *Partition) Fetch(a FetchArgs) FetchResult {
	r := FetchResult{HW: -1, LSO: -1, LogStart: -1, LeaderID: p.leaderID, LeaderEpoch: p.leaderEpoch, Preferred: -1}
	epoch := max(a.CurrentEpoch, -1) // FetchRequest.optionalEpoch
	if r.Code = p.checkEpoch(epoch); r.Code == codeNotLeader && p.mayServeAsFollower(&a) {
		r.Code = 0
		p.h.Probe("replica.fetch.from-follower")
	}
	if r.Code != 0 {
		return r
	}
	if to := p.preferred(&a); to >= 0 {
		p.redirect(&r, to)
		return r
	}
	var f *follower
	if a.Follower >= 0 {
		if f, r.Code = p.checkFollower(&a); r.Code != 0 {
			return r
		}
	}
	end := p.log.End() // before the read
	p.read(&a, &r, end)
	if f != nil && !a.ReadOnly && r.Code == 0 && r.Diverging == nil {
		p.updateFetchState(f, &a, end)
	}
	p.finish()
	return r
}

// checkFollower finds the follower that fetches. If it is not assigned, it may have newer
// metadata than this leader: UNKNOWN_LEADER_EPOCH makes it retry. A fetch from an earlier
// incarnation of its broker is rejected (KIP-903).
func (p *Partition) checkFollower(a *FetchArgs) (*follower, int16) {
	f := p.follower(a.Follower)
	if f == nil {
		if a.CurrentEpoch >= 0 {
			return nil, codeUnknownEpoch
		}
		return nil, codeNotLeader
	}
	if epoch, _ := p.env.Eligible(p.tp, a.Follower); a.FollowerEpoch != -1 && epoch > a.FollowerEpoch {
		p.h.Probe("replica.fetch.stale-broker-epoch")
		return nil, codeNotLeader
	}
	return f, 0
}

func (p *Partition) read(a *FetchArgs, r *FetchResult, end int64) {
	if a.Offset < p.log.Start() {
		r.Code = codeOutOfRange
		return
	}
	if a.LastFetchedEpoch >= 0 {
		if r.Diverging, r.Code = p.diverging(a); r.Code != 0 {
			return
		}
	} else if p.needsFullCopy(a) {
		p.h.Probe("replica.fetch.no-epoch")
		r.Diverging = &Diverging{Epoch: p.log.Epochs()[0].Epoch, End: p.log.Start()}
	}
	r.HW, r.LSO, r.LogStart = p.hw, p.LSO(), p.log.Start()
	if r.Diverging != nil {
		return
	}
	if a.Offset > end {
		r.Code = codeOutOfRange
		return
	}
	bound := p.readBound(a, end)
	r.AtEnd = bound == end
	if a.Offset >= bound {
		r.ReachedReadBound, r.changes = true, p.changes
		return
	}
	s, err := p.log.Locate(a.Offset, a.MaxBytes, bound, a.MinOne)
	if errors.Is(err, plog.ErrCold) {
		r.Cold = true
		return
	}
	if err != nil {
		r.Code = codeOutOfRange
		return
	}
	r.Available = p.available(a, &s, bound)
	if s.Len > 0 && p.siteShort.Hit() {
		// Allowed: fewer bytes than requested, but at least one batch.
		if one, err := p.log.Locate(a.Offset, 1, bound, true); err == nil {
			s = one
		}
	}
	if a.Committed && a.Follower < 0 && s.Len > 0 {
		if r.Aborted, err = p.log.Aborted(a.Offset, s.Next); err != nil {
			r.Cold, r.abortedTo = true, s.Next
			return
		}
	}
	r.Slice, r.Bytes = s, s.Len
	if s.Len > 0 && p.h.Observed() {
		l := &p.lent().served
		l.fact = view.FetchServed{
			TP: p.tp, LeaderEpoch: p.leaderEpoch, Asked: a.Offset, From: s.Base, End: s.Next, Pos: s.Pos, Bytes: s.Len,
			Bound: p.readBound(a, end), HW: p.hw, LEO: end, Follower: a.Follower, Committed: a.Committed,
		}
		for _, t := range r.Aborted {
			l.fact.Aborted = append(l.fact.Aborted, view.AbortedTxn{Producer: t.Producer, First: t.First})
		}
		l.emit(p.h)
	}
}

// available returns the bytes that a read counts for the minimum of its request. A read ends with its segment and
// with a whole batch, so waiting may not make it larger (DelayedFetch, cases F and G).
func (p *Partition) available(a *FetchArgs, s *plog.Slice, bound int64) int {
	switch {
	case s.Len == 0 && a.MinOne:
		return 0
	case s.Len == 0: // the next batch does not fit
		return a.MaxBytes
	case !p.log.SameSegment(s.Base, bound):
		return math.MaxInt32
	case s.Next < bound:
		return max(s.Len, a.MaxBytes)
	}
	return s.Len
}

// Load loads from disk what a fetch with a Cold result lacked. It calls done in a later
// event.
func (p *Partition) Load(a *FetchArgs, r *FetchResult, done func(err error)) {
	if r.abortedTo > 0 {
		p.log.LoadAborted(a.Offset, r.abortedTo, done)
		return
	}
	p.log.Load(a.Offset, done)
}

// readBound is the offset up to which a fetch may read.
func (p *Partition) readBound(a *FetchArgs, end int64) int64 {
	switch {
	case a.Follower >= 0:
		return end
	case a.Committed:
		return p.LSO()
	}
	return p.hw
}

// needsFullCopy reports whether a follower fetches above the log start of this leader, but
// has no records to compare. Its log was truncated fully, because the log of an earlier
// leader began at that offset. The follower lacks the records before it, and must begin at
// the log start of this leader. (Kafka's leader accepts the offset, so the follower may be in
// sync without committed records.) A follower in the ISR or the ELR lacks nothing: its log
// only begins later, and it must not restart.
func (p *Partition) needsFullCopy(a *FetchArgs) bool {
	f := p.follower(a.Follower)
	return f != nil && p.role == RoleLeader && a.Offset > p.log.Start() && !f.hasCommitted
}

// diverging compares the last fetched epoch of a follower, or of a consumer, with the epochs
// of this log (KIP-595; earlier with OffsetsForLeaderEpoch, KIP-279).
func (p *Partition) diverging(a *FetchArgs) (*Diverging, int16) {
	epoch, end := p.log.EndOffsetFor(a.LastFetchedEpoch)
	if epoch < 0 || end < 0 {
		return nil, codeOutOfRange
	}
	if epoch < a.LastFetchedEpoch || end < a.Offset {
		return &Diverging{Epoch: epoch, End: end}, 0
	}
	return nil, 0
}
