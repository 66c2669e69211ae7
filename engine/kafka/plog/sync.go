package plog

import (
	"math"

	"trial/clock"
	"trial/engine"
)

// syncer makes segments and their directory entries durable. One round runs at a time. A sync
// that is requested during a round waits for the next one, or for the running one if nothing
// has been written since it began.
type syncer struct {
	wanted    bool
	waiters   []func(error) // of the running round
	next      []func(error) // of the next one
	ops       int           // operations of the running round that have not ended
	err       error         // first error of the running round
	captured  int64         // the running round makes everything below this offset durable
	unflushed int64         // records written since the last round began
	last      clock.Instant // when the last round began

	dirty    []*segment // contain bytes that no round covers
	dirDirty bool       // the directory has entries that no round covers
	dirOp    engine.DiskOp

	onSynced func(op *engine.DiskOp)
}

func (y *syncer) busy() bool { return y.ops > 0 }

// Sync makes everything durable that is visible now. done may be nil. Concurrent calls share
// rounds. An error means that the log is offline.
func (l *Log) Sync(done func(err error)) {
	if done == nil {
		done = func(error) {}
	}
	if l.failure != nil || l.state != open && l.state != closing {
		err := l.usable()
		l.later(func() { done(err) })
		return
	}
	y := &l.sync
	if y.ops > 0 && y.captured >= l.written {
		y.waiters = append(y.waiters, done)
		return
	}
	y.next = append(y.next, done)
	l.requestSync()
}

// requestSync requests a round that covers everything written so far.
func (l *Log) requestSync() {
	l.sync.wanted = true
	l.startSync()
}

func (l *Log) markDirty(s *segment) {
	if !s.dirty {
		s.dirty = true
		l.sync.dirty = append(l.sync.dirty, s)
	}
}

// FlushRuns are the runs of the log flusher, a task of the broker. Each run syncs the logs
// whose last sync was at least flush.ms ago (LogManager.flushDirtyLogs).
type FlushRuns struct {
	First clock.Instant
	Every clock.Duration // log.flush.scheduler.interval.ms
}

// from returns the first run at or after an instant; false if there is none.
func (r FlushRuns) from(at clock.Instant) (clock.Instant, bool) {
	if !r.First.Before(at) {
		return r.First, true
	}
	n := (at.Sub(r.First)-1)/r.Every + 1
	if n > (clock.Duration(math.MaxInt64-r.First)-1)/r.Every { // Kafka's default for the interval is Long.MAX_VALUE
		return 0, false
	}
	return r.First.Add(n * r.Every), true
}

// armFlushTimer starts the timer for flush.ms, if the log has records that no sync covers.
func (l *Log) armFlushTimer() {
	if l.cfg.FlushMs == math.MaxInt64 || l.sync.unflushed == 0 || l.flushTimer.Armed() {
		return
	}
	after := clock.Ms(l.cfg.FlushMs)
	at := l.h.Now().Add(after)
	if runs := l.cfg.FlushRuns; runs.Every > 0 {
		var any bool
		if at, any = runs.from(max(l.h.Now(), l.sync.last.Add(after))); !any {
			return
		}
	}
	l.h.SetTimer(&l.flushTimer, at)
}

// startSync begins a round if one was requested and nothing prevents it.
func (l *Log) startSync() {
	y := &l.sync
	if y.busy() || !y.wanted || l.failure != nil || l.queue.job != nil && l.queue.job.alone {
		return
	}
	y.wanted = false
	y.waiters, y.next = y.next, y.waiters[:0]
	y.captured, y.unflushed, y.err, y.last = l.written, 0, nil, l.h.Now()
	l.h.StopTimer(&l.flushTimer)
	for _, s := range y.dirty {
		s.dirty = false
		if !s.removed || s.expired && s.file != 0 {
			y.ops++
			s.syncOp = engine.DiskOp{Kind: engine.OpSyncFile, Volume: l.vol, File: s.file, Done: y.onSynced}
			l.h.Disk(&s.syncOp)
		}
	}
	y.dirty = y.dirty[:0]
	if y.dirDirty {
		y.dirDirty = false
		y.ops++
		y.dirOp = engine.DiskOp{Kind: engine.OpSyncDir, Volume: l.vol, Path: l.dir, Done: y.onSynced}
		l.h.Disk(&y.dirOp)
	}
	if y.ops == 0 { // nothing to sync, but done is always called in a later event
		y.ops = 1
		l.later(l.endSync)
	}
}

func (l *Log) onSynced(op *engine.DiskOp) {
	y := &l.sync
	if y.err == nil {
		y.err = op.Err
	}
	if y.ops > 1 {
		y.ops--
		return
	}
	l.endSync()
}

// endSync ends a round.
func (l *Log) endSync() {
	y := &l.sync
	y.ops = 0
	waiters := y.waiters
	y.waiters = nil
	l.endFlush(y.captured, y.err, waiters)
	if y.waiters == nil {
		clear(waiters)
		y.waiters = waiters[:0]
	}
	l.startSync()
	l.resume()
}

// endFlush records that everything below captured is durable, or takes the log offline after an
// error.
func (l *Log) endFlush(captured int64, err error, waiters []func(error)) {
	if err != nil {
		l.fail(err) // the kernel may have dropped the dirty pages, so another sync would prove nothing
	} else if l.failure != nil {
		err = ErrOffline
	}
	if err == nil {
		l.synced = max(l.synced, captured)
		if l.onDurable != nil && l.fullTruncations == 0 {
			l.onDurable(l.synced)
		}
		l.completeFlushed()
	}
	for _, done := range waiters {
		done(err)
	}
}

// truncate lowers the offset that the running round makes durable, for a truncation.
func (y *syncer) truncate(offset int64) { y.captured = min(y.captured, offset) }

// abandon fails the waiters of the next round, which will not run.
func (y *syncer) abandon() {
	waiters := y.next
	y.next = nil
	for _, done := range waiters {
		done(ErrOffline)
	}
}
