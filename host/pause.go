package host

import (
	"errors"
	"slices"
	"sync"

	"trial/engine"
)

// errPaused is returned by calls on a node that is paused.
var errPaused = errors.New("node is paused")

// pause is the state of a paused event loop.
type pause struct {
	mu     sync.Mutex
	end    chan struct{} // closed by Resume; nil: the node is not paused
	visits chan func()   // calls of Visit during the pause
}

// Pause stops the event loop of the node until Resume, as SIGSTOP stops a process: connections stay
// open, and nothing is processed. Stop and Kill end the pause.
func (n *Node) Pause() {
	n.pause.mu.Lock()
	defer n.pause.mu.Unlock()
	if n.pause.end != nil {
		return
	}
	end, visits := make(chan struct{}), make(chan func())
	n.pause.end, n.pause.visits = end, visits
	n.m.in.post(event{kind: evFunc, x: func() {
		for {
			select {
			case <-end:
				return
			case f := <-visits:
				f()
			}
		}
	}})
}

// Visit is like Do, but it also runs f while the node is paused. Disk operations, frames and timers
// that f starts wait for the end of the pause.
func (n *Node) Visit(f func()) error {
	for {
		if err := n.Do(f); !errors.Is(err, errPaused) {
			return err
		}
		n.pause.mu.Lock()
		end, visits := n.pause.end, n.pause.visits
		n.pause.mu.Unlock()
		if end == nil {
			continue
		}
		ran := make(chan struct{})
		select {
		case visits <- func() { defer close(ran); f() }:
			<-ran
			return nil
		case <-end:
		case <-n.done:
			return ErrEnded
		}
	}
}

// Resume ends a pause. It does nothing if the node is not paused.
func (n *Node) Resume() {
	n.pause.mu.Lock()
	defer n.pause.mu.Unlock()
	if n.pause.end != nil {
		close(n.pause.end)
		n.pause.end = nil
	}
}

// postFunc adds an event that calls f, unless the node is paused or has ended.
func (n *Node) postFunc(f func()) error {
	n.pause.mu.Lock()
	defer n.pause.mu.Unlock()
	if n.pause.end != nil {
		return errPaused
	}
	if !n.m.in.post(event{kind: evFunc, x: f}) {
		return ErrEnded
	}
	return nil
}

// Cut simulates a network partition. It closes the node's outgoing connections to the given addresses, and new ones
// fail until the next call. Call it without addresses to heal the partition.
func (n *Node) Cut(addrs ...string) { n.setCut(cut{addrs: addrs}) }

// CutExcept is like Cut for all addresses except the given ones.
func (n *Node) CutExcept(addrs ...string) { n.setCut(cut{addrs: addrs, except: true}) }

// cut is a set of addresses that a node cannot reach.
type cut struct {
	addrs  []string
	except bool // the set has all other addresses
}

func (c cut) has(addr string) bool { return slices.Contains(c.addrs, addr) != c.except }

func (n *Node) setCut(to cut) {
	m := n.m
	m.in.post(event{kind: evFunc, x: func() {
		m.cut = to
		for _, c := range m.conns {
			if !c.accepted && to.has(c.addr) && !c.finished {
				m.deliverClosed(c, engine.ErrReset)
			}
		}
	}})
}
