package virtual

import (
	"slices"

	"trial/clock"
)

const (
	nearSpan = 20 * clock.Millisecond // tasks that are due later go to the heap
	nearMax  = 24                     // in a longer list the heap is faster
	inNear   = -1                     // in Timeline.pos
)

// place adds an entry to the list of near tasks or to the heap.
func (t *Timeline) place(e entry) {
	i := len(t.near)
	if i >= nearMax || clock.Duration(e.at-t.now) > nearSpan {
		t.push(e)
		return
	}
	near := append(t.near, e)
	for ; i > 0 && near[i-1].at <= e.at; i-- { // e has the highest sequence number
		near[i] = near[i-1]
	}
	near[i], t.near = e, near
	t.pos[e.key&slotMask] = inNear
}

func (t *Timeline) removeNear(slot int32) {
	i := len(t.near) - 1
	for int32(t.near[i].key&slotMask) != slot {
		i--
	}
	t.near = slices.Delete(t.near, i, i+1)
}

// nearIsFirst reports whether the first task is in the list of near tasks. If not, the heap is empty or begins
// with the first task.
func (t *Timeline) nearIsFirst() bool {
	n := len(t.near)
	if n > 0 && !t.hole && (len(t.heap) == 0 || t.near[n-1].before(t.heap[0])) {
		return true // no task in the heap is due before its first entry
	}
	t.settle()
	return n > 0 && (len(t.heap) == 0 || t.near[n-1].before(t.heap[0]))
}
