package osdisk

import (
	"os"
	"slices"

	"trial/engine"
)

// task is one queued operation of a file or of a volume's names.
type task struct {
	op     *engine.DiskOp
	handle *handle // nil for names
	bad    bool    // submitted after the close of its handle
}

// queue has the operations that must be executed in order: those of one file, or those on the names
// of one volume. All fields are guarded by Disk.mu.
type queue struct {
	tasks []task
	spare []task
	vol   *volume
	file  *file // nil for names
	busy  bool  // in a run queue or being executed
	slow  int   // tasks that may take long
	first int   // leading tasks with First; for a file only whether the last one had it
}

// item is a unit of work for a worker: a queue with tasks, or one read.
type item struct {
	q    *queue
	read *engine.DiskOp
	file *file // of the read; holds a reference
	seq  uint64
}

func (it item) slow() bool { return it.q == nil || it.q.slow > 0 }

// uses returns the file of the work, nil for names.
func (it item) uses() *file {
	if it.q != nil {
		return it.q.file
	}
	return it.file
}

// first reports whether an item has priority over others.
func (it item) first() bool {
	if it.q == nil {
		return it.read.First
	}
	return it.q.file == nil || it.q.first > 0
}

// ring is a growing FIFO of items.
type ring struct {
	items []item
	head  int
	n     int
}

func (r *ring) push(it item) {
	if r.n == len(r.items) {
		grown := make([]item, max(16, 2*r.n))
		for i := range r.n {
			grown[i] = r.items[(r.head+i)%len(r.items)]
		}
		r.items, r.head = grown, 0
	}
	r.items[(r.head+r.n)%len(r.items)] = it
	r.n++
}

func (r *ring) peek() item { return r.items[r.head] }

func (r *ring) pop() item {
	it := r.items[r.head]
	r.items[r.head] = item{}
	r.head = (r.head + 1) % len(r.items)
	r.n--
	return it
}

// slowKind reports whether an operation justifies another worker: it may wait for the device, while
// appends go to the page cache.
func slowKind(k engine.DiskOpKind) bool {
	return k != engine.OpAppend && k != engine.OpWriteAt && k != engine.OpClose
}

func (v *volume) push(q *queue, t task) {
	switch {
	case q.file != nil: // one file has one order
		q.tasks, q.first = append(q.tasks, t), 0
		if t.op.First {
			q.first = 1
		}
	case t.op.First:
		q.tasks = slices.Insert(q.tasks, q.first, t)
		q.first++
	default:
		q.tasks = append(q.tasks, t)
	}
	if slowKind(t.op.Kind) {
		q.slow++
	}
	if !q.busy {
		q.busy = true
		v.ready(item{q: q})
	}
}

// ready makes an item available to the workers.
func (v *volume) ready(it item) {
	v.pushed++
	it.seq = v.pushed
	switch {
	case it.first():
		v.first.push(it)
	case it.q != nil && it.q.tasks[0].op.Kind == engine.OpSyncFile && !it.q.tasks[0].bad:
		v.syncs.push(it)
	default:
		v.run.push(it)
	}
}

// next returns the run queue with the next item, nil if all are empty.
func (v *volume) next() *ring {
	switch {
	case v.first.n > 0:
		return &v.first
	case v.syncs.n > 0 && !v.syncing && (v.run.n == 0 || v.syncs.peek().seq < v.run.peek().seq):
		return &v.syncs
	case v.run.n > 0:
		return &v.run
	}
	return nil
}

// wake makes sure that a worker takes waiting work. One worker is enough: if it takes something
// slow and leaves other work, it wakes the next one. Called with mu held.
func (v *volume) wake() {
	switch {
	case v.next() == nil:
	case v.idle > 0:
		v.cond.Signal()
	case v.working < v.disk.maxWork:
		v.working++
		v.disk.workers.Add(1)
		go v.work()
	}
}

// batchItems limits how many items a worker takes at once. A batch needs one lock, one completion
// list and one wake-up of the event loop.
const batchItems = 16

// maxSyncs limits the files that are synced at once.
const maxSyncs = 1024

// batch is the work that a worker has taken.
type batch struct {
	items []item
	tasks [][]task // of the queues in items
	syncs bool     // all items are queues that begin with a sync
	own   bool     // of Appends, not of a worker
}

func (b *batch) add(it item) {
	var tasks []task
	if it.q != nil {
		tasks = it.q.take()
	}
	b.items, b.tasks = append(b.items, it), append(b.tasks, tasks)
}

// work is the main loop of a worker.
func (v *volume) work() {
	d := v.disk
	defer d.workers.Done()
	var b batch
	for v.take(&b) {
		var done list
		if b.syncs {
			v.syncMany(&b, &done)
		} else {
			for i, it := range b.items {
				if it.q == nil {
					it.file.readAt(it.read)
					done.push(it.read)
				} else {
					v.execute(it.q, b.tasks[i], &done)
				}
			}
		}
		if done.first != nil {
			d.complete(done.first)
		}
		d.finish(&b)
	}
}

// take waits for work and takes a batch of it. It returns false when the worker must end.
func (v *volume) take(b *batch) bool {
	d := v.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	for v.next() == nil && !d.draining {
		v.idle++
		v.cond.Wait()
		v.idle--
	}
	if d.killed || v.next() == nil {
		return false
	}
	if r := v.next(); r == &v.syncs && r.n >= manySyncs {
		b.syncs, v.syncing = true, true
		for r.n > 0 && len(b.items) < maxSyncs {
			b.add(r.pop())
		}
	}
	for r := v.next(); !b.syncs && r != nil && len(b.items) < batchItems; r = v.next() {
		slow := r.peek().slow()
		if slow && len(b.items) > 0 {
			break
		}
		b.add(r.pop())
		if slow {
			break
		}
	}
	for _, it := range b.items {
		if f := it.uses(); f != nil {
			d.use(f)
		}
	}
	v.wake()
	return true
}

// batchNames limits how many operations on names are taken at once, because operations with First
// wait for them. Syncs of directories do not count, since one call can do all of them.
const batchNames = 128

// leadingNames returns the number of tasks to take at once.
func leadingNames(tasks []task) int {
	names := 0
	for i, t := range tasks[:min(len(tasks), maxSyncs)] {
		if t.op.Kind != engine.OpSyncDir {
			if names++; names > batchNames {
				return i
			}
		}
	}
	return min(len(tasks), maxSyncs)
}

// take removes tasks from the queue for a worker: all of a file, or a limited number of operations
// on names.
func (q *queue) take() []task {
	tasks, rest := q.tasks, q.spare[:0]
	q.spare = nil
	n := len(tasks)
	if q.file == nil {
		n = leadingNames(tasks)
	}
	if n == len(tasks) {
		q.tasks, q.slow, q.first = rest, 0, 0
		return tasks
	}
	tasks = append(rest, tasks[:n]...)
	q.tasks = slices.Delete(q.tasks, 0, n)
	q.slow -= n // all operations on names count as slow
	q.first = max(0, q.first-n)
	return tasks
}

// finish makes the queues of a batch available again, after the completions have been reported.
// Otherwise another worker could report later completions first.
func (d *Disk) finish(b *batch) {
	var last []*os.File
	d.mu.Lock()
	for i, it := range b.items {
		if f := it.uses(); f != nil {
			d.unuse(f)
		}
		if it.q == nil {
			if f := it.file.unref(); f != nil {
				last = append(last, f)
			}
			continue
		}
		clear(b.tasks[i])
		it.q.spare = b.tasks[i][:0]
		if len(it.q.tasks) > 0 {
			it.q.vol.ready(item{q: it.q})
			if b.own {
				it.q.vol.wake()
			}
		} else {
			it.q.busy = false
		}
	}
	if b.syncs {
		b.items[0].q.vol.syncing = false
	}
	d.mu.Unlock()
	clear(b.items)
	clear(b.tasks)
	b.items, b.tasks, b.syncs = b.items[:0], b.tasks[:0], false
	for _, f := range last {
		d.closeFile(f)
	}
}
