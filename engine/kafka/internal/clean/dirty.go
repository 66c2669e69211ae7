package clean

import "math"

// Segment describes a segment of a log that may be cleaned.
type Segment struct {
	Base           int64 // base offset
	Bytes          int64
	IndexBytes     int64 // size of the offset index
	TimeIndexBytes int64
	FirstMs        int64 // largest timestamp of the first batch, 0 or less if unknown
	LargestMs      int64 // largest timestamp; without timestamps, the time of the last write
}

// Log describes a log that may be cleaned. Segments contains all its segments by offset, at
// least one; the last one is active.
type Log struct {
	Segments   []Segment
	Start      int64 // log start offset
	End        int64 // log end offset
	Stable     int64 // last stable offset
	Checkpoint int64 // offset where the last round ended, -1 without one

	MinLagMs int64 // min.compaction.lag.ms
	MaxLagMs int64 // max.compaction.lag.ms
	MinDirty Ratio // min.cleanable.dirty.ratio
}

// Dirty is the range of a log that can be cleaned.
type Dirty struct {
	Start int64 // the first offset that no round has covered
	End   int64 // base offset of the first segment that cannot be cleaned yet
	// Reset is set if the checkpoint was outside of the log: it must be replaced by Start.
	Reset bool

	CleanBytes int64 // size of the segments that begin before Start
	DirtyBytes int64 // size of the segments from Start to End
	// OverdueMs is the time by which the oldest dirty records exceed max.compaction.lag.ms.
	OverdueMs int64
}

// Dirty finds the dirty range of a log (LogCleanerManager.cleanableOffsets,
// calculateCleanableBytes, maxCompactionDelay; LogToClean).
func (l *Log) Dirty(nowMs int64) Dirty {
	d := Dirty{Start: l.Checkpoint}
	if l.Checkpoint < 0 {
		d.Start = l.Start
	} else if l.Checkpoint < l.Start || l.Checkpoint > l.End {
		d.Start, d.Reset = l.Start, true
	}
	dirty := l.closed(d.Start)
	d.OverdueMs = l.overdue(dirty, nowMs)

	// A round ends at a segment boundary: it excludes the segment that contains the limit.
	d.End = l.Segments[len(l.Segments)-1].Base
	if s := l.closed(max(d.Start, l.cleanable(dirty, nowMs))); len(s) > 0 {
		d.End = s[0].Base
	}
	for _, s := range l.Segments {
		if s.Base < d.Start {
			d.CleanBytes += s.Bytes
		}
	}
	for _, s := range l.from(min(d.Start, d.End)) {
		if s.Base < d.End {
			d.DirtyBytes += s.Bytes
		}
	}
	return d
}

// cleanable returns the offset up to which a log can be cleaned. Records of open transactions,
// the active segment and records younger than min.compaction.lag.ms cannot be cleaned.
func (l *Log) cleanable(dirty []Segment, nowMs int64) int64 {
	end := min(l.Stable, l.Segments[len(l.Segments)-1].Base)
	if l.MinLagMs <= 0 {
		return end
	}
	for _, s := range dirty {
		if s.LargestMs > nowMs-l.MinLagMs {
			return min(end, s.Base)
		}
	}
	return end
}

// overdue returns the time in ms since the first dirty segment should have been cleaned.
func (l *Log) overdue(dirty []Segment, nowMs int64) int64 {
	oldest := int64(math.MaxInt64)
	for _, s := range dirty {
		if s.FirstMs > 0 {
			oldest = min(oldest, s.FirstMs)
		}
	}
	if due := nowMs - max(l.MaxLagMs, 0); oldest < due {
		return due - oldest
	}
	return 0
}

// from returns the segment that contains an offset, and all later ones.
func (l *Log) from(offset int64) []Segment {
	i := len(l.Segments) - 1
	for i > 0 && l.Segments[i].Base > offset {
		i--
	}
	return l.Segments[max(i, 0):]
}

// closed returns the segment that contains an offset, and all later ones except the active one.
func (l *Log) closed(offset int64) []Segment {
	s := l.from(offset)
	return s[:len(s)-1]
}

// Wanted reports whether a log must be cleaned now: it has enough dirty bytes, or dirty records
// that are overdue.
func (l *Log) Wanted(d Dirty) bool {
	total := d.CleanBytes + d.DirtyBytes
	return d.DirtyBytes > 0 && (d.OverdueMs > 0 || less(uint64(l.MinDirty), uint64(One), uint64(d.DirtyBytes), uint64(total)))
}

// Filthier reports whether d must be cleaned before e, because a larger part of it is dirty. It
// is false for equal parts, so that the first log stays first
// (LogCleanerManager.grabFilthiestCompactedLog).
func (d Dirty) Filthier(e Dirty) bool {
	return less(uint64(e.DirtyBytes), uint64(e.CleanBytes+e.DirtyBytes), uint64(d.DirtyBytes), uint64(d.CleanBytes+d.DirtyBytes))
}
