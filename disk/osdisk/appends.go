package osdisk

import "trial/engine"

// Appends lets the caller execute small appends itself. An append to the page cache takes a few
// microseconds, which is less than waking a worker and being woken by it. Only one goroutine may use an
// Appends at a time.
type Appends struct {
	disk    *Disk
	offered []*queue // idle queues that got an append in this submission
	batch   batch
}

// Limits of the appends that the caller executes. Workers execute the others in parallel.
const (
	ownFileBytes = 512 << 10
	ownBytes     = 2 << 20
	ownFileCost  = 4 << 10 // counted for each file, because of its system call
)

// NewAppends returns an Appends without work.
func (d *Disk) NewAppends() *Appends { return &Appends{disk: d, batch: batch{own: true}} }

// Submit is like Disk.Submit. If it returns true, it has kept some appends, and the caller must call Run.
func (a *Appends) Submit(first *engine.DiskOp) bool {
	a.disk.submit(first, a)
	return len(a.batch.items) > 0
}

// choose keeps the offered queues that have only small appends, and passes the others to the workers. Called
// with mu held.
func (a *Appends) choose() {
	left := ownBytes
	for _, q := range a.offered {
		bytes := ownFileCost
		for _, t := range q.tasks {
			if bytes += min(len(t.op.Data), ownFileBytes); t.op.Kind != engine.OpAppend || bytes > ownFileBytes {
				bytes = ownBytes + 1
				break
			}
		}
		if bytes > left || q.file.os == nil { // opening a file again may sync another one
			q.vol.ready(item{q: q})
			continue
		}
		left -= bytes
		a.disk.use(q.file)
		a.batch.add(item{q: q})
	}
	clear(a.offered)
	a.offered = a.offered[:0]
	if len(a.batch.items) > 0 {
		a.disk.workers.Add(1)
	}
}

// Run executes the kept appends and reports their completions. Like any write, it blocks if the device
// is slow or has failed.
func (a *Appends) Run() {
	defer a.disk.workers.Done()
	var done list
	for i, it := range a.batch.items {
		it.q.vol.execute(it.q, a.batch.tasks[i], &done)
	}
	a.disk.complete(done.first)
	a.disk.finish(&a.batch)
}
