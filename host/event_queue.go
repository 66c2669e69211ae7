package host

import (
	"net"
	"sync"

	"trial/engine"
)

type eventKind uint8

const (
	evFrame    eventKind = iota + 1 // conn, buf
	evEnded                         // conn, err
	evDialed                        // conn, x: net.Conn or nil, err
	evAccepted                      // x: net.Conn, n: listener
	evReady                         // conn: a waiting frame may be delivered
	evDisk                          // op: list of completed operations
	evJob                           // x: *engine.Job
	evStop
	evFunc  // x: func()
	evCrash // err: panic of another goroutine of the node
)

// event is a message from another goroutine to the event loop.
type event struct {
	kind eventKind
	n    int
	conn *conn
	buf  *engine.Buf
	op   *engine.DiskOp
	x    any
	err  error
}

// eventQueue is the event queue of the event loop. The loop takes all events at once. A goroutine that
// adds an event wakes the loop only if it is waiting.
type eventQueue struct {
	mu       sync.Mutex
	events   []event
	sleeping bool
	closed   bool
	wake     chan struct{}
}

// post adds an event. It returns false if the event loop has ended.
func (in *eventQueue) post(e event) bool {
	in.mu.Lock()
	if in.closed {
		in.mu.Unlock()
		return false
	}
	in.events = append(in.events, e)
	in.unlock()
	return true
}

// postFrames adds the frames of a connection.
func (in *eventQueue) postFrames(c *conn, frames []*engine.Buf) {
	in.mu.Lock()
	if in.closed {
		in.mu.Unlock()
		return
	}
	for _, b := range frames {
		in.events = append(in.events, event{kind: evFrame, conn: c, buf: b})
	}
	in.unlock()
}

func (in *eventQueue) unlock() {
	wake := in.sleeping
	in.sleeping = false
	in.mu.Unlock()
	if wake {
		in.wakeUp()
	}
}

// wakeUp wakes the event loop in any case.
func (in *eventQueue) wakeUp() {
	select {
	case in.wake <- struct{}{}:
	default:
	}
}

// take returns all events and leaves an empty queue.
func (in *eventQueue) take(empty []event) []event {
	in.mu.Lock()
	defer in.mu.Unlock()
	full := in.events
	in.events = empty[:0]
	return full
}

// sleep announces that the event loop is about to wait. It returns false if there are events.
func (in *eventQueue) sleep() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.sleeping = len(in.events) == 0
	return in.sleeping
}

// close rejects new events and drops the queued ones.
func (in *eventQueue) close() {
	in.mu.Lock()
	events := in.events
	in.events, in.closed = nil, true
	in.mu.Unlock()
	closeSockets(events)
}

// closeSockets closes the new connections in events that will not be delivered.
func closeSockets(events []event) {
	for _, e := range events {
		if nc, ok := e.x.(net.Conn); ok {
			nc.Close()
		}
	}
}
