package plog

import (
	"math"

	"trial/engine"
	"trial/internal/kafka/record"
)

// maybeRoll starts a new segment if the append does not fit into the active one
// (LogSegment.shouldRoll).
func (l *Log) maybeRoll(a *Append) {
	s := l.active()
	if s.size == 0 {
		return
	}
	last := lastBatch(a.Data)
	var age int64
	if s.firstTs >= 0 && last.MaxTimestamp() >= 0 {
		age = last.MaxTimestamp() - s.firstTs
	} else {
		age = l.h.WallMs() - s.createdMs
	}
	full := s.size+int64(len(a.Data)) > int64(l.cfg.SegmentBytes) || l.indexFull(s)
	if full || age > l.cfg.SegmentMs-s.jitterMs || last.LastOffset()-s.base > math.MaxInt32 {
		l.roll()
	}
}

// indexFull reports whether an index of the segment has reached segment.index.bytes. Kafka
// reserves the last entry of the time index for the roll.
func (l *Log) indexFull(s *segment) bool {
	return int64(len(s.index)) >= l.cfg.IndexBytes/8 || int64(len(s.times)) >= l.cfg.IndexBytes/12-1
}

func lastBatch(data []byte) record.Batch {
	for {
		b := record.Batch(data)
		if n := b.Size(); n < int64(len(data)) {
			data = data[n:]
			continue
		}
		return b
	}
}

// roll creates a new active segment at the log end. Later appends wait for its file. The old
// segment is finalized in the background.
func (l *Log) roll() {
	l.active().snapshot = l.encodeProducers()
	s := l.newSegment(l.next)
	s.awaitsFile = true
	l.segs = append(l.segs, s)
	l.enqueue(&job{
		run:  func() { l.create(s) },
		fail: func(error) {},
	})
}

// create is the job that creates the file of a new segment.
func (l *Log) create(s *segment) {
	steps := []step{onPath(engine.OpCreate, l.segmentPath(s.base)), keepHandle(&s.file)}
	if l.cfg.Preallocate {
		steps = append(steps, step{fill: func(op, _ *engine.DiskOp) {
			op.Kind, op.File, op.Size = engine.OpPreallocate, s.file, int64(l.cfg.SegmentBytes)
		}})
	}
	l.run(func(err error) {
		if err != nil {
			l.fail(err)
			l.queue.job = nil
			return
		}
		s.awaitsFile = false
		l.sync.dirDirty = true
		l.sync.wanted = true
		l.jobDone()
	}, steps...)
}
