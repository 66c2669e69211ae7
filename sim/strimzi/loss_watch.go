package strimzi

import (
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
)

// lossWatch tells when an aimed run has survived its fault: each partition acknowledges records again, and no leader has begun
// without an acknowledged one. It only saves time. The checkers decide whether a record is lost.
type lossWatch struct {
	settled    clock.Instant // later acknowledgements do not come from a leader that the fault has hit
	partitions map[view.TP]*ackedLog
	waiting    int // partitions with acknowledgements, but with none since settled
	suspect    bool
}

// ackedLog has the end of the acknowledged records of a partition, and the start of its latest leader.
type ackedLog struct {
	end, start int64
	epoch      int32
	resumed    bool
}

func (w *lossWatch) onFact(at clock.Instant, fact engine.Fact) {
	switch f := fact.(type) {
	case view.BecameLeader:
		if l := w.partitions[f.TP]; l != nil {
			l.start, l.epoch = f.Start, f.LeaderEpoch
			w.suspect = w.suspect || f.Start < l.end
		}
	case view.ProduceAcked:
		l := w.partitions[f.TP]
		if l == nil {
			l = &ackedLog{}
			w.partitions[f.TP] = l
			w.waiting++
		}
		l.end = max(l.end, f.Batch.Last+1)
		w.suspect = w.suspect || f.LeaderEpoch < l.epoch && f.Batch.Last >= l.start // from a former leader
		if at > w.settled && !l.resumed {
			l.resumed = true
			w.waiting--
		}
	}
}

func (w *lossWatch) isOver() bool { return len(w.partitions) > 0 && w.waiting == 0 && !w.suspect }
