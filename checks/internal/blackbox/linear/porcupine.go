package linear

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/anishathalye/porcupine"

	"trial/checks"
	"trial/internal/data/linsearch"
	"trial/internal/data/table"
)

// Options limit the porcupine check.
type Options struct {
	MaxOps int   // per slice of the history; 0 means 1000
	Budget int64 // model steps per slice; 0 means a limit that depends on its length
	Every  int   // check every n-th slice; 0 means all
}

// SearchResult is the result of the porcupine check.
type SearchResult struct {
	Findings checks.Findings
	Slices   int64
	Skipped  int64 // slices that were not sampled
	Ops      int64
	Steps    int64
	// Exhausted counts slices that exceeded their step budget. They are neither passed nor failed.
	Exhausted int64
}

// Search checks rule P1 with porcupine on every partition with a complete final read. Call it after the
// trace hash is complete, because porcupine starts goroutines. It has no timeout; the number of model
// steps limits its work.
func (m *Partitions) Search(o Options) *SearchResult {
	o.MaxOps = cmp.Or(o.MaxOps, 1000)
	op := &SearchResult{}
	rule := op.Findings.Rule("P1")
	windows := 0
	for i := range m.parts {
		p := &m.parts[i]
		if !p.dumped {
			continue
		}
		// The broker of a delivery is unknown: it may be a follower. So deliveries and offset queries
		// have no order between them. Search each kind separately.
		d := newDense(m, p)
		for _, queries := range [...]bool{true, false} {
			if o.skips(windows+1) && d.oneSlice(p, queries, o.MaxOps) { // most partitions: do not build what is not searched
				windows++
				op.Skipped++
				continue
			}
			for w := range split(m.operations(p, d, queries), o.MaxOps) {
				if windows++; o.skips(windows) && len(w.ops) < o.MaxOps { // an oversized slice is rare, so it is always checked
					op.Skipped++
				} else {
					m.search(p, w, o, op, rule)
				}
			}
		}
	}
	return op
}

// skips reports whether the n-th slice, counted from 1, is not in the sample.
func (o *Options) skips(n int) bool { return o.Every > 1 && n%o.Every != 0 }

// step is one operation of the model. Its index counts data records only, without gaps.
type step struct {
	kind stepKind
	// index is, for produce, the position of the record in the committed log; for latest, the result of
	// the query; for deliver, the position of the record; for carry, the number of records before the
	// slice.
	index int64
}

type stepKind uint8

// Operations with the same index take effect in the order of these kinds.
const (
	carry stepKind = iota
	latest
	produce
	deliver
)

// timed is a step with the events between which it took effect. It is smaller than a porcupine
// operation. Most slices are not searched, so only searched ones are converted.
type timed struct {
	step
	call, ret int64
}

type slice struct {
	start   int64 // records of the committed log before it
	invoked int64 // latest invocation of the operations before it, -1 if none
	ops     []timed
}

// split divides the sorted operations of a partition into slices of the committed log. All operations before a
// slice become its initial state and one carry operation. The carry operation takes effect first and is
// invoked with the latest of them. So no violation is missed, and a slice may start while operations
// are open.
// A slice is valid until the next one is returned.
func split(ops *timedList, maxOps int) iter.Seq[slice] {
	return func(yield func(slice) bool) {
		w := slice{invoked: -1}
		for from := 0; from < ops.Len(); {
			end := splitAt(ops, from, maxOps-1)
			w.ops = slices.Grow(w.ops[:0], end-from)
			for ; from < end; from++ {
				w.ops = append(w.ops, *ops.At(from))
			}
			if !yield(w) {
				return
			}
			for i := range w.ops {
				o := &w.ops[i]
				if o.kind == produce {
					w.start++
				}
				if o.kind != deliver { // a delivery may happen at any time after its record was written
					w.invoked = max(w.invoked, o.call)
				}
			}
		}
	}
}

// operations returns the operations of the slice for porcupine, beginning with the carry operation for
// everything before the slice. Positions are known, so an operation cannot take effect before the
// invocations of those ordered before it. Its invocation is moved to the latest of them, if it
// completes after that. So the search tries fewer orders. Operations of the same event are ordered by
// position.
func (w *slice) operations() []porcupine.Operation {
	// The carry operation precedes all others, so it completes with the first of them. If it stayed open, the slice couldn't be cut.
	first := slices.MinFunc(w.ops, func(a, b timed) int { return cmp.Compare(a.ret, b.ret) }).ret
	all := append([]timed{{step{carry, w.start}, w.invoked, max(w.invoked, first)}}, w.ops...)
	width := int64(len(all) + 1)
	late := int64(-1)
	calls := make([]int64, len(all)) // the invocation, and the place in all
	for i, o := range all {
		if o.kind != deliver {
			if late = max(late, o.call); late <= o.ret {
				o.call = late
			}
		}
		calls[i] = o.call*width + int64(i)
	}
	slices.Sort(calls)
	ops := make([]porcupine.Operation, len(all))
	for i, call := range calls {
		o := &all[call%width]
		ret := o.ret
		if ret != inf {
			ret = ret*width + width - 1
		}
		ops[i] = porcupine.Operation{Input: o.step, Call: call, Return: ret}
	}
	return ops
}

// event returns the history event of an operation's moved invocation.
func (w *slice) event(o *porcupine.Operation) int64 { return o.Call / int64(len(w.ops)+2) }

// splitAt returns the end of a slice with at most limit operations. All operations of one index stay
// together, even if the first index alone exceeds the limit.
func splitAt(ops *timedList, from, limit int) int {
	n := from
	for n < ops.Len() {
		k := n + 1
		for index := ops.At(n).index; k < ops.Len() && ops.At(k).index == index; {
			k++
		}
		if k-from > limit && n > from {
			break
		}
		n = k
	}
	return n
}

// operations returns the partition's operations: all sends in the committed log, and either the offset
// queries or the deliveries.
//
// The result is valid until the next call.
func (m *Partitions) operations(p *part, d dense, queries bool) *timedList {
	others := &m.scratch.others
	others.Truncate(0)
	if queries {
		lists := slices.Clone(p.lists)
		slices.SortStableFunc(lists, func(a, b list) int { return cmp.Compare(a.inv, b.inv) })
		for _, l := range lists {
			others.Append(timed{step{latest, d.of(l.value)}, l.inv, l.comp})
		}
	} else {
		others.Reserve(p.deliveries.Len())
		for _, v := range p.deliveries.All() {
			// Only the first copy of a record has an index.
			if p.inFinalLog(v) && m.sends.At(v.send).pos == v.pos {
				others.Append(timed{step{deliver, d.of(v.pos)}, v.seq, v.seq})
			}
		}
	}
	m.merge(d, queries)
	return &m.scratch.merged
}

// timedList is a list of operations.
type timedList = table.Table[int, timed]

// scratch is memory that is used again for each partition.
type scratch struct{ others, merged timedList }

// merge fills scratch.merged with the sends and scratch.others, sorted by index, kind and invocation, in linear
// time. The indexes of the sends are 0, 1, 2 and so on. The others have one kind and are already in the order of their
// invocations.
func (m *Partitions) merge(d dense, queries bool) {
	others, ops := &m.scratch.others, &m.scratch.merged
	end := int64(len(d.order)) // all others at or above the log end are in one group
	next := make([]int, end+1) // the place of the next of the others in each group
	var above []timed
	for _, o := range others.All() {
		if o.index < end {
			next[o.index+1]++
		} else {
			above = append(above, *o)
		}
	}
	for i := range end {
		next[i+1] += next[i] + 1
	}
	ops.Truncate(0)
	ops.Reserve(next[end] + len(above))
	ops.Extend(next[end], timed{})
	m.produces(d, func(o timed) {
		if queries { // the send is the last operation of its group
			*ops.At(next[o.index+1] - 1) = o
		} else {
			*ops.At(next[o.index]) = o
			next[o.index]++
		}
	})
	for _, o := range others.All() {
		if o.index < end {
			*ops.At(next[o.index]) = *o
			next[o.index]++
		}
	}
	slices.SortStableFunc(above, func(a, b timed) int { return cmp.Compare(a.index, b.index) })
	for _, o := range above {
		ops.Append(o)
	}
}

// produces calls f for the sends, the last one first. A send without an acknowledgement that limits the order
// completes at the latest when an operation at a later position completed. This follows from the order, and it keeps
// the number of open operations in the search small.
func (m *Partitions) produces(d dense, f func(timed)) {
	bound := slices.Repeat([]int64{inf}, len(d.order)+1) // earliest completion of an operation that needs this many records
	for _, o := range m.scratch.others.All() {
		at := o.index
		if o.kind == deliver {
			at++ // the log already contains the record itself
		}
		at = min(at, int64(len(d.order)))
		bound[at] = min(bound[at], o.ret)
	}
	for i := len(d.order) - 1; i >= 0; i-- {
		s := m.sends.At(d.order[i])
		comp := s.compByList
		if comp == inf && bound[i+1] > s.inv {
			comp = bound[i+1]
		}
		bound[i] = min(bound[i], bound[i+1], s.compByList)
		f(timed{step{produce, int64(i)}, s.inv, comp})
	}
}

// dense numbers the data records of a committed log without gaps.
type dense struct {
	below []int64 // number of records below each offset
	order []int32 // sends by number
}

func newDense(m *Partitions, p *part) dense {
	d := dense{below: make([]int64, p.committed.Len()+1)}
	for o, x := range p.committed.All() {
		d.below[o+1] = d.below[o]
		if s := x.send; s != 0 && m.sends.At(s).pos == o {
			d.below[o+1]++
			d.order = append(d.order, s)
		}
	}
	return d
}

// oneSlice reports whether the operations of a partition certainly form one slice.
func (d dense) oneSlice(p *part, queries bool, maxOps int) bool {
	others := p.deliveries.Len()
	if queries {
		others = len(p.lists)
	}
	return len(d.order) > 0 && len(d.order)+others < maxOps
}

// of returns the number of the record at an offset. For an offset above the log end, or of a second
// copy of a record, it returns the number of the next record.
func (d dense) of(o int64) int64 {
	n := int64(len(d.below) - 1)
	if o <= n {
		return d.below[o]
	}
	return d.below[n] + o - n
}

// before is the initial state, until the carry operation has taken effect.
const before = int64(-2)

// ordered reports whether the operations can take effect in the order in which they are sorted. Then the slice
// is linearizable, because this order is an example, and no search is needed.
//
// Produces and queries take effect at the latest invocation so far, deliveries at their own event.
func (w *slice) ordered() bool {
	n, late := w.start, w.invoked
	for i := range w.ops {
		o := &w.ops[i]
		possible := o.index == n
		switch o.kind {
		case deliver:
			possible = o.index < n
		case produce:
			n++
			late = max(late, o.call)
		default:
			late = max(late, o.call)
		}
		if !possible || late > o.ret {
			return false
		}
	}
	return true
}

// search checks one slice: first the order in which it is sorted, then with porcupine.
func (m *Partitions) search(p *part, w slice, o Options, op *SearchResult, rule *checks.Rule) {
	if w.ordered() {
		op.Slices++
		op.Ops += int64(len(w.ops) + 1)
		rule.Evaluated++
		return
	}
	budget, ops := linsearch.Budget{Limit: o.Budget}, w.operations()
	if budget.Limit == 0 {
		// Each step checks all operations that are open at that moment. So a search without
		// backtracking needs up to n*n steps.
		budget.Limit = min(2*int64(len(ops)+64)*int64(len(ops)+64), linsearch.DefaultLimit(len(ops)))
	}
	reached := w.start
	result := budget.Check(porcupine.Model{
		Init: func() any { return before },
		Step: func(state, input, _ any) (bool, any) {
			n, s := state.(int64), input.(step)
			reached = max(reached, n)
			switch s.kind {
			case carry:
				return n == before, s.index
			case produce:
				return s.index == n, n + 1
			case latest:
				return s.index == n, n
			default:
				return n != before && s.index < n, n
			}
		},
		Hash: func(s any) uint64 { return uint64(s.(int64)) * 0x9e3779b97f4a7c15 },
	}, ops)
	op.Slices++
	op.Ops += int64(len(ops))
	op.Steps += budget.Used
	if result == porcupine.Unknown {
		op.Exhausted++
		return
	}
	rule.Evaluated++
	if result == porcupine.Illegal {
		first := int64(inf)
		for _, o := range ops {
			if o.Input.(step).kind != carry {
				first = min(first, w.event(&o))
			}
		}
		rule.As("no-order").FailWith(first, m.events.At(first).At, &checks.Subject{Partition: m.a.Name(p.key)}, []checks.Evidence{m.event(first)},
			"no order of %d operations of %s, from event %d on, agrees with real time and with their offsets: the search could order only the first %d records of the final log",
			len(w.ops), m.a.Name(p.key), first, max(reached, w.start))
	}
}

// String returns the counts in one line.
func (o *SearchResult) String() string {
	return fmt.Sprintf("%d slices, %d operations, %d steps, %d exhausted, %d not sampled", o.Slices, o.Ops, o.Steps, o.Exhausted, o.Skipped)
}
