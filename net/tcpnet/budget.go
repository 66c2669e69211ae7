package tcpnet

import (
	"sync"
	"sync/atomic"
)

// Budget limits the bytes that one node uses for connections and disk writes. Above a limit the
// readers of accepted connections wait. Dialed connections are always read, because their frames
// are responses to requests of the node itself. If both of two nodes waited, neither would ever
// continue.
//
// A frame of at most SmallFrame bytes may be read until twice the limit is reached. It may be a
// request, such as a follower's fetch, that completes larger ones and so frees their memory.
type Budget struct {
	requests counter // frames that were read and not released
	output   counter // buffers queued for sending
	appends  counter // data of disk writes in progress

	waiting atomic.Int32
	mu      sync.Mutex
	cond    *sync.Cond
}

// SmallFrame is the size up to which frames may exceed the budget.
const SmallFrame = 8 << 10

// BudgetLimits are the limits in bytes.
type BudgetLimits struct{ Requests, Output, Appends int64 }

// Usage has the numbers of bytes in use, and their maxima.
type Usage struct{ Requests, Output, Appends, PeakRequests, PeakOutput, PeakAppends int64 }

type counter struct {
	n, peak atomic.Int64
	limit   int64
}

func (c *counter) add(n int64) {
	v := c.n.Add(n)
	for p := c.peak.Load(); v > p && !c.peak.CompareAndSwap(p, v); p = c.peak.Load() {
	}
}

// newBudget returns a budget that is completely free.
func newBudget(l BudgetLimits) *Budget {
	b := &Budget{requests: counter{limit: l.Requests}, output: counter{limit: l.Output}, appends: counter{limit: l.Appends}}
	b.cond = sync.NewCond(&b.mu)
	return b
}

// Usage returns the counters.
func (b *Budget) Usage() Usage {
	return Usage{
		b.requests.n.Load(), b.output.n.Load(), b.appends.n.Load(),
		b.requests.peak.Load(), b.output.peak.Load(), b.appends.peak.Load(),
	}
}

// Released notes that n bytes of frames were released.
func (b *Budget) Released(n int) { b.sub(&b.requests, int64(n)) }

// Appending adds n bytes to the disk writes in progress. n is negative for completed writes.
func (b *Budget) Appending(n int) {
	if n < 0 {
		b.sub(&b.appends, int64(-n))
	} else {
		b.appends.add(int64(n))
	}
}

func (b *Budget) sub(c *counter, n int64) {
	c.n.Add(-n)
	if b.waiting.Load() > 0 && !b.over(0) {
		b.wake()
	}
}

// wake makes every waiting reader check again.
func (b *Budget) wake() {
	b.mu.Lock()
	b.cond.Broadcast()
	b.mu.Unlock()
}

// over reports whether a frame of this size must wait.
func (b *Budget) over(size int) bool {
	factor := int64(1)
	if size <= SmallFrame {
		factor = 2
	}
	return b.requests.n.Load() >= factor*b.requests.limit ||
		b.output.n.Load() >= factor*b.output.limit ||
		b.appends.n.Load() >= factor*b.appends.limit
}

// wait blocks while a frame of this size is over the budget, or until the connection has ended.
func (b *Budget) wait(size int, ended func() bool) {
	b.waiting.Add(1)
	defer b.waiting.Add(-1)
	b.mu.Lock()
	defer b.mu.Unlock()
	for b.over(size) && !ended() {
		b.cond.Wait()
	}
}
