package replica

import (
	"errors"

	"trial/engine/kafka/plog"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
	"trial/internal/must"
)

// errCorrupt is the error for fetched records that cannot be parsed, or do not continue
// the log.
var errCorrupt = errors.New("replica: records in the fetch response are corrupt")

// fetchable reports whether this replica may fetch from a leader now: it follows that
// leader, and no operation of its log is in progress.
func (p *Partition) fetchable(leader int32) bool {
	return p.role == RoleFollower && p.leaderID == leader && p.ops == 0 && !p.Gone()
}

// lastFetchedEpoch is the leader epoch of the last record, -1 if the epoch cache is
// empty.
func (p *Partition) lastFetchedEpoch() int32 {
	if epoch, ok := p.log.LastEpoch(); ok {
		return epoch
	}
	return -1
}

// validPrefix returns the fetched records that may be appended. The log checks their
// bytes later. They are complete batches with ascending offsets, at or above offset.
// Gaps are allowed because of compaction (UnifiedLog.append rejects only offsets below
// the log end). The result ends before the first batch with a higher leader epoch than
// that of the request. Such a batch was written after the leader changed, and its place
// in the epoch cache is not certain yet (KAFKA-18723).
func validPrefix(data []byte, offset int64, epoch int32) ([]byte, error) {
	rest := data
	for len(rest) > 0 {
		b, next, err := record.Next(rest)
		if errors.Is(err, record.ErrShort) {
			break // a partial batch at the end is allowed
		}
		if err != nil {
			return nil, err
		}
		if b.BaseOffset() < offset {
			return nil, errCorrupt
		}
		if b.LeaderEpoch() > epoch {
			break
		}
		offset = b.NextOffset()
		rest = next
	}
	return data[:len(data)-len(rest)], nil
}

// startsWithinBatch reports whether the first fetched batch contains the log end offset, but begins below it,
// and no record of the log is needed: it is empty, or ends at the log start offset of the leader. In the second case the
// logs have diverged, and the leader cannot detect that any more, because it has deleted these leader epochs.
func (p *Partition) startsWithinBatch(data []byte, leaderStart int64) (base int64, ok bool) {
	at := p.log.End()
	if len(data) == 0 || p.log.Start() != at && leaderStart != at {
		return 0, false
	}
	b, _, err := record.Next(data)
	if err != nil || b.BaseOffset() >= at || b.LastOffset() < at {
		return 0, false
	}
	return b.BaseOffset(), true
}

// appendFetched submits records that validPrefix has returned. After a.Done the caller
// must call fetchedAppended.
func (p *Partition) appendFetched(a *plog.Append) error {
	if err := p.log.AppendFollower(a); err != nil {
		return err
	}
	p.ops++
	return nil
}

// fetchedAppended ends an append of appendFetched. leaderHW and leaderStart are from the
// response, and epoch is the leader epoch of the request. If the epoch has changed
// meanwhile, the high watermark stays as it is: that of the new leader may be lower.
func (p *Partition) fetchedAppended(a *plog.Append, leaderHW, leaderStart int64, epoch int32) {
	if a.Err != nil {
		p.MarkOffline()
	} else {
		if p.h.Observed() {
			p.emitAppended(a.Data, false)
			p.maybeEmitProducers()
		}
		if !p.closed {
			if p.leaderEpoch == epoch {
				p.applyLeaderHW(leaderHW)
				p.applyLeaderStart(leaderStart)
			}
			p.wake(EndChange)
		}
	}
	p.opDone()
	p.finish()
}

// truncateDiverged removes the records that the leader does not have
// (AbstractFetcherThread.getOffsetTruncationState). If this log does not have the epoch
// in the leader's response, it is truncated to the end of the largest smaller epoch, and
// the leader is queried again (KIP-279).
func (p *Partition) truncateDiverged(d Diverging, fetched int64) {
	own := p.log.End()
	var to int64
	epoch, end := int32(-1), int64(-1)
	if d.Epoch >= 0 {
		epoch, end = p.log.EndOffsetFor(d.Epoch)
	}
	switch {
	case d.End < 0:
		to = min(fetched, own)
	case epoch < 0 || end < 0:
		to = min(d.End, own)
	case epoch != d.Epoch:
		p.h.Probe("replica.diverged.step-back")
		to = min(end, own)
	default:
		to = min(end, d.End, own)
	}
	if p.missesCompactedValues(to) {
		p.h.Probe("replica.truncated.holed")
		p.maxLeaderHW = 0
		p.truncateFully(0) // the next response contains the log start of the leader
		return
	}
	p.truncate(to)
}

// truncate removes all records from the offset to on. The logical state of the log
// changes immediately. Fetching continues after the files have been truncated.
func (p *Partition) truncate(to int64) {
	must.Hold(p.role == RoleFollower, "%v: truncation of a replica that is not a follower", p.tp)
	if to < p.log.Start() {
		// After an unclean election, the leader's log ends before this log begins
		// (UnifiedLog.truncateTo), so no record here is of use. Kafka restarts the log
		// at the end of the leader's log, and never gets the records before it. Here the
		// log will restart at the log start of the leader.
		p.truncateFully(0)
		return
	}
	epoch := p.leaderEpoch
	if !p.log.Warm(to, func(err error) { p.onBatchesLoaded(to, epoch, err) }) {
		p.ops++
		return
	}
	end := p.log.End()
	if to < end {
		p.h.Probe("replica.truncated")
	}
	p.ops++
	p.reportStart()
	p.log.TruncateTo(to, p.onTruncated)
	p.afterTruncation(end, false)
}

// onBatchesLoaded continues a truncation after batch headers were loaded. If another leader was
// elected meanwhile, the truncation is obsolete. If the log is corrupt there, the
// complete segment is removed.
func (p *Partition) onBatchesLoaded(to int64, epoch int32, err error) {
	if p.role == RoleFollower && p.leaderEpoch == epoch && !p.Gone() {
		switch {
		case err == nil:
			p.truncate(to)
		case to > p.log.FirstSegment():
			p.truncate(p.log.SegmentBase(to - 1))
		default:
			p.truncateFully(p.log.Start())
		}
	}
	p.opDone()
	p.finish()
}

// Refetch removes the segment that contains an offset, and all later ones: the log is
// corrupt there, and the leader has the records. Writes in progress, perhaps from an
// earlier leadership of this replica, are completed first.
func (p *Partition) Refetch(offset int64) {
	p.needsReview()
	switch {
	case p.role != RoleFollower || p.Gone():
	case p.ops > 0:
		p.h.Probe("replica.refetch.waits")
		p.refetchFrom = offset
		return
	default:
		p.h.Probe("replica.refetched")
		if from := p.log.SegmentBase(offset); from >= p.log.Start() {
			p.truncate(from)
		} else {
			p.truncateFully(p.log.Start())
		}
	}
	p.finish()
}

// Damaged reports corrupt records, at or after an offset, that another reader of the log has found.
func (p *Partition) Damaged(offset int64, err error) { p.env.Damaged(p.tp, offset, err) }

// truncateFully removes all records and restarts the log at start, the log start of the
// leader.
func (p *Partition) truncateFully(start int64) {
	p.h.Probe("replica.truncated.fully")
	end := p.log.End()
	p.ops++
	p.reportStart()
	p.log.TruncateFully(start, p.onTruncated)
	p.afterTruncation(end, true)
}

// reportStart comes before a truncation. Retention tells of a new log start offset only in a later event, and the
// truncation would hide it.
func (p *Partition) reportStart() {
	if p.start < p.log.Start() {
		p.StartMoved()
	}
}

// afterTruncation updates the state after a truncation. Batches are never split, so the log may end
// below the requested offset.
func (p *Partition) afterTruncation(end int64, full bool) {
	if p.h.Observed() {
		p.h.Emit(view.Truncated{
			TP: p.tp, To: p.log.End(), End: end, Full: full, LeaderEpoch: p.leaderEpoch, LogStart: p.log.Start(), Epochs: p.log.Epochs(),
		})
	}
	p.start = p.log.Start()
	if hw := max(min(p.hw, p.log.End()), p.log.Start()); hw != p.hw {
		p.setHW(hw)
	}
	p.ops++ // no append until the checkpoints are lowered
	if !p.env.LowerCheckpoint(p.tp, p.hw, func() { p.onTruncated(nil) }) {
		p.ops--
	}
	p.wakeAll()
}

func (p *Partition) onTruncated(err error) {
	switch {
	case errors.Is(err, plog.ErrDamaged):
		from := p.log.Start()
		if s, known := errors.AsType[*plog.DamagedSegment](err); known { // the segments before it may be the only intact copy
			from = max(from, s.Base)
		}
		p.env.Damaged(p.tp, from, err)
	case err != nil:
		p.MarkOffline()
	case p.ops == 1 && p.h.Observed(): // the last step: the producer state has been rebuilt
		p.emitProducers()
	}
	p.opDone()
	p.finish()
}
