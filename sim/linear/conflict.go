package linear

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/anishathalye/porcupine"

	"trial/clock"
	"trial/internal/data/linsearch"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// conflict is the error for a key without a linearization. It looks for the operations to blame only when its text is needed, because
// that takes many searches, and shrinking needs no text.
type conflict[I, O comparable] struct {
	h       *history[I, O]
	ops     []operation[I, O]
	reached int64 // see pass
	cost    int64 // of the search that has failed

	once sync.Once
	core []operation[I, O] // the operations to show, in the order of their returns
	rest int               // how many others may be part of the conflict
}

// nearOps are the numbers of operations that conflictNear looks at. With many clients, only the first is affordable.
var nearOps = []int{12, 64}

// leastLong is the length below which a history is searched only as a whole.
const leastLong = 256

// conflictNear looks for a conflict where the search of a long history got stuck, and returns nil if it finds none. To refute a whole
// history, a search must backtrack through every earlier order. This one keeps only the outcomes of the n latest operations and of
// those that they may have observed, such as the write of a stale value. Forgetting the others can't create a conflict.
func (h *history[I, O]) conflictNear(ops []operation[I, O], reached, limit int64, n int) *conflict[I, O] {
	calls := xslices.Filter(xslices.Map(ops, func(o operation[I, O]) int64 { return o.call }), func(call int64) bool { return call <= reached })
	if len(calls) < leastLong {
		return nil
	}
	slices.Sort(calls)
	weaker := slices.Clone(ops)
	for i, o := range weaker {
		if o.call > reached || o.ret < calls[len(calls)-n] {
			weaker[i].ret = never
		}
	}
	observed := map[int64]bool{}
	for _, o := range h.prepare(slices.Clone(weaker)).ops {
		observed[o.Call] = true
	}
	if len(observed) > len(calls)/2 { // the model can't tell
		return nil
	}
	for i, o := range ops {
		if observed[o.call] {
			weaker[i] = o
		}
	}
	budget := &linsearch.Budget{Limit: limit / 4}
	if result, reached := decide(h.prepare(slices.Clone(weaker)), budget); result == porcupine.Illegal {
		return &conflict[I, O]{h: h, ops: weaker, reached: reached, cost: budget.Used}
	}
	return nil
}

func (c *conflict[I, O]) Error() string {
	c.once.Do(c.minimize)
	var b strings.Builder
	fmt.Fprintf(&b, "the history%s is not linearizable\nno order of operations explains these results", c.h.ofKey(c.ops))
	if c.rest > 0 {
		fmt.Fprintf(&b, ", together with %s", phrase.Count(c.rest, "earlier one"))
	}
	b.WriteString(":")
	for _, o := range c.core {
		fmt.Fprintf(&b, "\n  %s to %s  %s  %s", micros(o.calledAt), micros(o.returnedAt), o.name, c.h.describe(&o))
	}
	return b.String()
}

// Labels implements linsearch.Conflict.
func (c *conflict[I, O]) Labels() (labels []linsearch.Label, others int) {
	c.once.Do(c.minimize)
	return xslices.Map(c.core, func(o operation[I, O]) linsearch.Label { return o.label }), c.rest
}

// micros formats a time with a fixed number of digits.
func micros(at clock.Instant) string {
	d := clock.Duration(at)
	return fmt.Sprintf("%d.%06ds", d/clock.Second, d%clock.Second/clock.Microsecond)
}

// At returns the time of the last result in the conflict.
func (c *conflict[I, O]) At() clock.Instant {
	c.once.Do(c.minimize)
	return c.core[len(c.core)-1].returnedAt
}

const (
	mostShown = 8  // operations in the text
	mostTried = 24 // single operations, after an attempt with many was too expensive
	// Each attempt gets a multiple of the steps of the original search, and a minimum.
	attemptFactor, attemptSteps = 2, 100_000
	// All attempts together get the steps of one, and these.
	totalSteps = 10_000_000
)

// minimize forgets the outcomes of as many operations as it can while the conflict remains. Removing the operations instead would
// invent conflicts, such as a read whose write is missing.
func (c *conflict[I, O]) minimize() {
	m := &minimizer[I, O]{h: c.h, ops: c.ops, limit: attemptFactor*c.cost + attemptSteps}
	m.left = m.limit + totalSteps
	m.forget(m.known(func(o *operation[I, O]) bool { return o.call > c.reached }))
	for _, reads := range []bool{true, false} { // an acknowledged write is clearer evidence than a read of its value
		m.forgetInChunks(m.known(func(o *operation[I, O]) bool { return c.h.isRead(o.in) == reads }))
	}
	all := func(*operation[I, O]) bool { return true }
	shown := m.known(all)
	if m.exhausted { // the conflict is where the search got stuck, so examine only the latest operations
		latest := shown[max(0, len(shown)-mostTried):]
		if needed := xslices.Filter(latest, func(i int) bool { return !m.forget([]int{i}) }); len(needed) > 0 {
			shown = needed
		} else {
			shown = m.known(all)
		}
	}
	c.core = xslices.Map(shown[max(0, len(shown)-mostShown):], func(i int) operation[I, O] { return m.ops[i] })
	c.rest = len(m.known(all)) - len(c.core)
}

// minimizer reduces a history that is not linearizable to the few results that conflict.
type minimizer[I, O comparable] struct {
	h         *history[I, O]
	ops       []operation[I, O]
	limit     int64 // steps for one attempt
	left      int64 // for all further ones
	exhausted bool  // an attempt has reached the limit, or there were too many
}

// known returns the positions of some operations with an outcome, in the order of their returns.
func (m *minimizer[I, O]) known(is func(o *operation[I, O]) bool) (list []int) {
	for i := range m.ops {
		if m.ops[i].isKnown() && is(&m.ops[i]) {
			list = append(list, i)
		}
	}
	slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(m.ops[a].ret, m.ops[b].ret) })
	return list
}

// forget makes the outcomes of some operations unknown, if the others still conflict.
func (m *minimizer[I, O]) forget(list []int) bool {
	if m.left <= 0 {
		m.exhausted = true
		return false
	}
	weaker := slices.Clone(m.ops)
	for _, i := range list {
		weaker[i].ret = never
	}
	budget := &linsearch.Budget{Limit: min(m.limit, m.left)}
	result, _ := decide(m.h.prepare(slices.Clone(weaker)), budget)
	m.left -= budget.Used
	m.exhausted = m.exhausted || result == porcupine.Unknown
	if result == porcupine.Illegal {
		m.ops = weaker
	}
	return result == porcupine.Illegal
}

// mostAttempts limits forgetInChunks. It suffices for a dozen needed operations among thousands.
const mostAttempts = 200

// forgetInChunks tries ever smaller parts of a list, the earliest first.
func (m *minimizer[I, O]) forgetInChunks(list []int) {
	attempts := 0
	for size := len(list); size > 0; size = min(size-1, (size+1)/2) {
		var needed []int
		for part := range slices.Chunk(list, size) {
			if attempts++; m.exhausted || attempts > mostAttempts {
				m.exhausted = true
				return
			}
			if !m.forget(part) {
				needed = append(needed, part...)
			}
		}
		list = needed
	}
}

func (c *conflict[I, O]) visualize(w io.Writer) error {
	// The search is no larger than the one that has failed, and the page repeats its steps.
	p, budget := c.h.prepare(slices.Clone(c.ops)), &linsearch.Budget{Limit: math.MaxInt64}
	return budget.Visualize(p.model(&pass{budget: budget}), p.ops, w)
}
