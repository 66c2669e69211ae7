package plog

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/plog/format"
	"trial/internal/data/prefetch"
	"trial/internal/kafka/record"
)

// segment is one file of a log, with its batch entries and indexes as far as they are in
// memory.
type segment struct {
	base int64
	file engine.FileID // 0 until created or opened
	size int64         // in bytes, with everything submitted

	pages []*page // in order of position; batches between pages are not in memory

	indexLoaded bool // index and times are in memory; they may be evicted while a page is being read
	index       []format.OffsetEntry
	times       []format.TimeEntry
	sinceIndex  int64 // bytes since the last entry of index

	numIndex, numTimes int64 // number of entries when they were last in memory

	txns       []Aborted // aborted transactions whose marker is in the segment
	txnsOnDisk bool      // txns is not in memory; false while the other indexes are
	txnFile    bool      // the file with txns may exist

	timesKnown bool  // maxTs and maxAt are known
	firstKnown bool  // firstTs is known
	maxTs      int64 // the largest timestamp, -1 without any
	maxAt      int64 // last offset of the first batch that has it
	firstTs    int64 // the largest timestamp of the first batch
	createdMs  int64

	latest appendedBytes // only Inconsistency reads it

	jitterMs      int64
	awaitsFile    bool   // added by a roll, and its file is not created yet
	dirty         bool   // contains bytes that no sync covers
	removed       bool   // no longer part of the log; its file will be removed
	expired       bool   // removed by retention: syncs include its file until it is renamed
	finalized     bool   // finalized: durable, with its index files and the snapshot at its end
	hasIndexFiles bool   // its index files may exist
	indexOutdated bool   // the index files are damaged or outdated and must be written again
	gapLogged     bool   // records before it are missing, and this was logged
	maxTsFromFile bool   // maxTs was read from the time index file
	indexChecked  bool   // its index was built from the batches, or compared with all of them
	snapshot      []byte // producer state at its end, to be written with the index files
	syncOp        engine.DiskOp
}

// newSegment returns an empty segment. Its indexes are empty, so nothing must be read.
func (l *Log) newSegment(base int64) *segment {
	s := &segment{base: base, createdMs: l.h.WallMs(), indexLoaded: true, timesKnown: true, firstKnown: true, maxTs: record.NoTimestamp, firstTs: record.NoTimestamp}
	if j := l.cfg.SegmentJitterMs; j > 0 {
		s.jitterMs = l.h.Stream("plog.jitter").N(min(j, l.cfg.SegmentMs))
	}
	return s
}

// indexes returns the suffixes of the index files that may exist for a segment.
func (s *segment) indexes() []string {
	var list []string
	if s.hasIndexFiles {
		list = append(list, format.Index, format.TimeIndex)
	}
	if s.txnFile {
		list = append(list, format.TxnIndex)
	}
	return list
}

// add adds a batch at the end of the segment (LogSegment.append). A new page begins only where
// the index has an entry, so that each page can be read again without the others.
func (l *Log) add(s *segment, e entry) {
	pointed := s.addToIndexes(&e, l.cfg.IndexIntervalBytes)
	if n := len(s.pages); n > 0 {
		if p := s.pages[n-1]; !pointed || len(p.entries) < l.maxPageEntries && e.end()-p.pos() <= pageBytes {
			p.entries = append(p.entries, e)
			prefetch.After(p.entries)
			l.cached++
			return
		}
	}
	l.addPage(&page{seg: s, entries: append(make([]entry, 0, l.expectedEntries(&e)), e)})
}

// expectedEntries returns the capacity of a new page. A log with small segments has thousands of pages with few
// entries each.
func (l *Log) expectedEntries(first *entry) int {
	fit := (int64(l.cfg.SegmentBytes) - int64(first.pos)) / max(int64(first.size), 1)
	return int(max(1, min(32, int64(l.maxPageEntries), fit+1)))
}

// addToIndexes updates size and indexes for a batch at the end of the segment. It reports whether
// the offset index got an entry for it, with the last offset and the position of the batch.
func (s *segment) addToIndexes(e *entry, interval int64) bool {
	if s.size == 0 {
		s.firstTs, s.firstKnown = e.maxTs, true
	}
	if e.maxTs > s.maxTs {
		s.maxTs, s.maxAt = e.maxTs, e.last()
	}
	pointed := s.sinceIndex > interval
	if pointed {
		s.index = append(s.index, format.OffsetEntry{Last: e.last(), Pos: e.pos})
		s.addToTimeIndex()
		s.sinceIndex = 0
	}
	s.sinceIndex += int64(e.size)
	s.size += int64(e.size)
	return pointed
}

// addToTimeIndex adds the largest timestamp so far to the time index, if it has increased
// (TimeIndex.maybeAppend).
func (s *segment) addToTimeIndex() {
	last := int64(record.NoTimestamp)
	if n := len(s.times); n > 0 {
		last = s.times[n-1].Timestamp
	}
	if s.maxTs > last {
		s.times = append(s.times, format.TimeEntry{Timestamp: s.maxTs, Offset: s.maxAt})
	}
}

// entryPos is the position of a batch entry in memory.
type entryPos struct {
	page *page
	i    int
}

func (at entryPos) entry() *entry { return &at.page.entries[at.i] }

// findResult is the result of a search for an offset.
type findResult uint8

const (
	cached    findResult = iota // the entry is in memory, at the returned place
	pastEnd                     // the offset is after the last batch of the segment
	notCached                   // the entry is not in memory: Log.Load reads it
)

// find returns the first batch whose last offset is at or above offset.
func (s *segment) find(offset int64) (entryPos, findResult) {
	k := s.pageAt(offset)
	if k > 0 {
		p := s.pages[k-1]
		if i := p.find(offset); i < len(p.entries) {
			return entryPos{p, i}, cached
		}
		if p.end() == s.size {
			return entryPos{}, pastEnd
		}
		if k < len(s.pages) && s.pages[k].pos() == p.end() {
			return entryPos{s.pages[k], 0}, cached
		}
		return entryPos{}, notCached
	}
	switch {
	case s.size == 0:
		return entryPos{}, pastEnd
	case len(s.pages) > 0 && s.pages[0].pos() == 0:
		return entryPos{s.pages[0], 0}, cached
	}
	return entryPos{}, notCached
}

// pageAt returns how many pages begin at or below offset.
func (s *segment) pageAt(offset int64) int {
	lo, hi := 0, len(s.pages)
	for lo < hi {
		if mid := int(uint(lo+hi) >> 1); s.pages[mid].first() <= offset {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo
}

// after returns the place of the next batch in the same segment. It returns false if that batch
// is not in memory, or at the end of the segment.
func (s *segment) after(at entryPos) (entryPos, bool) {
	if at.i+1 < len(at.page.entries) {
		return entryPos{at.page, at.i + 1}, true
	}
	if k := slices.Index(s.pages, at.page); k+1 < len(s.pages) && s.pages[k+1].pos() == at.page.end() {
		return entryPos{s.pages[k+1], 0}, true
	}
	return entryPos{}, false
}

// truncateSegment truncates the batch entries and indexes in memory at a byte position. The
// batch before this position must be in memory, if the segment has one.
func (l *Log) truncateSegment(s *segment, pos int64) {
	for len(s.pages) > 0 {
		p := s.pages[len(s.pages)-1]
		if p.end() <= pos {
			break
		}
		if p.pos() >= pos {
			s.pages = s.pages[:len(s.pages)-1]
			l.cached -= len(p.entries)
			continue
		}
		i := p.findNext(0, pos, 1<<62)
		l.cached -= len(p.entries) - i
		p.entries = p.entries[:i]
	}
	s.size, s.finalized, s.snapshot = pos, false, nil
	s.truncateTxns(l.next)
	for n := len(s.index); n > 0 && int64(s.index[n-1].Pos) >= pos; n-- {
		s.index = s.index[:n-1]
	}
	s.recomputeMaxTimestamp()
}

// recomputeMaxTimestamp computes the largest timestamp and the bytes since the last index entry
// again, after a truncation. For batches before the last page the time index is sufficient,
// because a page begins where the indexes have an entry.
func (s *segment) recomputeMaxTimestamp() {
	if s.size == 0 {
		s.index, s.times = nil, nil
		s.indexLoaded, s.timesKnown, s.sinceIndex, s.txnsOnDisk = true, true, 0, false
		s.maxTs, s.maxAt, s.firstTs, s.firstKnown = record.NoTimestamp, 0, record.NoTimestamp, true
		return
	}
	p := s.pages[len(s.pages)-1]
	last := p.entries[len(p.entries)-1].last()
	n := len(s.times)
	for n > 0 && s.times[n-1].Offset > last {
		n--
	}
	s.times = s.times[:n]
	s.maxTs, s.maxAt = record.NoTimestamp, 0
	if n > 0 {
		s.maxTs, s.maxAt = s.times[n-1].Timestamp, s.times[n-1].Offset
	}
	for i := range p.entries {
		if e := &p.entries[i]; e.maxTs > s.maxTs {
			s.maxTs, s.maxAt = e.maxTs, e.last()
		}
	}
	s.countSinceIndex()
}

// countSinceIndex counts the bytes since the last entry of the index.
func (s *segment) countSinceIndex() {
	s.sinceIndex = s.size
	if n := len(s.index); n > 0 {
		s.sinceIndex -= int64(s.index[n-1].Pos)
	}
}

// indexedPos returns the position of the last batch in the offset index that is not after
// offset. A read from there finds the batch that contains offset.
func (s *segment) indexedPos(offset int64) int64 {
	lo, hi := 0, len(s.index)
	for lo < hi {
		if mid := int(uint(lo+hi) >> 1); s.index[mid].Last <= offset {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	if lo == 0 {
		return 0
	}
	return int64(s.index[lo-1].Pos)
}

// segmentAt returns the index of the segment that may hold offset.
func (l *Log) segmentAt(offset int64) int {
	lo, hi := 0, len(l.segs)
	for lo < hi {
		if mid := int(uint(lo+hi) >> 1); l.segs[mid].base > offset {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return max(lo-1, 0)
}

func (l *Log) active() *segment { return l.segs[len(l.segs)-1] }

// path returns the path of a file in the log's directory.
func (l *Log) path(name string) string { return l.dir + "/" + name }

func (l *Log) segmentPath(base int64) string {
	return l.path(format.SegmentName(base, format.Log))
}
