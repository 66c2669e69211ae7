package plog

import (
	"math"
	"slices"

	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// Owed lists the work of an open log on its files.
func (l *Log) Owed(o *view.Owed) {
	if l.usable() != nil {
		return
	}
	q, y, d := &l.queue, &l.sync, &l.pendingDeletion
	step := l.end + int64(len(d.waiting)) // a truncation waits for the removed segments
	o.If(l.end != l.next || q.waiting.head != nil || q.inFlight.head != nil || q.flushes.head != nil || q.job != nil, "complete its writes", step)
	o.If(l.truncating != 0 || l.fullTruncations != 0 || l.producers.stale || l.producers.txns.incomplete, "complete a truncation", step)
	o.If(y.busy() || y.wanted || len(y.waiters)+len(y.next) > 0, "complete a sync", l.synced)
	o.If(l.swapping != 0, "replace compacted segments", l.cleaned)
	o.If(l.loader.busy || len(l.loader.waiting) > 0, "load the positions of batches", step)
	o.If(len(l.deferred) > 0, "run deferred calls", step)
	f := &l.epochFile
	o.If(f.busy || f.writeAgain || len(f.waiting) > 0 || !slices.Equal(f.written, l.epochs.entries), "store the leader epochs", step)
	if i := slices.IndexFunc(l.segs[:len(l.segs)-1], func(s *segment) bool { return !s.finalized }); i >= 0 || l.finalizing.busy {
		o.Add(view.Work{What: "complete a roll", Step: l.segs[max(i, 0)].base + int64(len(d.waiting))})
	}
	if d.busy || d.moving != nil || len(d.waiting) > 0 {
		o.Add(view.Work{What: "rename the files of removed segments", Files: true, Step: l.StartOnDisk() + int64(len(d.renamed))})
	}
	if len(d.renamed) > 0 {
		at := d.renamed[0].at
		o.Add(view.Work{What: "delete the files of removed segments", Files: true, Step: int64(at), WaitMs: max(at.Sub(l.h.Now()).Ms(), 0)})
	}
	if runs := l.cfg.FlushRuns; l.synced < l.end && l.cfg.FlushMs != math.MaxInt64 {
		next := max(runs.Every, runs.First.Sub(l.h.Now()), clock.Millisecond)
		o.Add(view.Work{What: "sync after flush.ms", Step: l.synced, WaitMs: view.ExpiresIn(0, l.cfg.FlushMs, next.Ms())})
	}
}

// OwedRetention lists the deletion of the first segment, if Expire is called every checkMs.
func (l *Log) OwedRetention(o *view.Owed, hw, checkMs int64) {
	first, end := l.segs[0], l.next
	if len(l.segs) > 1 {
		end = l.segs[1].base
	}
	w := view.Work{What: "delete the first segment", Step: first.base, WaitMs: checkMs}
	switch {
	case first.size == 0 || end > hw:
	case len(l.segs) > 1 && end <= l.start, l.cfg.Delete && l.cfg.RetentionBytes >= 0 && l.Size()-first.size >= l.cfg.RetentionBytes:
		o.Add(w)
	case l.cfg.Delete && l.cfg.RetentionMs >= 0:
		w.Step += first.size
		w.WaitMs = view.ExpiresIn(l.h.WallMs()-first.newest(), l.cfg.RetentionMs, checkMs)
		o.Add(w)
	}
}

// OwedExpiry lists the removal of the oldest producer, if ExpireProducers is called every checkMs.
func (l *Log) OwedExpiry(o *view.Owed, afterMs, checkMs int64) {
	oldest := int64(math.MaxInt64)
	for _, p := range l.producers.byID { // unordered: the least of all
		if p.txnFirst < 0 && p.lastMs != record.NoTimestamp {
			oldest = min(oldest, p.lastMs)
		}
	}
	for _, v := range l.verifying { // unordered: the least of all
		oldest = min(oldest, v.createdMs)
	}
	if oldest != math.MaxInt64 {
		o.Add(view.Work{What: "remove an expired producer id", Step: oldest, WaitMs: view.ExpiresIn(l.h.WallMs()-oldest, afterMs, checkMs)})
	}
}
