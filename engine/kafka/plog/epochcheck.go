package plog

import (
	"errors"
	"slices"

	"trial/engine/kafka/plog/format"
)

// checkEpochs ends recovery with leader epochs that fit the records. The leader epoch file may
// have been edited. Or a crash came after a new log start offset was written to it and before
// that offset took effect. If the file and the batches differ, the epochs in the batches are
// right: the file must neither hide records nor make a follower truncate them.
//
// Only batches that recovery has read anyway are compared: the end of the log, and the first
// batch if the file begins above the log start offset.
func (r *recovery) checkEpochs() {
	l := r.l
	if l.start >= l.next {
		r.end(nil)
		return
	}
	if len(l.epochs.entries) == 0 || !l.fitsEpochs() {
		r.deriveEpochs(l.start, l.next)
		return
	}
	first, from := l.epochs.entries[0].Start, max(r.known.Recovery, l.start)
	if !r.known.Clean && from < r.scannedFrom && !r.coversScanned() {
		if first > l.start {
			from = l.start
		}
		r.deriveEpochs(from, l.next)
		return
	}
	if first <= l.start {
		r.end(nil)
		return
	}
	// Compaction may have removed all records below the first leader epoch.
	var base int64
	l.forEachBatch(l.start, l.next, func(e *entry) bool { base = e.base; return false }, func(err error) {
		switch {
		case err != nil && !errors.Is(err, ErrDamaged):
			r.end(err)
		case err == nil && base >= first:
			r.end(nil)
		default:
			r.deriveEpochs(l.start, first)
		}
	})
}

// fitsEpochs reports whether the leader epochs are those of the batches in memory.
func (l *Log) fitsEpochs() bool {
	for _, s := range l.segs {
		for _, p := range s.pages {
			for i := range p.entries {
				e := &p.entries[i]
				if e.next() <= l.start {
					continue
				}
				if epoch, ok := l.epochs.at(max(e.base, l.start)); ok && epoch != e.epoch {
					return false
				}
			}
		}
	}
	return true
}

// coversScanned reports whether the leader epoch file includes the segments above the recovery
// point that recovery has not read. Leader epochs never decrease. So it is enough that the last
// epoch in the file is the epoch of the first batch that was read.
func (r *recovery) coversScanned() bool {
	epoch, ok := r.l.epochs.at(r.scannedFrom - 1)
	return ok && epoch == r.scannedFromEpoch
}

// deriveEpochs takes the leader epochs of a range from the batches. If a batch is damaged, the
// rest of its segment gets the epochs from the file, or else the epoch before it. The damage is
// reported when the batch is read.
func (r *recovery) deriveEpochs(from, to int64) {
	l := r.l
	l.h.Probe("plog.epochs.derived")
	if r.known.Clean {
		l.warnOfDamage("log %s: %s does not match the records, and is rebuilt from them", l.dir, format.LeaderEpochs)
	}
	var found epochCache
	for _, e := range l.epochs.entries {
		if e.Start < from {
			found.assign(e.Epoch, e.Start)
		}
	}
	var unread [][2]int64 // from a damaged batch to the next segment
	finish := func() {
		for _, e := range l.epochs.entries {
			if e.Start >= to {
				found.assign(e.Epoch, e.Start)
			} else if slices.ContainsFunc(unread, func(r [2]int64) bool { return r[0] <= e.Start && e.Start < r[1] }) {
				found.insert(e)
			}
		}
		l.epochs = found
		r.end(nil)
	}
	at := from
	visit := func(e *entry) bool {
		found.assign(e.epoch, max(e.base, from))
		at = e.next()
		return true
	}
	var next func(err error)
	next = func(err error) {
		if !errors.Is(err, ErrDamaged) {
			if err != nil {
				r.end(err)
				return
			}
			finish()
			return
		}
		k := l.segmentAt(at) + 1
		if k == len(l.segs) || l.segs[k].base >= to {
			unread = append(unread, [2]int64{at, to})
			finish()
			return
		}
		unread = append(unread, [2]int64{at, l.segs[k].base})
		at = l.segs[k].base
		l.forEachBatch(at, to, visit, next)
	}
	l.forEachBatch(at, to, visit, next)
}

// trustedEnd returns the offset below which recovery after a kill reads no segment. It is the
// recovery point, or the start of the last segment with a producer snapshot if that is higher:
// the snapshot is written when everything below it is durable, see orderedFiles, and
// checkSnapshots has removed incomplete ones. So a damaged or missing segment below this offset
// does not end the log. Kafka truncates the log there, because it uses only the recovery point,
// which is written once a minute (LogLoader.recoverLog).
func (r *recovery) trustedEnd() int64 {
	to := r.known.Recovery
	if r.known.Rewrite || r.l.cfg.Warm {
		return to
	}
	for _, f := range r.segmentFiles {
		if _, there := slices.BinarySearch(r.l.snapshots, f.base); there {
			to = max(to, f.base+1)
		}
	}
	return to
}

// verifiedStart returns the log start offset to use. An offset above the start of the first
// segment must be in two files: in the checkpoint of log start offsets, and in the leader epoch
// file, which begins there after records were deleted. An offset that only the checkpoint
// contains would hide records, or remove all of them if it is above the log end offset. Kafka
// uses the checkpoint alone (LogLoader.load).
func (r *recovery) verifiedStart() int64 {
	l, start := r.l, r.known.Start
	if len(l.segs) == 0 || start <= l.segs[0].base {
		return start
	}
	limit := start
	if r.epochFileUsed {
		limit = min(start, r.epochStart)
	}
	if (r.epochFileInvalid || r.known.Clean) && start > r.next {
		limit = 0
	}
	if limit < start {
		l.h.Probe("plog.start.doubted")
		l.warnOfDamage("log %s: log start offset %d in %s does not match %s and the records, which end at offset %d. It is not used: the log keeps its records from offset %d",
			l.dir, start, format.LogStarts, format.LeaderEpochs, r.next, max(limit, l.segs[0].base))
	}
	return limit
}

// SavedStart returns the log start offset as far as the leader epoch file contains it. Only
// this value may be written to the checkpoint, see verifiedStart.
func (l *Log) SavedStart() int64 {
	w := l.epochFile.written
	switch {
	case len(w) > 0:
		return min(l.start, w[0].Start)
	case len(l.epochs.entries) > 0: // the first write is in progress
		return min(l.start, l.segs[0].base)
	}
	return l.start
}

// WhenStartSaved calls done when SavedStart has reached the log start offset. If it has
// already, or if the log is closed or offline, done is called before WhenStartSaved returns.
func (l *Log) WhenStartSaved(done func()) {
	if l.startSaved() {
		done()
		return
	}
	l.epochFile.waiting = append(l.epochFile.waiting, done)
}

func (l *Log) startSaved() bool {
	return l.failure != nil || l.state != open || l.SavedStart() >= l.start
}

// notifyStartSaved calls the functions that wait in WhenStartSaved, in a later event.
func (l *Log) notifyStartSaved() {
	if waiting := l.epochFile.waiting; len(waiting) > 0 && l.startSaved() {
		l.epochFile.waiting = nil
		l.later(func() {
			for _, f := range waiting {
				l.WhenStartSaved(f)
			}
		})
	}
}
