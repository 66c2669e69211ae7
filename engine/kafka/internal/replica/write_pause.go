package replica

import (
	"trial/engine"
	"trial/engine/kafka/plog"
	"trial/internal/must"
)

// writePause is a pause in which nothing is written to the log, so that another log can
// replace it (Kafka's leaderIsrUpdateLock and futureLogLock). It counts as an
// operation of the log: no leadership begins and no follower fetches.
type writePause struct {
	active bool
	onIdle func()       // called when no other operation is in progress
	timer  engine.Timer // calls onIdle
	queue  waiterList   // produces that wait for the end of the pause
}

// PauseWrites begins a write pause. From now on produces wait. onIdle is called in a later
// event, when the operations in progress have ended, unless the pause ends earlier.
func (p *Partition) PauseWrites(onIdle func()) {
	must.Hold(!p.pause.active, "%v: PauseWrites was called twice", p.tp)
	p.pause.active, p.pause.onIdle = true, onIdle
	p.needsReview()
	p.ops++
	p.checkPauseIdle()
}

// WritesPaused reports whether a write pause is active.
func (p *Partition) WritesPaused() bool { return p.pause.active }

// checkPauseIdle schedules the call of onIdle when no operation except the pause is in
// progress.
func (p *Partition) checkPauseIdle() {
	if p.pause.onIdle != nil && p.ops == 1 {
		p.h.SetTimer(&p.pause.timer, p.h.Now())
	}
}

func (p *Partition) onPauseIdle() {
	if onIdle := p.pause.onIdle; onIdle != nil {
		p.pause.onIdle = nil
		onIdle()
	}
}

// ResumeWrites ends a write pause. If log is not nil, the replica continues with it; it
// must have the same records as the current one. Watchers are woken to read from the
// new log.
func (p *Partition) ResumeWrites(log *plog.Log) {
	must.Hold(p.pause.active, "%v: ResumeWrites was called without PauseWrites", p.tp)
	if log != nil {
		must.Hold(p.ops == 1 && log.End() == p.log.End() && log.Next() == p.log.Next(),
			"%v: the new log ends at %d, the current one at %d; they must have the same records", p.tp, log.End(), p.log.End())
		log.TakeOver(p.log)
		log.Committed(p.hw)
		p.log = log
		if start := log.Start(); start > p.hw {
			// A crash can lose the checkpoint of the old log's start offset, and the copy has the
			// true one. Kafka continues with the high watermark of the copy.
			p.setHW(start)
		}
		log.OnStart(p.StartMoved)
		p.StartMoved()
		if p.storesDeletions() {
			p.env.StoreStart(p.tp, p.finish)
		}
		p.wakeAll()
		if p.h.Observed() {
			p.emitProducers()
		}
	}
	p.pause.active, p.pause.onIdle = false, nil
	p.h.StopTimer(&p.pause.timer)
	p.opDone()
	for !p.pause.queue.empty() {
		w := p.pause.queue.first()
		w.unlink()
		p.produce(w, w.op.Data, w.acks)
	}
	p.finish()
}

// queueProduce queues a produce until the pause ends.
func (p *Partition) queueProduce(w *ProduceWaiter, data []byte) {
	w.state, w.op.Data = waiterQueued, data
	p.pause.queue.push(w)
	p.finish()
}

// endQueued ends a queued produce, which was not appended.
func (p *Partition) endQueued(w *ProduceWaiter, code int16) {
	w.unlink()
	p.releaseData(w)
	p.setResult(w, code)
}
