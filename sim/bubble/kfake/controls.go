package kfake

import (
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// controls are the control functions of a cluster. One of them runs at a time, except those that sleep.
type controls struct {
	closed chan struct{}
	turn   chan struct{} // capacity 1: full while a control function runs

	mu      sync.Mutex
	all     []*control
	running *call
}

type control struct {
	key                 int16
	fn                  func(kmsg.Request) (kmsg.Response, error, bool)
	keep, drop, removed bool
}

// call is a call of a control function for one request.
type call struct {
	control *control
	node    int32
	slept   func() // called when the function sleeps
}

func (c *controls) init(closed chan struct{}) { c.closed, c.turn = closed, make(chan struct{}, 1) }

// Control is ControlKey for all requests.
func (c *Cluster) Control(fn func(kmsg.Request) (kmsg.Response, error, bool)) { c.ControlKey(-1, fn) }

// ControlKey adds a function that is called with each request of a kind (kmsg.Produce, for example), or with all
// requests if key is -1. It is called when the request has left the client, before the simulated network.
//
// If fn returns true, the broker does not receive the request. The client gets the response. An error closes the
// connection, and if both are nil the client gets no response. The function is then removed, unless it has called
// KeepControl. If fn returns false, the next function for this key is called, then those for all requests, and finally
// the broker gets the request, with the changes that fn has made.
func (c *Cluster) ControlKey(key int16, fn func(kmsg.Request) (kmsg.Response, error, bool)) {
	c.controls.mu.Lock()
	defer c.controls.mu.Unlock()
	c.controls.all = append(c.controls.all, &control{key: key, fn: fn})
}

// KeepControl keeps the running control function installed even if it handles the request.
func (c *Cluster) KeepControl() { c.controls.update(func(x *control) { x.keep = true }) }

// DropControl removes the running control function when it returns. It has priority over KeepControl.
func (c *Cluster) DropControl() { c.controls.update(func(x *control) { x.drop = true }) }

func (c *controls) update(f func(*control)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running != nil {
		f(c.running.control)
	}
}

// CurrentNode returns the id of the broker whose request the running control function is handling, or -1 outside a
// control function.
func (c *Cluster) CurrentNode() int32 {
	c.controls.mu.Lock()
	defer c.controls.mu.Unlock()
	if c.controls.running == nil {
		return -1
	}
	return c.controls.running.node
}

// SleepControl lets the running control function wait until wakeup returns or the cluster is closed. Other
// connections continue in the meantime. Later requests on the same connection wait, except with SleepOutOfOrder.
func (c *Cluster) SleepControl(wakeup func()) {
	c.controls.mu.Lock()
	call := c.controls.running
	c.controls.mu.Unlock()
	if call == nil {
		return
	}
	c.controls.leave()
	call.slept()
	awake := make(chan struct{})
	go func() {
		defer close(awake)
		wakeup()
	}()
	select {
	case <-awake:
	case <-c.closed:
	}
	c.controls.enter(call)
}

// enter waits until no other control function runs. After the end of the cluster, functions run at the same time.
func (c *controls) enter(call *call) {
	select {
	case c.turn <- struct{}{}:
	case <-c.closed:
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.running = call
}

func (c *controls) leave() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.running = nil
	select {
	case <-c.turn:
	default: // the cluster was closed
	}
}

// handle calls the control functions for a request until one handles it. called reports whether any was called.
func (c *controls) handle(node int32, req kmsg.Request, slept func()) (resp kmsg.Response, handled, called bool, err error) {
	for _, key := range []int16{req.Key(), -1} {
		c.mu.Lock()
		all := slices.Clone(c.all)
		c.mu.Unlock()
		for _, x := range all {
			if x.key != key {
				continue
			}
			called = true
			if resp, err, handled = c.call(&call{x, node, slept}, req); handled {
				return resp, true, true, err
			}
		}
	}
	return nil, false, called, nil
}

func (c *controls) call(call *call, req kmsg.Request) (resp kmsg.Response, err error, handled bool) {
	c.enter(call)
	defer c.leave() // also if fn ends its goroutine, as t.FailNow does
	x := call.control
	c.mu.Lock()
	removed := x.removed
	c.mu.Unlock()
	if removed { // by a request on another connection
		return nil, nil, false
	}
	resp, err, handled = x.fn(req)
	c.mu.Lock()
	defer c.mu.Unlock()
	if handled && !x.keep || x.drop {
		x.removed = true
		c.all = slices.DeleteFunc(c.all, func(o *control) bool { return o == x })
	}
	return resp, err, handled
}
