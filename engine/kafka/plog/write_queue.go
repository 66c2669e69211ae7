package plog

import (
	"fmt"

	"trial/engine"
	"trial/internal/must"
)

// queue keeps the file operations in the order of submission. Appends run concurrently. A job
// (roll, truncation, close) waits until all writes before it have ended, and everything after
// it waits for the job.
type queue struct {
	waiting  list // submitted, not started: appends and jobs
	inFlight list // appends that were passed to the host; they end in order
	flushes  list // written appends that become visible after a sync
	job      *job // the running one

	onWritten func(op *engine.DiskOp)
}

// item is an entry of a list: an append or a job.
type item struct {
	next *item
	app  *Append
	job  *job
}

// job is work on files during which no append is written.
type job struct {
	item item
	// alone is set if the job closes or truncates files: then no sync and no write of index,
	// epoch or snapshot files may run at the same time.
	alone bool
	// run starts the work, which ends with Log.jobDone.
	run func()
	// fail is called instead of run if the log goes offline before.
	fail func(err error)
}

type list struct{ head, tail *item }

func (q *list) push(i *item) {
	i.next = nil
	if q.head == nil {
		q.head = i
	} else {
		q.tail.next = i
	}
	q.tail = i
}

func (q *list) pop() *item {
	i := q.head
	if q.head = i.next; q.head == nil {
		q.tail = nil
	}
	i.next = nil
	return i
}

// enqueue adds a job after everything submitted so far.
func (l *Log) enqueue(j *job) {
	j.item.job = j
	l.queue.waiting.push(&j.item)
	l.pump()
}

// pump starts the waiting operations that may start now.
func (l *Log) pump() {
	q := &l.queue
	for q.waiting.head != nil && q.job == nil && l.failure == nil {
		if a := q.waiting.head.app; a != nil {
			q.inFlight.push(q.waiting.pop())
			l.write(a)
			continue
		}
		j := q.waiting.head.job
		if q.inFlight.head != nil || j.alone && (l.sync.busy() || l.epochFile.busy || l.finalizing.busy || l.pendingDeletion.busy || l.swapping > 0) {
			return
		}
		q.waiting.pop()
		q.job = j
		j.run()
		return
	}
}

// jobDone ends the running job.
func (l *Log) jobDone() {
	l.queue.job = nil
	l.startSync()
	l.resume()
}

// resume starts the work that had to wait for an operation that has now ended.
func (l *Log) resume() {
	l.finalizeSegments()
	l.renameRemoved()
	l.pump()
}

// alone reports whether a job is running that excludes all other work.
func (q *queue) alone() bool { return q.job != nil && q.job.alone }

func (l *Log) write(a *Append) {
	if a.seg.file == 0 {
		must.Fail("log %s: write to a segment without an open file", l.dir)
	}
	a.op = engine.DiskOp{Kind: engine.OpAppend, Volume: l.vol, File: a.seg.file, Pos: a.pos, AtPos: true, Data: a.Data, Done: l.queue.onWritten}
	l.h.Disk(&a.op)
}

// onWritten is the completion of a write.
func (l *Log) onWritten(op *engine.DiskOp) {
	q := &l.queue
	if q.inFlight.head == nil || &q.inFlight.head.app.op != op {
		must.Fail("log %s: writes complete out of order", l.dir)
	}
	a := q.inFlight.pop().app
	if l.failure != nil {
		l.finish(a, ErrOffline)
		return
	}
	if err := l.writeError(a); err != nil {
		l.fail(err)
		l.finish(a, err)
		return
	}
	l.wrote(a)
	l.completeFlushed()
	l.pump()
}

// writeError returns the error of a completed write, or nil.
func (l *Log) writeError(a *Append) error {
	op := &a.op
	switch {
	case op.Err != nil:
		return op.Err
	case op.N < len(op.Data):
		return fmt.Errorf("%w: %d of %d bytes written to %s", engine.ErrIO, op.N, len(op.Data), l.dir)
	case op.Pos != a.pos:
		return fmt.Errorf("%w: a write to %s at position %d was made at position %d", engine.ErrIO, l.dir, a.pos, op.Pos)
	}
	return nil
}

// wrote records that an append has been written. The append becomes visible at once, unless a
// flush is due (flush.messages). Kafka flushes before it responds, so these records must not be
// visible before the flush.
func (l *Log) wrote(a *Append) {
	l.markDirty(a.seg)
	l.written = max(l.written, a.upto)
	l.sync.unflushed += a.records
	a.flush = l.sync.unflushed >= l.cfg.FlushMessages
	if a.flush {
		l.requestSync()
	} else {
		l.armFlushTimer()
	}
	l.queue.flushes.push(&a.item)
}

// completeFlushed makes written appends visible, in order, up to the first that
// waits for a sync.
func (l *Log) completeFlushed() {
	q := &l.queue
	for q.flushes.head != nil {
		a := q.flushes.head.app
		if a.flush && l.synced < a.upto {
			return
		}
		q.flushes.pop()
		l.end = max(l.end, a.upto)
		var err error
		if a.upto < a.Next {
			err = ErrTruncated
		}
		l.finish(a, err)
		l.check()
	}
}

func (l *Log) finish(a *Append, err error) {
	a.Err = err
	a.seg = nil
	if a.Done != nil {
		a.Done(a)
	}
}

// truncate limits the part of unfinished appends that may become visible, for a truncation.
func (q *queue) truncate(offset int64) {
	for _, l := range []*list{&q.flushes, &q.inFlight, &q.waiting} {
		for i := l.head; i != nil; i = i.next {
			if i.app != nil {
				i.app.upto = min(i.app.upto, offset)
			}
		}
	}
}

// writes reports whether an append to a segment is in progress.
func (q *queue) writes(s *segment) bool {
	for _, l := range []*list{&q.flushes, &q.inFlight, &q.waiting} {
		for i := l.head; i != nil; i = i.next {
			if i.app != nil && i.app.seg == s {
				return true
			}
		}
	}
	return false
}

// abandon fails everything that was not passed to the host.
func (q *queue) abandon(l *Log) {
	for _, from := range []*list{&q.flushes, &q.waiting} {
		for from.head != nil {
			i := from.pop()
			if i.app != nil {
				l.finish(i.app, ErrOffline)
			} else {
				i.job.fail(ErrOffline)
			}
		}
	}
}
