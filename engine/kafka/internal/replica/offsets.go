package replica

import (
	"trial/engine/kafka/view"
)

// The special timestamps of ListOffsets.
const (
	QueryLatest        int64 = -1
	QueryEarliest      int64 = -2
	QueryMaxTimestamp  int64 = -3 // KIP-734
	QueryEarliestLocal int64 = -4 // KIP-405
)

// ListOffsets answers an offset query (Partition.fetchOffsetForTimestamp). The
// upper bound is the high watermark, the last stable offset (committed), or the
// log end (follower). done may be called before ListOffsets returns. After an
// election the high watermark may be lower than that of earlier leaders. Then a
// client gets OFFSET_NOT_AVAILABLE, because the latest offset must not go
// backwards (KIP-207).
func (p *Partition) ListOffsets(query int64, currentEpoch int32, committed, follower bool,
	done func(code int16, offset, ts int64, epoch int32)) {
	if code := p.checkEpoch(currentEpoch); code != 0 {
		done(code, -1, -1, -1)
		return
	}
	bound, isolation := p.hw, "read_uncommitted"
	if follower {
		bound, isolation = p.log.End(), ""
	} else if committed {
		bound, isolation = p.LSO(), "read_committed"
	}
	lagging := !follower && p.hw < p.epochStart
	switch {
	case query == QueryLatest && lagging, query == QueryMaxTimestamp && lagging:
		p.h.Probe("replica.offset-not-available")
		done(codeOffsetNotAvailable, -1, -1, -1)
	case query == QueryLatest:
		done(0, bound, -1, p.leaderEpoch)
	case query == QueryEarliest, query == QueryEarliestLocal:
		done(0, p.log.Start(), -1, p.earliestEpoch())
	case query == QueryMaxTimestamp:
		p.log.MaxTimestamp(bound, p.lookupDone(query, bound, isolation, false, done))
	case query >= 0:
		p.log.LookupTimestamp(query, bound, p.lookupDone(query, bound, isolation, lagging, done))
	default:
		done(codeUnsupported, -1, -1, -1)
	}
}

// lookupDone returns the callback of a search. It reports an error if this
// replica no longer leads in the same epoch. If the high watermark is lagging, a
// search without a result proves nothing.
func (p *Partition) lookupDone(query, limit int64, isolation string, lagging bool, done func(code int16, offset, ts int64, epoch int32)) func(int64, int64, int32, error) {
	asked, start := p.leaderEpoch, p.log.Start()
	return func(offset, ts int64, epoch int32, err error) {
		switch {
		case p.Offline():
			done(codeStorageError, -1, -1, -1)
		case err != nil, p.role != RoleLeader, p.leaderEpoch != asked, p.closed:
			done(codeNotLeader, -1, -1, -1)
		case offset < 0 && lagging:
			p.h.Probe("replica.offset-not-available")
			done(codeOffsetNotAvailable, -1, -1, -1)
		default:
			if p.h.Observed() {
				p.h.Emit(view.OffsetFound{
					TP: p.tp, QueryMs: query, Isolation: isolation, Start: start, StartNow: p.log.Start(), Limit: limit, Offset: offset, TimestampMs: ts, LeaderEpoch: epoch,
				})
			}
			done(0, offset, ts, epoch)
		}
	}
}

// earliestEpoch is the leader epoch of the log start offset, -1 unknown.
func (p *Partition) earliestEpoch() int32 {
	if epoch, ok := p.log.EpochAt(p.log.Start()); ok {
		return epoch
	}
	if epoch, ok := p.log.LastEpoch(); ok {
		return epoch
	}
	return -1
}

// OffsetForLeaderEpoch returns the largest leader epoch of this log that is not
// above the requested one, and its end offset. It returns -1, -1 if there is
// none (KIP-101, KIP-279).
func (p *Partition) OffsetForLeaderEpoch(currentEpoch, epoch int32, follower bool) (code int16, e int32, end int64) {
	_ = follower // followers and consumers get the same result
	if code := p.checkEpoch(currentEpoch); code != 0 {
		return code, -1, -1
	}
	e, end = p.log.EndOffsetFor(epoch)
	return 0, e, end
}
