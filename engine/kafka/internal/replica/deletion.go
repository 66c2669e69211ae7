package replica

import (
	"slices"

	"trial/engine/kafka/view"
)

// toHighWatermark is the offset in a deletion that means the high watermark.
const toHighWatermark int64 = -1

// DeleteWaiter is one partition of a DeleteRecords request, from the call of
// Partition.DeleteRecords to the result. The caller owns it and may use it again after Done.
type DeleteWaiter struct {
	// Done is called exactly once, with the result in the fields below, at the end of the call
	// to DeleteRecords or later.
	Done func(w *DeleteWaiter)

	Code int16
	Low  int64 // the low watermark, -1 after an error other than a timeout

	p        *Partition // while it waits
	firstLow int64      // the low watermark at the start, which Kafka reports after a timeout
	to       int64

	linked[*DeleteWaiter]
}

// DeleteRecords raises the log start offset to offset (Partition.deleteRecordsOnLeader). From
// now on the records below it are not served. The result waits until they cannot reappear,
// which is when the low watermark has reached the offset.
func (p *Partition) DeleteRecords(w *DeleteWaiter, offset int64) {
	w.p, w.Code, w.Low, w.to = p, 0, -1, offset
	if offset == toHighWatermark {
		w.to = p.hw
	}
	switch {
	case p.Offline():
		w.Code = codeStorageError
	case p.role != RoleLeader || p.pending != nil:
		w.Code = codeNotLeader
	case p.env.Settings(p.tp).Undeletable:
		w.Code = codePolicyViolation
	case w.to < 0 || w.to > p.hw:
		w.Code = codeOutOfRange
	}
	if w.Code == 0 {
		p.deletedBelow = max(p.deletedBelow, w.to)
		p.raiseStart(w.to)
		w.firstLow = p.lowWatermark()
		p.wakeAll() // for followers, and for consumers that wait below the new start
	}
	p.deletions.insertAfter(p.deletions.tail, &w.linked, w)
	p.finish()
}

// ExpireDelete ends w with REQUEST_TIMED_OUT if it still waits. The log start offset does not
// change.
func (p *Partition) ExpireDelete(w *DeleteWaiter) {
	if w.p == p && w.in != nil {
		w.Code, w.Low = codeTimedOut, w.firstLow
		p.finish()
	}
}

// lowWatermark is the lowest log start offset of this replica and all live followers
// (Partition.lowWatermarkIfLeader). These offsets are in memory only, until the checkpoint is
// written next. If all in-sync replicas crash within
// log.flush.start.offset.checkpoint.interval.ms, the deleted records reappear
// (UnifiedLog.maybeIncrementLogStartOffset). With one replica a single crash is enough. With
// StoresDeletions the offsets are those after a crash, at the cost of writing one small file
// for each request.
func (p *Partition) lowWatermark() int64 {
	low := p.storedStart()
	for i := range p.followers {
		f := &p.followers[i]
		if _, alive := p.env.Eligible(p.tp, f.id); alive || p.storesDeletions() && slices.Contains(p.isr.maximal(), f.id) {
			low = min(low, f.logStart)
		}
	}
	return low
}

// storedStart is the log start offset that this replica reports: the current one, or with
// StoresDeletions the one that it would have after a crash.
func (p *Partition) storedStart() int64 {
	if !p.storesDeletions() {
		return p.log.Start()
	}
	if at := p.log.StartOnDisk(); at == p.log.Start() {
		return at
	}
	return p.env.StoredStart(p.tp)
}

// storesDeletions reports whether a deletion counts only when it is on the disk.
func (p *Partition) storesDeletions() bool {
	return p.env.Settings(p.tp).StoresDeletions
}

// raiseStart raises the log start offset. With StoresDeletions the offset is written to the
// disk immediately.
func (p *Partition) raiseStart(to int64) {
	if p.log.RaiseStart(to) {
		p.StartMoved()
		if p.storesDeletions() {
			p.env.StoreStart(p.tp, p.finish)
		}
	} else if p.storedStart() < min(to, p.log.Start()) { // the log was restarted at this offset
		p.h.Probe("replica.start.stored-late")
		p.env.StoreStart(p.tp, p.finish)
	}
}

// StartMoved is called when the log start offset has risen, because of retention or of
// raiseStart.
func (p *Partition) StartMoved() {
	p.needsReview()
	from, to := p.start, p.log.Start()
	if p.start = to; from != to && p.h.Observed() {
		p.h.Emit(view.LogStartMoved{TP: p.tp, LeaderEpoch: p.leaderEpoch, From: from, To: to})
	}
	if from != to {
		p.wake(StartChange)
	}
	p.emitStable()
}

// completeDeletions completes the deletions that need not wait any longer.
func (p *Partition) completeDeletions() {
	low := int64(-1)
	for l := p.deletions.head; l != nil; {
		w, next := l.of, l.next
		if w.Code == 0 {
			switch {
			case p.Offline():
				w.Code = codeStorageError
			case p.role != RoleLeader:
				w.Code = codeNotLeader
			case p.pause.active: // the stored start of this log does not apply to the log that replaces it
				l = next
				continue
			default:
				if low < 0 {
					low = p.lowWatermark()
				}
				if low < w.to {
					l = next
					continue
				}
				w.Low = low
			}
		}
		w.unlink()
		p.deleteReady.insertAfter(p.deleteReady.tail, &w.linked, w)
		l = next
	}
	for !p.deleteReady.empty() { // the state is consistent here, so Done may call the partition
		w := p.deleteReady.first()
		w.unlink()
		w.p = nil
		w.Done(w)
	}
}
