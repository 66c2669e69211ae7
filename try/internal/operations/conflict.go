package operations

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sort"
	"time"

	"trial/clock"
	"trial/engine"
	"trial/internal/data/linsearch"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/linear"
	"trial/sim/report/timeline"
	"trial/sim/service/identity"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// caller is the host that sim/linear gets with an operation. That package asks a host only for its node and its time.
type caller struct {
	engine.Host
	*operation
	node engine.NodeID
	now  time.Duration
}

func (c *caller) Node() engine.NodeID { return c.node }

func (c *caller) Now() clock.Instant { return clock.Instant(c.now) }

// OperationText implements linsearch.Label.
func (c *caller) OperationText() string {
	return fmt.Sprintf("%v at %s: %v %s", c.client, promise.When(c.called), c.operation, c.outcome())
}

// replay returns the history of some lines. An operation whose return isn't among them has an unknown outcome.
func replay(lines []*operation) *linear.KV {
	kv, nodes, returns := linear.NewKV(), map[client]engine.NodeID{}, map[*operation]func(){}
	for _, o := range lines {
		if end := returns[o]; end != nil {
			end()
			continue
		} else if o.result == failed {
			continue
		}
		if nodes[o.client] == 0 {
			nodes[o.client] = engine.NodeID(len(nodes) + 1)
		}
		host := &caller{operation: o, node: nodes[o.client], now: o.called}
		var call *linear.Op[string]
		switch o.f {
		case read:
			call = kv.Get(host, o.key)
		case write:
			call = kv.Put(host, o.key, o.value)
		default:
			call = kv.Swap(host, o.key, o.old, o.value)
		}
		returns[o] = func() {
			if host.now = o.returned; o.result == succeeded {
				call.Return(o.found())
			}
		}
	}
	return kv
}

// found returns the value that a successful read returned, or the one that a successful compare-and-set replaced.
func (o *operation) found() string {
	if o.f == cas {
		return o.old
	}
	return o.value
}

func conflictIn(lines []*operation) (linsearch.Conflict, bool) {
	return errors.AsType[linsearch.Conflict](replay(lines).Check())
}

// firstConflict cuts a history that is not linearizable after the first impossible result, and keeps only the lines of that key.
// Later results are often wrong only because of that one.
func firstConflict(lines []*operation) []*operation {
	end := sort.Search(len(lines)-1, func(i int) bool {
		_, conflicts := conflictIn(lines[:i+1])
		return conflicts
	})
	own := xslices.Filter(lines[:end+1], func(o *operation) bool { return o.key == lines[end].key })
	if _, conflicts := conflictIn(own); !conflicts { // the search gave up on a shorter history
		return lines
	}
	return own
}

// mostPossible limits the results that a report lists. Each write with an unknown outcome adds one.
const mostPossible = 5

// possibleValues returns what the last operation of some lines could have found instead, the latest write first.
func possibleValues(lines []*operation) (values []string) {
	last := lines[len(lines)-1]
	writes := xslices.Filter(xslices.Distinct(lines), func(o *operation) bool { return o != last && o.f != read && o.result != failed })
	overwritten := -1 // every write that returned before this line was overwritten before last was called
	for _, o := range writes {
		if o.result == succeeded && o.ret < last.call {
			overwritten = max(overwritten, o.call)
		}
	}
	writes = slices.DeleteFunc(writes, func(o *operation) bool { return o.result == succeeded && o.ret < overwritten })
	slices.Reverse(writes)
	for _, value := range xslices.Distinct(append(xslices.Map(writes, func(o *operation) string { return o.value }), "")) {
		instead := *last
		instead.f, instead.value = read, value
		changed := slices.Clone(lines)
		changed[slices.Index(lines, last)], changed[len(lines)-1] = &instead, &instead
		if value != last.found() && replay(changed).Check() == nil { // a read can see the old value of a cas that another cas has won
			values = append(values, value)
		}
		if len(values) > mostPossible {
			break
		}
	}
	return values
}

// Search looks for a linearization. The error is a linsearch.Conflict if there is none.
func (h *History) Search() error { return replay(h.lines).Check() }

// Explain describes the first conflict of a history that is not linearizable, and returns the operations that it names.
func (h *History) Explain() (promise.Failure, []timeline.Operation) {
	lines := firstConflict(h.lines)
	conflict, _ := conflictIn(lines)
	labels, others := conflict.Labels()
	ops := xslices.Map(labels, func(l linsearch.Label) *operation { return l.(*caller).operation })
	last := ops[len(ops)-1]
	f := promise.Failure{Kind: identity.NotLinearizable, Headline: fmt.Sprintf("%v %s, which no order of the operations explains", last, last.outcome())}
	values := xslices.Map(xslices.Filter(ops, func(o *operation) bool { return o.f != write }), (*operation).found)
	if last == lines[len(lines)-1] && last.f != write {
		possible := possibleValues(lines)
		f.Expected, f.Actual = valueList(possible), shown(last.found())
		values = append(values, possible[:min(len(possible), mostPossible)]...)
	}
	// A write with an unknown outcome is in no conflict, but the reader must see where each value came from.
	writes := xslices.Filter(xslices.Distinct(lines), func(w *operation) bool { return w.f != read && w.key == last.key })
	for _, value := range values {
		sources := xslices.Filter(writes, func(w *operation) bool { return w.value == value })
		if len(sources) == 1 {
			ops = xslices.AppendNew(ops, sources[0])
		}
	}
	for _, o := range ops {
		f.Add(o.event(o == last))
	}
	if others > 0 {
		f.AddFact("", "%s may be part of the conflict", phrase.Count(others, "earlier operation"))
	}
	slices.SortStableFunc(ops, func(a, b *operation) int { return cmp.Compare(a.called, b.called) })
	return f, xslices.Map(ops, func(o *operation) timeline.Operation {
		x := timeline.Operation{At: clock.Instant(o.called), Machine: o.machine, Call: o.String(), Wrong: o == last}
		if o.result == succeeded || o.result == failed {
			x.Returned, x.Result = clock.Instant(o.returned), o.outcome()
		}
		return x
	})
}

func valueList(values []string) string {
	list := xslices.Map(values, shown)
	if len(list) > mostPossible {
		list[mostPossible] = "another value whose write may have been in progress"
	}
	return phrase.List(list, "or")
}

// event shows the operation at the time of its call.
func (o *operation) event(wrong bool) promise.Event {
	text, args := fmt.Sprintf("%v: %v %s", o.client, o, o.outcome()), []string{o.key, o.value}
	if o.f == cas {
		args = []string{o.key, o.old, o.value}
	}
	data := promise.Data{Kind: ledger.Operation, Machine: o.machine, API: o.f, Args: args, Outcome: "no-response"}
	if o.result == succeeded || o.result == failed {
		text += " at " + promise.When(o.returned)
		data.Outcome = map[string]string{succeeded: "ok", failed: "rejected"}[o.result]
	}
	return promise.Event{At: o.called, Text: text, Wrong: wrong, Data: data}
}
