package virtual

import "trial/clock"

// Suspend removes a task that is likely to be added again soon, such as the timeout of a connection that
// sends one request after the other. Together with Resume this is cheaper than Remove and Add. The timeline
// refers to the task until the time for which it was added.
func (t *Timeline) Suspend(id ID) {
	if t.pos[id-1] == inNear {
		t.Remove(id)
		return
	}
	t.due[id-1] = entry{}
	t.suspended++
}

// Resume adds a suspended task again. id is the one with which it was suspended.
func (t *Timeline) Resume(id ID, at clock.Instant, task Task) ID {
	slot := id - 1
	if t.tasks[slot] != task { // its old time has passed
		return t.Add(at, task)
	}
	t.suspended--
	t.Move(id, at)
	return id
}

// settle makes the first entry of the heap the first task.
func (t *Timeline) settle() {
	t.fill()
	for len(t.heap) > 0 {
		first := t.heap[0]
		slot := int32(first.key & slotMask)
		switch due := t.due[slot]; due {
		case first:
			return
		case entry{}:
			t.suspended--
			t.release(slot)
			t.hole = true
			t.fill()
		default:
			t.down(0, due)
		}
	}
}
