package plog

import (
	"slices"

	"trial/engine/kafka/view"
	"trial/internal/kafka/record"
)

// entry is the summary of a batch that is kept in memory.
type entry struct {
	base             int64
	maxTs            int64
	producerID       int64
	pos              int32
	size             int32
	delta            int32
	epoch            int32
	crc              uint32
	seq              int32
	coordinatorEpoch int32 // coordinator epoch of a transaction marker
	producerEpoch    int16
	attributes       uint8
	marker           uint8 // kind of control batch: noMarker, abortMarker or commitMarker
}

func entryOf(b record.Batch, pos int64) entry {
	e := entry{
		base: b.BaseOffset(), maxTs: b.MaxTimestamp(), producerID: b.ProducerID(), pos: int32(pos), size: int32(b.Size()),
		delta: b.LastOffsetDelta(), epoch: b.LeaderEpoch(), crc: b.CRC(), seq: b.BaseSequence(),
		producerEpoch: b.ProducerEpoch(), attributes: uint8(b.Attributes()),
	}
	if e.control() {
		e.marker, e.coordinatorEpoch = markerOf(b)
	}
	return e
}

func (e *entry) last() int64   { return e.base + int64(e.delta) }
func (e *entry) next() int64   { return e.base + int64(e.delta) + 1 }
func (e *entry) end() int64    { return int64(e.pos) + int64(e.size) }
func (e *entry) control() bool { return e.attributes&0x20 != 0 }

func (e *entry) transactional() bool { return e.attributes&0x10 != 0 }

func (e *entry) view() view.Batch {
	return view.Batch{Base: e.base, Last: e.last(), LeaderEpoch: e.epoch, CRC: e.crc, Control: e.control()}
}

// page holds the entries of consecutive batches of a segment. Entries are in memory only as
// pages. Pages that were not used for a while are dropped, and Log.Load reads them again when
// they are needed.
type page struct {
	seg     *segment
	entries []entry // never empty
	used    uint64  // value of Log.clock at the last use
}

const (
	pageBytes        = 1 << 20 // maximum number of file bytes that a page covers, unless one batch is larger
	pageEntries      = 4096
	defaultMaxCached = 1 << 14 // maximum number of entries in memory per log (1 MiB); above that, the least recently used pages are dropped
)

func (p *page) pos() int64   { return int64(p.entries[0].pos) }
func (p *page) end() int64   { return p.entries[len(p.entries)-1].end() }
func (p *page) first() int64 { return p.entries[0].base }

// find returns the index of the first batch whose last offset is at or above offset.
func (p *page) find(offset int64) int {
	lo, hi := 0, len(p.entries)
	if hi > 2 && p.entries[hi-3].last() < offset { // most fetches are at the end of the log
		lo = hi - 2
	}
	for lo < hi {
		if mid := int(uint(lo+hi) >> 1); p.entries[mid].last() >= offset {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return lo
}

// findNext returns the index of the first batch, from index i on, that ends after byte position
// pos or contains an offset at or above offset.
func (p *page) findNext(i int, pos, offset int64) int {
	lo, hi := i, len(p.entries)
	for lo < hi {
		mid := int(uint(lo+hi) >> 1)
		if e := &p.entries[mid]; e.end() > pos || e.next() > offset {
			hi = mid
		} else {
			lo = mid + 1
		}
	}
	return lo
}

// addPage adds a page to the pages of its segment, in order of position.
func (l *Log) addPage(p *page) {
	s := p.seg
	at := len(s.pages)
	for at > 0 && s.pages[at-1].pos() > p.pos() {
		at--
	}
	s.pages = slices.Insert(s.pages, at, p)
	l.cached += len(p.entries)
	l.markUsed(p)
	l.evictPages()
}

func (l *Log) markUsed(p *page) {
	l.clock++
	p.used = l.clock
}

// evictPages drops pages, least recently used first, until at most maxCached entries are in
// memory. It never drops the page of the last visible batch or pages with appends in progress,
// and it keeps four others: a truncation needs two pages at a time.
func (l *Log) evictPages() {
	for l.cached > l.maxCached {
		var oldest *page
		n := 0
		for _, s := range l.segs {
			for _, p := range s.pages {
				if p.entries[len(p.entries)-1].next() < l.end {
					if n++; oldest == nil || p.used < oldest.used {
						oldest = p
					}
				}
			}
		}
		if n <= 4 {
			return
		}
		l.h.Probe("plog.page.dropped")
		l.evictPage(oldest)
	}
}

// evictPage removes a page from memory. With the last page of a segment it also removes the
// indexes, if their files contain them.
func (l *Log) evictPage(p *page) {
	s := p.seg
	k := slices.Index(s.pages, p)
	s.pages = slices.Delete(s.pages, k, k+1)
	l.cached -= len(p.entries)
	s.evictIndexes()
}

// evictIndexes removes the indexes of a segment from memory if no page needs them and their
// files are complete.
func (s *segment) evictIndexes() {
	if len(s.pages) == 0 && s.finalized && s.indexLoaded && !s.indexOutdated {
		s.numIndex, s.numTimes = int64(len(s.index)), int64(len(s.times))
		s.index, s.times, s.indexLoaded = nil, nil, false
		if s.txnFile {
			s.txns, s.txnsOnDisk = nil, true
		}
	}
}

// indexLen returns the number of entries of both indexes. For indexes that are not in memory,
// it is the number at the time when they were.
func (s *segment) indexLen() (offsets, times int64) {
	if s.indexLoaded {
		return int64(len(s.index)), int64(len(s.times))
	}
	return s.numIndex, s.numTimes
}
