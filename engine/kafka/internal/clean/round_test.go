package clean

import (
	"fmt"
	"slices"

	"trial/engine/kafka/plog/format"
	"trial/internal/kafka/record"
)

// file is a segment of a log in memory.
type file struct {
	Segment
	log  []byte
	txns []format.Aborted // transaction index
}

// partition is a log in memory. It is cleaned as package plog does it on disk, but without
// asynchronous steps.
type partition struct {
	Log
	files           []file
	deleteRetention int64
	segmentBytes    int64
	piece           int // number of bytes per call of Feed
}

// judged updates the segment descriptions in Log from the files.
func (p *partition) judged() *Log {
	p.Segments = p.Segments[:0]
	for i := range p.files {
		p.Segments = append(p.Segments, p.files[i].Segment)
	}
	return &p.Log
}

// feed calls step with pieces of a file until all of it is processed.
func (p *partition) feed(log []byte, step func([]byte) (Step, error)) (full bool, err error) {
	want := p.piece
	for at := 0; at < len(log); {
		s, err := step(log[at:min(at+want, len(log))])
		if err != nil || s.Full {
			return s.Full, err
		}
		if s.Read == 0 && s.Want <= int64(want) {
			return false, fmt.Errorf("stuck at %d of %d: %+v", at, len(log), s)
		}
		at += s.Read
		want = max(p.piece, int(s.Want))
	}
	return false, nil
}

// fill builds the offset map for the dirty range.
func (p *partition) fill(f *Fill, keys *OffsetMap, d Dirty) error {
	f.Start(keys, d.Start, d.End)
	first := max(slices.IndexFunc(p.files, func(s file) bool { return s.Base > d.Start })-1, 0)
	for i := first; p.files[i].Base < d.End; i++ {
		s, next := &p.files[i], min(p.files[i+1].Base, d.End)
		log := s.log
		for i == first { // an offset index points to a batch before the start
			b, rest, err := record.Next(log)
			if err != nil || b.NextOffset() > d.Start {
				break
			}
			log = rest
		}
		f.Aborted(p.abortedFrom(i))
		if full, err := p.feed(log, f.Feed); full || err != nil {
			return err
		}
		f.EndSegment(next)
	}
	return nil
}

// abortedFrom returns the aborted transactions of all segments from the i-th one on. These are
// more than necessary.
func (p *partition) abortedFrom(i int) []format.Aborted {
	var all []format.Aborted
	for _, s := range p.files[i:] {
		all = append(all, s.txns...)
	}
	return all
}

// filter replaces the segments below the end of the offset map.
func (p *partition) filter(f *Filter, r Round, producers map[int64]LastRecord) error {
	f.Start(r)
	segments := p.judged().Segments
	n := 0
	for n < len(segments) && segments[n].Base < r.Keys.End() {
		n++
	}
	var cleaned []file
	at := 0
	for _, g := range Group(segments[:n], Limits{Bytes: p.segmentBytes, IndexBytes: 10 << 20}, r.End) {
		to := file{Segment: Segment{Base: g[0].Base}}
		f.Group(producers, -1)
		for range g {
			f.Aborted(p.abortedFrom(at))
			if _, err := p.feed(p.files[at].log, func(src []byte) (s Step, err error) {
				to.log, s, err = f.Feed(to.log, src)
				return s, err
			}); err != nil {
				return err
			}
			at++
		}
		to.txns = f.Kept()
		to.measure()
		cleaned = append(cleaned, to)
	}
	p.files = append(cleaned, p.files[at:]...)
	return nil
}

// round runs one cleaning round at a time in ms.
func (p *partition) round(f *Fill, g *Filter, keys *OffsetMap, nowMs int64, producers map[int64]LastRecord) (Dirty, error) {
	d := p.judged().Dirty(nowMs)
	if d.DirtyBytes == 0 {
		return d, nil
	}
	if err := p.fill(f, keys, d); err != nil {
		return d, err
	}
	r := Round{Keys: keys, NowMs: nowMs, DeleteRetentionMs: p.deleteRetention, End: d.End}
	if err := p.filter(g, r, producers); err != nil {
		return d, err
	}
	p.Checkpoint = keys.End()
	return d, nil
}

// measure computes the description of a segment from its batches.
func (s *file) measure() {
	s.Bytes, s.FirstMs, s.LargestMs = int64(len(s.log)), 0, 0
	for i, b := range batches(s.log) {
		if i == 0 {
			s.FirstMs = b.MaxTimestamp()
		}
		s.LargestMs = max(s.LargestMs, b.MaxTimestamp())
	}
}

func batches(log []byte) []record.Batch {
	var bs []record.Batch
	for len(log) > 0 {
		b, rest, err := record.Next(log)
		if err != nil {
			panic(err)
		}
		bs, log = append(bs, b), rest
	}
	return bs
}

// producers computes the producer state from the batches, as a broker does
// (ProducerAppendInfo): a new epoch removes the batches of the previous one.
func (p *partition) producers() map[int64]LastRecord {
	all := map[int64]LastRecord{}
	for i := range p.files {
		for _, b := range batches(p.files[i].log) {
			if b.ProducerID() < 0 {
				continue
			}
			last, known := all[b.ProducerID()]
			if !known || last.Epoch != b.ProducerEpoch() {
				last = LastRecord{Offset: -1, Epoch: b.ProducerEpoch()}
			}
			if !b.Control() {
				last.Offset = b.LastOffset()
			}
			all[b.ProducerID()] = last
		}
	}
	return all
}
