package plog

import (
	"errors"
	"slices"

	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// indexMisleads reports whether the offset index is wrong: a read from a position in the index
// did not find the batch that the index has there. Such a file may be well-formed and belong to
// another segment. Kafka compares only its last entry with the segment
// (OffsetIndex.sanityCheck).
func (l *Log) indexMisleads(s *segment, from int64, p *page, err error) bool {
	if s.indexChecked || s.removed || l.readable() != nil {
		return false
	}
	if errors.Is(err, ErrDamaged) {
		return len(s.index) > 0
	}
	i := slices.IndexFunc(s.index, func(e format.OffsetEntry) bool { return int64(e.Pos) == from })
	return err == nil && i >= 0 && len(p.entries) > 0 && p.entries[0].last() != s.index[i].Last
}

// checkIndexes compares the indexes of a segment with all its batches, and rebuilds them if they
// differ. If a batch is damaged, the index entries after it are taken from the file: the damage
// is reported when the batch is read.
func (l *Log) checkIndexes(s *segment, done func(err error)) {
	s.indexChecked = true
	made := &segment{base: s.base, maxTs: record.NoTimestamp, firstTs: record.NoTimestamp}
	old, fits := s.index, true
	visit := func(e *entry) {
		if len(old) > 0 && int64(old[0].Pos) <= int64(e.pos) {
			fits = fits && old[0] == format.OffsetEntry{Last: e.last(), Pos: e.pos}
			old = old[1:]
		}
		made.addToIndexes(e, l.cfg.IndexIntervalBytes)
	}
	l.readBatches(s, 0, s.size, visit, func(err error) {
		damaged := errors.Is(err, ErrDamaged)
		switch {
		case err != nil && !damaged || s.removed:
			done(err)
			return
		case damaged:
			made.index = append(made.index, old...)
		case made.maxTs != s.maxTs:
			fits = false
		}
		if fits {
			done(nil)
			return
		}
		l.h.Probe("plog.index.misled")
		l.warnOfDamage("log %s: the index files of %s do not match its records, and are rebuilt", l.dir, format.SegmentName(s.base, format.Log))
		s.index, s.indexOutdated = made.index, true
		if !damaged {
			s.times, s.maxTs, s.maxAt, s.timesKnown = made.times, made.maxTs, made.maxAt, true
		}
		s.countSinceIndex()
		l.finalizeSegments()
		done(nil)
	})
}

// verifyMaxTimestamp verifies the largest timestamp of a segment before its records are deleted
// because of it, and then calls done. The batch to which the time index points must have this
// timestamp, and the last batch must not have a larger one. Otherwise the indexes are compared
// with all batches first. (Kafka uses the file without this check.)
func (l *Log) verifyMaxTimestamp(s *segment, done func()) {
	wrong, end := false, l.next
	if k := l.segmentAt(s.base); k+1 < len(l.segs) {
		end = l.segs[k+1].base
	}
	finish := func(err error) {
		switch {
		case s.removed || l.usable() != nil || err != nil && !errors.Is(err, ErrDamaged):
			return
		case !wrong || s.indexChecked:
			s.indexChecked = true
			done()
			return
		}
		l.openFile(s, func(err error) {
			if err == nil {
				l.checkIndexes(s, func(err error) {
					if err == nil {
						done()
					}
				})
			}
		})
	}
	l.forEachBatch(s.maxAt, s.maxAt+1, func(e *entry) bool { wrong = wrong || e.maxTs != s.maxTs; return false }, func(err error) {
		if err != nil {
			finish(err)
			return
		}
		l.forEachBatch(end-1, end, func(e *entry) bool { wrong = wrong || e.maxTs > s.maxTs; return false }, finish)
	})
}
