package simdisk

import (
	"trial/clock"
	"trial/clock/virtual"
	"trial/engine"
)

// queue has the unfinished operations on one file, or on the names of a volume, in order. The first
// one is being executed.
type queue struct {
	v          *Volume
	head, tail *engine.DiskOp
	task       virtual.ID
	late       bool  // a watcher has delayed the first operation
	dirSyncs   int64 // number of operations that sync a directory
}

// groupCommit is the number of waiting directory syncs from which on their total time stays the same: a
// journal makes the changes of all of them durable with one commit (ext4, XFS). Without this limit a broker
// that creates 1,000 partitions could not write its vote for many seconds.
const groupCommit = 16

// SyncsDirectory reports whether the sync of a directory is in progress or waits. New files wait for it.
func (v *Volume) SyncsDirectory() bool { return v.names.dirSyncs > 0 }

// Start starts an operation at the given time, which must not be in the past.
func (v *Volume) Start(op *engine.DiskOp, at clock.Instant) {
	op.Next = nil
	op.N, op.Err = 0, nil
	if op.Kind == engine.OpReadAt {
		v.startRead(op, at)
		return
	}
	q := &v.names
	if onFile(op.Kind) {
		if f := v.file(op.File); f != nil {
			q = &f.queue
			f.data.expect(len(op.Data))
		}
		// An operation with an invalid handle fails in the queue of the names: its order does not
		// matter.
	}
	if op.Kind == engine.OpSyncDir {
		q.dirSyncs++
	}
	if q.head == nil {
		q.head, q.tail = op, op
		q.begin(at)
		return
	}
	q.tail.Next = op
	q.tail = op
}

// begin starts the execution of the first operation.
func (q *queue) begin(at clock.Instant) {
	q.task = q.v.tl.Add(at.Add(q.v.cost(q.head)), q)
}

// Fire completes the first operation.
func (q *queue) Fire() {
	op := q.head
	q.task = 0
	delay, ok := q.v.announce(op, q, q.late)
	if !ok {
		return
	}
	if q.late = delay > 0; q.late {
		q.task = q.v.tl.Add(q.v.tl.Now().Add(delay), q)
		return
	}
	q.head = op.Next
	op.Next = nil
	if q.head == nil {
		q.tail = nil
	}
	if op.Kind == engine.OpSyncDir {
		q.dirSyncs--
	}
	if !q.v.execute(op) {
		return
	}
	if q.head != nil {
		q.begin(q.v.tl.Now())
	}
	q.v.sink.DiskDone(op)
}

// drop empties the queue.
func (q *queue) drop() {
	if q.task != 0 {
		q.v.tl.Remove(q.task)
		q.task = 0
	}
	for op := q.head; op != nil; {
		op, op.Next = op.Next, nil
	}
	q.head, q.tail, q.late, q.dirSyncs = nil, nil, false, 0
}

// onFile reports whether a kind of operation works on a handle.
func onFile(kind engine.DiskOpKind) bool {
	switch kind {
	case engine.OpClose, engine.OpAppend, engine.OpWriteAt, engine.OpReadAt, engine.OpTruncate,
		engine.OpPreallocate, engine.OpSyncFile:
		return true
	}
	return false
}

func (v *Volume) cost(op *engine.DiskOp) clock.Duration {
	c := &v.cfg.Climate
	switch op.Kind {
	case engine.OpAppend, engine.OpWriteAt:
		return v.draw(&c.Write, int64(len(op.Data)))
	case engine.OpTruncate, engine.OpPreallocate, engine.OpClose:
		return v.draw(&c.Write, 0)
	case engine.OpSyncFile:
		if f := v.file(op.File); f != nil {
			return v.draw(&c.Sync, f.unsyncedBytes())
		}
		return v.draw(&c.Sync, 0)
	case engine.OpSyncDir:
		return v.draw(&c.Sync, 0) * groupCommit / clock.Duration(max(groupCommit, v.names.dirSyncs))
	}
	return v.draw(&c.Name, 0)
}

// readTask is one unfinished read. Reads do not wait for other operations.
type readTask struct {
	v    *Volume
	op   *engine.DiskOp
	life uint64
	late bool // a watcher has delayed it
	next *readTask
}

func (v *Volume) startRead(op *engine.DiskOp, at clock.Instant) {
	r := v.freeReads
	if r == nil {
		r = &readTask{v: v}
	} else {
		v.freeReads = r.next
	}
	r.op, r.life = op, v.life
	v.tl.Add(at.Add(v.draw(&v.cfg.Climate.Read, int64(len(op.Data)))), r)
}

// Fire completes the read, unless its process has ended.
func (r *readTask) Fire() {
	v, op := r.v, r.op
	ok := r.life == v.life
	if ok {
		var delay clock.Duration
		if delay, ok = v.announce(op, nil, r.late); ok && delay > 0 {
			r.late = true
			v.tl.Add(v.tl.Now().Add(delay), r)
			return
		}
	}
	r.op, r.late = nil, false
	r.next, v.freeReads = v.freeReads, r
	if ok && v.execute(op) {
		v.sink.DiskDone(op)
	}
}
