package sim

import (
	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/net/simnet"
)

// node is a simulated machine.
type node struct {
	w       *World
	spec    NodeSpec
	index   int
	id      engine.NodeID
	machine *simnet.Machine
	volumes []*simdisk.Volume

	proc *proc // nil while no process runs
	inc  engine.Incarnation

	inbox           inbox
	busy            clock.Instant // until then the node is processing its previous event
	runnable        bool          // is in World.runnable
	wakeUpScheduled bool          // a wake-up is on the timeline
	running         bool          // a program is being called
	paused          bool
	timerWatches    []*timerWatch

	wall clock.Duration // added to the wall clock

	exit struct {
		ended bool
		err   error
	}
}

// workKind is the kind of an inbox entry.
type workKind uint8

const (
	workBoot workKind = iota + 1
	workStop
	workEnd   // a connection has an event: accepted, opened, a frame, or closed
	workTimer // a timer is due
	workDisk  // an operation has completed
	workJob   // a job is due
	workCall  // a function that was passed to World.Call
)

// work is an event that waits for the node.
type work struct {
	kind  workKind
	gen   uint64 // of a timer
	end   *simnet.End
	timer *timerTask
	op    *engine.DiskOp
	job   *engine.Job
	fn    func(h engine.Host)
}

// inbox is a queue of work.
type inbox struct {
	buf  []work // length is a power of two
	head int
	n    int
}

// add appends an empty entry. The caller fills it in place, which is faster than a copy.
func (q *inbox) add() *work {
	if q.n == len(q.buf) {
		grown := make([]work, max(8, 2*len(q.buf)))
		for i := range q.n {
			grown[i] = q.buf[(q.head+i)&(len(q.buf)-1)]
		}
		q.buf, q.head = grown, 0
	}
	q.n++
	return &q.buf[(q.head+q.n-1)&(len(q.buf)-1)]
}

// pop moves the first entry to v.
func (q *inbox) pop(v *work) {
	p := &q.buf[q.head]
	// The copy is field by field, because a wide load after the narrow stores to this entry would stall store forwarding.
	v.kind, v.gen, v.end, v.timer, v.op, v.job, v.fn = p.kind, p.gen, p.end, p.timer, p.op, p.job, p.fn
	*p = work{}
	q.head = (q.head + 1) & (len(q.buf) - 1)
	q.n--
}

func (q *inbox) clear() {
	clear(q.buf)
	q.head, q.n = 0, 0
}

// post adds an event to the inbox and schedules the node.
func (n *node) post(v work) {
	*n.inbox.add() = v
	n.schedule()
}

// schedule schedules the node to process its inbox as soon as it is free.
func (n *node) schedule() {
	if n.paused || n.runnable || n.wakeUpScheduled || n.inbox.n == 0 {
		return
	}
	if n.busy > n.w.tl.Now() {
		n.wakeUpScheduled = true
		n.w.tl.Add(n.busy, n)
		return
	}
	n.runnable = true
	n.w.runnable = append(n.w.runnable, n)
}

// Fire is called when the node's processing time ends.
func (n *node) Fire() {
	n.wakeUpScheduled = false
	n.schedule()
}

// work processes one event, if the node is free.
func (n *node) work() {
	if n.paused || n.busy > n.w.tl.Now() {
		n.schedule()
		return
	}
	for n.inbox.n > 0 && n.proc != nil {
		var v work
		if n.inbox.pop(&v); n.proc.deliver(&v) {
			break
		}
	}
	if n.proc != nil && n.proc.watcher != nil {
		n.proc.watcher.AfterEvent()
	}
	n.schedule()
}

// serve adds the processing time of an event that carries this many bytes.
func (n *node) serve(bytes int) {
	s := &n.w.opt.Service
	d := s.Base + s.PerKiB*clock.Duration(bytes)>>10
	n.busy = n.w.tl.Now().Add(d)
}

// Ready is called by the network when a connection has an event.
func (n *node) Ready(e *simnet.End) {
	v := n.inbox.add()
	v.kind, v.end = workEnd, e
	n.schedule()
}

// ReadRegion is called by the network to read a file region that it sends.
func (n *node) ReadRegion(file engine.FileID, pos int64, b []byte) error {
	v := int(simdisk.VolumeOf(file))
	if n.proc == nil || v >= len(n.volumes) {
		return engine.ErrBadFile
	}
	return n.volumes[v].ReadRegion(file, pos, b)
}

// DiskDone is called by a disk when an operation has completed.
func (n *node) DiskDone(op *engine.DiskOp) {
	if op.Kind == engine.OpAppend || op.Kind == engine.OpWriteAt {
		n.machine.Appends -= int64(len(op.Data))
		n.machine.Fed()
	}
	v := n.inbox.add()
	v.kind, v.op = workDisk, op
	n.schedule()
}

// BeforeTruncate is called by a disk before a file shrinks. It resets the connections
// that still have to send a removed region.
func (n *node) BeforeTruncate(v *simdisk.Volume, file engine.FileID, size int64) {
	n.machine.CutRegions(func(f engine.FileID, pos int64, bytes int) bool {
		return v.SameFile(f, file) && pos+int64(bytes) > size
	})
}
