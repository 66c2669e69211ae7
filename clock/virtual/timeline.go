// Package virtual (internal) is the simulated timeline: one queue of tasks, ordered by time and,
// for equal times, by the order in which they were added. Time advances only when the next task is
// taken.
//
// # Invariants
//
//   - time never decreases; a task that is added for a time in the past is due now
//   - two tasks with the same time run in the order of Add and Move
//   - after the queue has grown, a task needs no allocation and no interface call
//
// The queue is a 4-ary heap of 16-byte entries: the four children of a node fit into one cache
// line. Taking the first task leaves a gap at the root, which the next Add fills. Most tasks add
// another one, so they cost one sift operation instead of two. A task that is moved to a later time,
// or suspended, keeps its place in the heap until that place is the first. Most tasks are due within
// milliseconds, while most entries of the heap are timeouts. So a short sorted list has the tasks that are due soon.
//
// Not here: the effect of a task, timers of programs (package sim), any real clock.
package virtual

import (
	"math/bits"

	"trial/clock"
	"trial/internal/must"
)

// Task is an action at a certain time.
type Task interface {
	// Fire is called after the task was taken from the timeline. Its ID may be reused by then.
	Fire()
}

// ID names a task while it is on the timeline. 0 is no task.
type ID int32

const (
	slotBits = 24
	slotMask = 1<<slotBits - 1
)

// entry orders tasks by at, then key. key has the sequence number in its high bits and the slot in
// its low bits, so that one comparison is enough.
type entry struct {
	at  clock.Instant
	key uint64
}

func (e entry) before(o entry) bool { return e.at < o.at || e.at == o.at && e.key < o.key }

// firstOfFour returns the index of the first entry. It has no branches, because the processor cannot
// predict them.
func firstOfFour(c *[4]entry) int {
	a, b := c[1].below(&c[0]), 2+c[3].below(&c[2])
	return a + (b-a)*c[b&3].below(&c[a&3])
}

// below is before as a number: 1 or 0. Times on the timeline are not negative.
func (e *entry) below(o *entry) int {
	_, borrow := bits.Sub64(e.key, o.key, 0)
	_, borrow = bits.Sub64(uint64(e.at), uint64(o.at), borrow)
	return int(borrow)
}

// Timeline is the queue of tasks. The zero Timeline is empty and starts at time 0.
type Timeline struct {
	now  clock.Instant
	seq  uint64
	heap []entry
	hole bool    // heap[0] was taken and is not replaced yet
	near []entry // tasks that are due soon and not in heap; the first one is at the end

	tasks     []Task  // by slot
	pos       []int32 // by slot: index in heap, or inNear
	due       []entry // by slot: the real entry, not before the one in heap; zero if suspended
	free      []int32 // slots
	suspended int
}

// Now returns the time of the task that was taken last.
func (t *Timeline) Now() clock.Instant { return t.now }

// Len returns the number of tasks.
func (t *Timeline) Len() int {
	n := len(t.heap) + len(t.near) - t.suspended
	if t.hole {
		n--
	}
	return n
}

// Add adds a task.
func (t *Timeline) Add(at clock.Instant, task Task) ID {
	var slot int32
	if n := len(t.free); n > 0 {
		slot = t.free[n-1]
		t.free = t.free[:n-1]
		t.tasks[slot] = task
	} else {
		must.Hold(len(t.tasks) < slotMask, "timeline: %d tasks at once", len(t.tasks))
		slot = int32(len(t.tasks))
		t.tasks = append(t.tasks, task)
		t.pos = append(t.pos, 0)
		t.due = append(t.due, entry{})
	}
	t.place(t.entry(at, slot))
	return ID(slot + 1)
}

// push adds an entry to the heap.
func (t *Timeline) push(e entry) {
	if t.hole {
		t.hole = false
		t.down(0, e)
	} else {
		t.heap = append(t.heap, e)
		t.up(len(t.heap)-1, e)
	}
}

// entry makes the entry of a slot.
func (t *Timeline) entry(at clock.Instant, slot int32) entry {
	t.seq++
	e := entry{max(at, t.now), t.seq<<slotBits | uint64(slot)}
	t.due[slot] = e
	return e
}

// Move changes the time of a task. The effect is the same as removing and adding it.
func (t *Timeline) Move(id ID, at clock.Instant) {
	slot := int32(id) - 1
	e, i := t.entry(at, slot), int(t.pos[slot])
	if i == inNear {
		t.removeNear(slot)
		t.place(e)
	} else if e.before(t.heap[i]) {
		t.up(i, e)
	}
}

// Remove removes a task without running it.
func (t *Timeline) Remove(id ID) {
	slot := int32(id) - 1
	i, last := int(t.pos[slot]), len(t.heap)-1
	if i == inNear {
		t.removeNear(slot)
		t.release(slot)
		return
	}
	e := t.heap[last]
	t.heap = t.heap[:last]
	if i < last {
		t.fix(i, e)
	}
	t.release(slot)
}

// Mute replaces each task for which obsolete returns true by one that does nothing, so that the timeline no longer
// refers to it. Its place on the timeline stays.
func (t *Timeline) Mute(obsolete func(Task) bool) {
	for slot, task := range t.tasks {
		if task != nil && obsolete(task) {
			t.tasks[slot] = muted{}
		}
	}
}

// Each calls f for all tasks, also for suspended ones. f may move them.
func (t *Timeline) Each(f func(Task)) {
	for _, task := range t.tasks {
		if task != nil {
			f(task)
		}
	}
}

type muted struct{}

// Fire does nothing.
func (muted) Fire() {}

// At returns the time of a task.
func (t *Timeline) At(id ID) clock.Instant { return t.due[id-1].at }

// NextAt returns the time of the first task, or false if there is none.
func (t *Timeline) NextAt() (clock.Instant, bool) {
	if t.nearIsFirst() {
		return t.near[len(t.near)-1].at, true
	}
	if len(t.heap) == 0 {
		return 0, false
	}
	return t.heap[0].at, true
}

// Next removes the first task and advances time to it. It returns nil if there is none.
func (t *Timeline) Next() Task {
	var e entry
	switch {
	case t.nearIsFirst():
		e, t.near = t.near[len(t.near)-1], t.near[:len(t.near)-1]
	case len(t.heap) == 0:
		return nil
	default:
		e, t.hole = t.heap[0], true
	}
	t.now = e.at
	slot := int32(e.key & slotMask)
	task := t.tasks[slot]
	t.release(slot)
	return task
}

// Advance advances time to at, which must not be later than the first task.
func (t *Timeline) Advance(at clock.Instant) {
	next, any := t.NextAt()
	if any && at > next {
		must.Fail("timeline: advance to %v past a task at %v", at, next)
	}
	t.now = max(t.now, at)
}

func (t *Timeline) release(slot int32) {
	t.tasks[slot] = nil
	t.free = append(t.free, slot)
}

// fill fills the gap at the root, if there is one.
func (t *Timeline) fill() {
	if !t.hole {
		return
	}
	t.hole = false
	last := len(t.heap) - 1
	e := t.heap[last]
	t.heap = t.heap[:last]
	if last > 0 {
		t.down(0, e)
	}
}

// fix puts e at index i, or at its right position in the heap.
func (t *Timeline) fix(i int, e entry) {
	if i > 0 && e.before(t.heap[(i-1)/4]) {
		t.up(i, e)
		return
	}
	t.down(i, e)
}

func (t *Timeline) up(i int, e entry) {
	h, pos := t.heap, t.pos
	for i > 0 {
		parent := (i - 1) / 4
		if !e.before(h[parent]) {
			break
		}
		h[i] = h[parent]
		pos[h[i].key&slotMask] = int32(i)
		i = parent
	}
	h[i] = e
	pos[e.key&slotMask] = int32(i)
}

func (t *Timeline) down(i int, e entry) {
	h, pos := t.heap, t.pos
	for {
		child := 4*i + 1
		if child >= len(h) {
			break
		}
		least := child
		if child+4 <= len(h) {
			least += firstOfFour((*[4]entry)(h[child:]))
		} else {
			for c := child + 1; c < len(h); c++ {
				if h[c].before(h[least]) {
					least = c
				}
			}
		}
		if !h[least].before(e) {
			break
		}
		h[i] = h[least]
		pos[h[i].key&slotMask] = int32(i)
		i = least
	}
	h[i] = e
	pos[e.key&slotMask] = int32(i)
}
