package linear

import (
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"sync"

	"github.com/anishathalye/porcupine"

	"trial/clock"
	"trial/engine"
	"trial/internal/data/linsearch"
	"trial/sim/trialrun"
)

// Client is who calls an operation: an engine.Host, or a Caller of package simtest.
type Client interface {
	Node() engine.NodeID
	Now() clock.Instant
}

// nameOf returns the name of a client in a failure.
func nameOf(client Client) string {
	if c, ok := client.(interface{ CallerName() string }); ok {
		return c.CallerName()
	}
	return trialrun.Name(client.Node())
}

// Op is an operation that a client has called. If it has retried the request, all attempts are one Op.
type Op[O any] struct {
	onReturn  func(O)
	onDiscard func()
}

// Return records that the operation has completed with a result.
func (o *Op[O]) Return(result O) { o.onReturn(result) }

// Discard removes an operation that certainly had no effect, such as one that the server rejected. After a timeout or a lost
// connection, call neither Return nor Discard.
func (o *Op[O]) Discard() { o.onDiscard() }

// never is the return event of an operation with an unknown outcome.
const never = math.MaxInt64

// operation has event numbers beside its times, so that two events at one instant have an order too.
type operation[I, O comparable] struct {
	client               engine.NodeID
	name                 string // of the client
	in                   I
	out                  O
	call, ret            int64
	calledAt, returnedAt clock.Instant
	discarded            bool
	label                linsearch.Label // nil unless its client is one
}

func (o *operation[I, O]) isKnown() bool { return o.ret != never }

// history is what all kinds of histories share.
type history[I, O comparable] struct {
	key      func(I) string // may be nil
	isRead   func(I) bool   // a guess suffices: explanations prefer other operations
	describe func(o *operation[I, O]) string
	// prepare may change the list, and must return the same verdict for it with less work.
	prepare func(ops []operation[I, O]) problem

	mu     sync.Mutex // real hosts run each client in its own goroutine
	ops    []operation[I, O]
	events int64
	limit  int64
}

// begin records a call. convert turns the caller's result into the model's output, and into further operations that this result
// implies.
func begin[R any, I, O comparable](h *history[I, O], client Client, in I, convert func(R) (O, []operation[I, O])) *Op[R] {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.events++
	i := len(h.ops)
	label, _ := client.(linsearch.Label)
	h.ops = append(h.ops, operation[I, O]{client: client.Node(), name: nameOf(client), in: in, call: h.events, ret: never, calledAt: client.Now(), label: label})
	end := func(change func(o *operation[I, O])) {
		h.mu.Lock()
		defer h.mu.Unlock()
		if o := &h.ops[i]; o.isKnown() || o.discarded {
			panic("linear: Return or Discard was already called for " + h.describe(o))
		}
		change(&h.ops[i])
	}
	onReturn := func(result R) {
		end(func(o *operation[I, O]) {
			out, implied := convert(result)
			h.events++
			o.out, o.ret, o.returnedAt = out, h.events, client.Now()
			whole := *o
			for _, part := range implied {
				whole.in, whole.out = part.in, part.out
				h.ops = append(h.ops, whole)
			}
		})
	}
	return &Op[R]{onReturn, func() { end(func(o *operation[I, O]) { o.discarded = true }) }}
}

// Completed reports whether a client has completed an operation that it called at or after a time.
func (h *history[I, O]) Completed(client engine.NodeID, since clock.Instant) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.ContainsFunc(h.ops, func(o operation[I, O]) bool { return o.client == client && o.isKnown() && o.calledAt >= since })
}

// Stalled describes an operation that clients have called at or after lately, although none of its kind has completed since a time.
// Reads are one kind, and all other operations another. It returns "" if there is none.
func (h *history[I, O]) Stalled(since, lately clock.Instant) string {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, reads := range []bool{false, true} {
		var last *operation[I, O]
		completed := false
		for i := 0; i < len(h.ops) && !completed; i++ {
			if o := &h.ops[i]; o.calledAt >= since && h.isRead(o.in) == reads {
				last, completed = o, o.isKnown()
			}
		}
		if last != nil && !completed && last.calledAt >= lately {
			return h.describe(last)
		}
	}
	return ""
}

// SetLimit sets the number of steps after which Check gives up on a key. The default is ten million, or 50 per operation if
// that is more.
func (h *history[I, O]) SetLimit(steps int64) { h.limit = steps }

// Check returns nil if the history is linearizable, and otherwise an error that lists the conflicting operations. If no operation
// has completed, or the search has reached its limit, the error wraps [trialrun.ErrUndecided].
func (h *history[I, O]) Check() error {
	var undecided error
	hasCompleted := false
	for _, ops := range h.byKey() {
		limit := h.limit
		if limit <= 0 {
			limit = linsearch.DefaultLimit(len(ops))
		}
		budget := &linsearch.Budget{Limit: limit}
		result, reached := decide(h.prepare(slices.Clone(ops)), budget)
		for i := 0; i < len(nearOps) && result != porcupine.Ok; i++ {
			if near := h.conflictNear(ops, reached, limit, nearOps[i]); near != nil {
				return near
			}
		}
		switch {
		case result == porcupine.Illegal:
			return &conflict[I, O]{h: h, ops: ops, reached: reached, cost: budget.Used}
		case result == porcupine.Unknown && undecided == nil:
			undecided = h.gaveUp(ops, limit, reached)
		}
		hasCompleted = hasCompleted || slices.ContainsFunc(ops, func(o operation[I, O]) bool { return o.isKnown() })
	}
	if !hasCompleted {
		return fmt.Errorf("%w: no operation completed", trialrun.ErrUndecided)
	}
	return undecided
}

func (h *history[I, O]) gaveUp(ops []operation[I, O], limit, reached int64) error {
	unknown, at := 0, ops[0].calledAt
	for i := range ops {
		if !ops[i].isKnown() {
			unknown++
		}
		if ops[i].call == reached {
			at = ops[i].calledAt
		}
	}
	return fmt.Errorf("%w: the linearizability search%s reached its limit of %d steps, and got no further than %s (%d operations, %d with an unknown outcome)\n"+
		"fix:    use fewer clients per key or longer pauses, Discard rejected requests, set Observed in your own Model, or call SetLimit",
		trialrun.ErrUndecided, h.ofKey(ops), limit, micros(at), len(ops), unknown)
}

// Visualize writes porcupine's HTML page for the key on which Check finds a conflict. It is an error if there is none.
func (h *history[I, O]) Visualize(w io.Writer) error {
	c, found := errors.AsType[*conflict[I, O]](h.Check())
	if !found {
		return errors.New("the history has no conflict to show")
	}
	return c.visualize(w)
}

// byKey returns a copy of the operations on each key, in the order of the keys' first calls.
func (h *history[I, O]) byKey() (all [][]operation[I, O]) {
	h.mu.Lock()
	defer h.mu.Unlock()
	index := map[string]int{}
	for _, o := range h.ops {
		if o.discarded {
			continue
		}
		key := h.keyOf(o.in)
		i, seen := index[key]
		if !seen {
			i, index[key], all = len(all), len(all), append(all, nil)
		}
		all[i] = append(all[i], o)
	}
	return all
}

func (h *history[I, O]) keyOf(in I) string {
	if h.key == nil {
		return ""
	}
	return h.key(in)
}

func (h *history[I, O]) ofKey(ops []operation[I, O]) string {
	if key := h.keyOf(ops[0].in); key != "" {
		return fmt.Sprintf(" of key %q", key)
	}
	return ""
}
