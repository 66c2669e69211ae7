package simtest

import (
	"errors"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/internal/data/xslices"
	"trial/sim/simtest/internal/testrun"
)

// Caller is a client in a history of package trial/sim/linear. It gives operations their virtual times, and their client's name in a
// failure.
type Caller struct {
	c    *Cluster
	name string
	id   engine.NodeID
}

// Caller returns the client with a name, for a history that [Cluster.Linearizable] checks. The test function, its goroutines and
// its services can all use it.
func (c *Cluster) Caller(name string) Caller {
	c.mu.Lock()
	defer c.mu.Unlock()
	return *xslices.FindOrAdd(&c.callers, Caller{c, name, engine.NodeID(len(c.callers))}, func(x *Caller) bool { return x.name == name })
}

// CallerName returns its name.
func (x Caller) CallerName() string { return x.name }

// Node implements linear.Client.
func (x Caller) Node() engine.NodeID { return x.id }

// Now implements linear.Client.
func (x Caller) Now() clock.Instant { return x.c.now() }

// History is any history of package trial/sim/linear.
type History interface {
	Check() error
	Completed(client engine.NodeID, since clock.Instant) bool
}

// conflict is the error of a History that is not linearizable.
type conflict interface {
	error
	At() clock.Instant
}

// Linearizable fails the test if a history is not linearizable, and lists the operations that conflict:
//
//	history, alice := linear.NewRegister(), c.Caller("alice")
//	op := history.Read(alice)
//	if value, err := read(); err == nil { // otherwise the outcome is unknown
//		op.Return(value)
//	}
//	c.Linearizable(history)
//
// The test also fails if no operation completed in any run. If the search reaches its limit, a pass is INCOMPLETE.
func (c *Cluster) Linearizable(history History) {
	err, name := history.Check(), c.claimName("Linearizable")
	if _, ok := errors.AsType[conflict](err); ok {
		c.Error(err)
		return
	}
	c.mu.Lock()
	callers := slices.Clone(c.callers)
	c.mu.Unlock()
	hasCompleted := err == nil || slices.ContainsFunc(callers, func(x Caller) bool { return history.Completed(x.id, 0) })
	c.book(testrun.ClaimOf(testrun.OfPromise, name, hasCompleted, name+" checked nothing, because no operation completed; call Return for each response"))
	if err != nil && hasCompleted {
		c.noteGap("linearizability", name+" reached its search limit; use fewer clients per key or longer pauses, Discard rejected requests, or call SetLimit")
	}
}
