package host

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync/atomic"

	"trial/engine"
	"trial/net/tcpnet"
)

// ErrKilled is the result of Wait for a node that was killed.
var ErrKilled = errors.New("node was killed")

// ErrEnded is returned by calls on a node that is no longer running.
var ErrEnded = errors.New("node has ended")

// Crash is the error of a node whose program panicked.
type Crash struct {
	Reason any    // value of the panic
	Stack  []byte // stack of the panic
}

func (c *Crash) Error() string { return fmt.Sprintf("program panicked: %v\n%s", c.Reason, c.Stack) }

// Unwrap returns the reason if it is an error.
func (c *Crash) Unwrap() error {
	err, _ := c.Reason.(error)
	return err
}

// Node is one incarnation of a node, from its start until it exits. Any goroutine may call its methods, except the
// program's own.
type Node struct {
	m      *engineHost
	booted chan struct{}
	done   chan struct{}
	killed atomic.Bool
	err    error // result; written before done is closed
	exited bool  // ended by Host.Exit; written before done is closed
	pause  pause
}

// Start binds the ports of the node, opens its directories and starts its program. When it returns,
// Boot has run. The error names the port or directory that is not available.
func Start(spec Spec) (*Node, error) {
	n := &Node{booted: make(chan struct{}), done: make(chan struct{})}
	m, err := newEngineHost(n, spec)
	if err != nil {
		return nil, fmt.Errorf("node %d: %w", spec.ID, err)
	}
	n.m = m
	go m.main()
	select {
	case <-n.booted:
	case <-n.done:
	}
	return n, nil
}

// Addr returns the address of a listener, with the actual port.
func (n *Node) Addr(l engine.ListenerID) string { return n.m.listeners[l].addr }

// Stop requests a graceful shutdown and waits for it. If ctx ends first, Stop kills the node and returns the error of
// ctx.
func (n *Node) Stop(ctx context.Context) error {
	n.m.in.post(event{kind: evStop})
	n.Resume()
	select {
	case <-n.done:
		return n.err
	case <-ctx.Done():
		n.Kill()
		return fmt.Errorf("node %d did not stop: %w", n.m.spec.ID, ctx.Err())
	}
}

// askStop requests a graceful shutdown, without waiting for it.
func (n *Node) askStop() {
	n.m.in.post(event{kind: evStop})
	n.Resume()
}

// Kill terminates the node as SIGKILL would. The program gets no more events, connections are reset, nothing is synced,
// and writes that the operating system has not accepted are lost. Kill waits for the current event of the program. When
// it returns, nothing of the node runs any more.
func (n *Node) Kill() {
	n.killed.Store(true)
	n.Resume()
	n.m.in.wakeUp()
	<-n.done
}

// Wait waits for the end of the node and returns the reason: nil or the error given to Host.Exit, a
// *Crash, ErrKilled, or an error of the host.
func (n *Node) Wait() error {
	<-n.done
	return n.err
}

// Done is closed when the node has ended.
func (n *Node) Done() <-chan struct{} { return n.done }

// Exited reports whether the program exited by calling Host.Exit, and returns the error that it passed.
func (n *Node) Exited() (bool, error) {
	select {
	case <-n.done:
		return n.exited, n.err
	default:
		return false, nil
	}
}

// Do runs f as an event of the program and waits for it. It returns ErrEnded if the node ends
// before, and errPaused if it is paused.
func (n *Node) Do(f func()) error {
	ran := make(chan struct{})
	if err := n.postFunc(func() { f(); close(ran) }); err != nil {
		return err
	}
	select {
	case <-ran:
		return nil
	case <-n.done:
		select {
		case <-ran:
			return nil
		default:
			return ErrEnded
		}
	}
}

// stats holds a node's counters.
type stats struct {
	Events    int64 // delivered to the program
	Batches   int64 // batches of events from other goroutines
	Sleeps    int64 // how often the event loop had nothing to do
	FramesIn  int64
	FramesOut int64
	Usage     tcpnet.Usage
}

// stats returns the counters, which may be some microseconds old.
func (n *Node) stats() stats {
	c := &n.m.published
	return stats{
		c.events.Load(), c.batches.Load(), c.sleeps.Load(), c.framesIn.Load(), c.framesOut.Load(),
		n.m.edge.Budget.Usage(),
	}
}

// Probes returns how often the program reached each probe (a coverage counter for a rare case).
func (n *Node) Probes() map[string]int64 {
	n.m.probeMu.Lock()
	defer n.m.probeMu.Unlock()
	return maps.Clone(n.m.probes)
}
