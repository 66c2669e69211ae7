package plog

import (
	"cmp"
	"slices"

	"trial/engine/kafka/plog/format"
)

// Inconsistency describes an invariant that the log breaks between two events, or returns "".
func Inconsistency(l *Log) string {
	if l.usable() != nil {
		return ""
	}
	return cmp.Or(l.inconsistentSegments(), l.missedRoll(), l.inconsistentEpochs(), l.inconsistentProducers(), l.inconsistentWork())
}

func (l *Log) inconsistentSegments() string {
	cached, next := 0, int64(0)
	for i, s := range l.segs {
		switch {
		case s.removed || s.expired:
			return "a removed segment is still part of the log"
		case s.base < next || s.base > l.next:
			return "segments overlap, or begin above the log end"
		case s.dirty && !slices.Contains(l.sync.dirty, s):
			return "the next sync would omit a dirty segment"
		case s.finalized && i == len(l.segs)-1:
			return "the active segment counts as finalized"
		}
		next = s.base + 1
		pos := int64(0)
		for _, p := range s.pages {
			if p.seg != s || len(p.entries) == 0 || p.pos() < pos || p.end() > s.size || p.first() < s.base {
				return "cached batches overlap, or are outside their segment"
			}
			cached, pos, next = cached+len(p.entries), p.end(), p.entries[len(p.entries)-1].next()
		}
		if why := s.inconsistentIndexes(); why != "" {
			return why
		}
	}
	if cached != l.cached && l.swapping == 0 {
		return "the count of cached batches is wrong"
	}
	if !ascending(l.snapshots, func(a, b int64) bool { return a < b }) {
		return "the list of producer snapshots is not in order"
	}
	return ""
}

// appendedBytes are the positions of the latest append to a segment under the current configs, and the first timestamp
// of the segment as it was known then.
type appendedBytes struct{ from, to, firstTs int64 }

// missedRoll describes a limit of the active segment that should have made the latest append begin a new one.
func (l *Log) missedRoll() string {
	s := l.active()
	a := s.latest
	if a.from == 0 || a.to != s.size || len(s.pages) == 0 { // an empty segment takes any append
		return ""
	}
	entries := s.pages[len(s.pages)-1].entries
	last, indexed := &entries[len(entries)-1], int64(len(s.index))
	for indexed > 0 && int64(s.index[indexed-1].Pos) >= a.from {
		indexed--
	}
	switch {
	case s.size > int64(l.cfg.SegmentBytes):
		return "a segment has grown above segment.bytes"
	case last.end() == s.size && min(a.firstTs, last.maxTs) >= 0 && last.maxTs-a.firstTs > l.cfg.SegmentMs:
		return "a segment has got a batch that is more than segment.ms after its first one"
	case s.indexLoaded && 8*(indexed+1) > l.cfg.IndexBytes:
		return "a segment has got a batch although its index is full"
	}
	return ""
}

// inconsistentIndexes compares the summaries of a segment with its batches. It does not judge what was read from index
// files: they have no checksum, and are verified only when they mislead.
func (s *segment) inconsistentIndexes() string {
	if len(s.pages) == 0 {
		return ""
	}
	first, last := &s.pages[0].entries[0], s.pages[len(s.pages)-1].entries
	if s.firstKnown && first.pos == 0 && s.firstTs != first.maxTs {
		return "the first timestamp of a segment is not that of its first batch"
	}
	if !s.indexLoaded || s.hasIndexFiles && !s.indexChecked && !s.indexOutdated || s.maxTsFromFile {
		return ""
	}
	indexed := int64(0)
	if n := len(s.index); n > 0 {
		indexed = int64(s.index[n-1].Pos)
	}
	switch at, found := s.find(s.maxAt); {
	case !s.timesKnown || s.maxTs < max(first.maxTs, last[len(last)-1].maxTs):
		return "a batch is newer than the largest timestamp of its segment"
	case s.maxTs >= 0 && (found == pastEnd || found == cached && at.entry().maxTs != s.maxTs):
		return "the largest timestamp of a segment is not at its offset"
	case indexed >= s.size || s.sinceIndex != s.size-indexed:
		return "the bytes since the last index entry are miscounted"
	case !ascending(s.index, func(a, b format.OffsetEntry) bool { return a.Last < b.Last && a.Pos < b.Pos }):
		return "an offset index is not in order"
	case !ascending(s.times, func(a, b format.TimeEntry) bool { return a.Timestamp < b.Timestamp && a.Offset < b.Offset }):
		return "a time index is not in order"
	}
	return ""
}

func (l *Log) inconsistentEpochs() string {
	list, f := l.epochs.entries, &l.epochFile
	switch {
	case l.truncating > 0:
	case len(list) > 0 && (list[0].Start < l.segs[0].base || list[len(list)-1].Start > l.next):
		return "a leader epoch starts outside the log"
	case !f.busy && (f.writeAgain || !slices.Equal(list, f.written)):
		return "the leader epochs differ from their file, which is not being written"
	}
	return ""
}

func (l *Log) inconsistentProducers() string {
	if l.producers.stale {
		if l.truncating == 0 && l.queue.job == nil && !l.producers.unreadable {
			return "the producer state is outdated, and is not being rebuilt"
		}
		return ""
	}
	for _, t := range l.producers.txns.open {
		if p := l.producers.byID[t.producer]; p == nil || p.txnFirst != t.first {
			return "an open transaction does not belong to its producer"
		}
	}
	if !ascending(l.producers.txns.ended, func(a, b txn) bool { return a.last < b.last }) {
		return "the ended transactions are not in the order of their markers"
	}
	return ""
}

// inconsistentWork looks for work that only an unrelated event would continue.
func (l *Log) inconsistentWork() string {
	y, d := &l.sync, &l.pendingDeletion
	switch {
	case min(l.truncating, l.fullTruncations, l.swapping, y.ops) < 0 || l.fullTruncations > l.truncating:
		return "more operations have ended than were started"
	case d.moving != nil && !d.busy:
		return "the files of a segment are renamed, and other work on files does not wait"
	case len(l.deferred) > 0 && !l.timer.Armed():
		return "deferred calls have no timer"
	case len(l.loader.waiting) > 0 && !l.loader.busy && len(l.deferred) == 0:
		return "a read of batches waits, and none is in progress"
	case len(d.renamed) > 0 && !d.busy && !d.timer.Armed() && l.swapping == 0:
		return "deleted files have no timer"
	case len(y.next) > 0 && !y.wanted, !y.busy() && (len(y.waiters) > 0 || y.wanted && !l.queue.alone()):
		return "a sync is awaited, and none is in progress"
	}
	return ""
}

// ascending looks only at the end of a long list. Earlier inspections have seen the rest.
func ascending[T any](list []T, less func(a, b T) bool) bool {
	for i := max(1, len(list)-16); i < len(list); i++ {
		if !less(list[i-1], list[i]) {
			return false
		}
	}
	return true
}
