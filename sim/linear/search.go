package linear

import (
	"fmt"
	"hash/maphash"
	"html"
	"math"
	"slices"
	"strings"

	"github.com/anishathalye/porcupine"

	"trial/engine"
	"trial/internal/data/linsearch"
	"trial/internal/data/xslices"
)

// Porcupine's usual encoding of an unknown outcome is an operation that returns at the end of time. Its search then tries every
// subset of them at every position, and a few dozen timeouts are too many. Here such an operation only enters a pool, at the instant of
// its call. The model applies operations from the pool just before a completed one, and its state is the set of worlds that can result.

// problem is the history of one key, ready for porcupine.
type problem struct {
	ops   []porcupine.Operation
	model func(p *pass) porcupine.Model
}

// pass is one search.
type pass struct {
	budget *linsearch.Budget
	// depth is how many unknown operations in a row a lazy pass may apply. It uses them only if an output needs them right now. 0
	// means that the pass is complete.
	depth int

	skipped bool  // it has left out some worlds, so its failure proves nothing
	tooDeep bool  // it has done so because of depth
	reached int64 // the latest call that it has tried
}

// decide searches for a linearization. Lazy passes come first, because they find that of most correct histories quickly.
func decide(p problem, budget *linsearch.Budget) (result porcupine.CheckResult, reached int64) {
	half := &linsearch.Budget{Limit: budget.Limit / 2}
	for _, depth := range []int{1, 3, math.MaxInt} {
		lazy := &pass{budget: half, depth: depth}
		result, reached = half.Check(p.model(lazy), p.ops), max(reached, lazy.reached)
		budget.Used = min(half.Used, half.Limit)
		if result == porcupine.Ok || result == porcupine.Illegal && !lazy.skipped {
			return result, reached
		} else if result == porcupine.Unknown || !lazy.tooDeep {
			break
		}
	}
	complete := &pass{budget: budget}
	result = budget.Check(p.model(complete), p.ops)
	return result, max(reached, complete.reached)
}

// class has the unknown operations with one input. They are interchangeable, so a world uses them in the order of their calls.
type class[I comparable] struct {
	in    I
	calls []int64
}

// use says that a world has applied the first n operations of a class.
type use struct{ class, n int }

// uses is sorted by class.
type uses []use

// find returns the position of a class in the list, and its count.
func (u uses) find(class int) (i, n int) {
	i, found := slices.BinarySearchFunc(u, class, func(x use, class int) int { return x.class - class })
	if found {
		n = u[i].n
	}
	return i, n
}

func (u uses) plus(class int) uses {
	i, n := u.find(class)
	return slices.Concat(u[:i], uses{{class, n + 1}}, u[i+min(n, 1):])
}

func (u uses) within(other uses) bool {
	return !slices.ContainsFunc(u, func(x use) bool {
		_, n := other.find(x.class)
		return x.n > n
	})
}

// world is a state of the user's model, with the unknown operations that have led to it.
type world[S comparable] struct {
	state S
	used  uses
}

// worlds is a state of porcupine's model.
type worlds[S comparable] struct {
	list    []world[S]
	offered int64 // the pool has the unknown operations up to this call
	usedUp  int   // every world has applied all operations of this many classes, and no longer lists them
}

// search is porcupine's model for one pass.
type search[S, I, O comparable] struct {
	*pass
	step    func(S, I) (S, O)
	classes []class[I] // in the order of their first calls
}

func newProblem[S, I, O comparable](init S, step func(S, I) (S, O), ops []operation[I, O], describe func(*operation[I, O]) string) problem {
	end := int64(0)
	for i := range ops {
		if ops[i].isKnown() {
			end = max(end, ops[i].ret)
		}
	}
	var p problem
	var classes []class[I]
	classOf, clients := map[I]int{}, map[engine.NodeID]int{}
	for i := range ops {
		o, ret := &ops[i], ops[i].ret
		if o.call > end {
			continue
		}
		if !o.isKnown() {
			c, seen := classOf[o.in]
			if !seen {
				c, classOf[o.in], classes = len(classes), len(classes), append(classes, class[I]{in: o.in})
			}
			classes[c].calls, ret = append(classes[c].calls, o.call), o.call
		}
		if _, seen := clients[o.client]; !seen {
			clients[o.client] = len(clients)
		}
		p.ops = append(p.ops, porcupine.Operation{ClientId: clients[o.client], Input: o, Call: o.call, Return: ret})
	}
	seed := maphash.MakeSeed() // the seed affects only the buckets of porcupine's cache
	p.model = func(of *pass) porcupine.Model {
		s := &search[S, I, O]{of, step, classes}
		return porcupine.Model{
			Init:  func() any { return &worlds[S]{list: []world[S]{{state: init}}} },
			Step:  func(state, input, _ any) (bool, any) { return s.next(state.(*worlds[S]), input.(*operation[I, O])) },
			Equal: func(a, b any) bool { return a.(*worlds[S]).equals(b.(*worlds[S])) },
			Hash:  func(state any) uint64 { return state.(*worlds[S]).hash(seed) },
			DescribeOperation: func(input, _ any) string {
				o := input.(*operation[I, O])
				if o.label != nil {
					return o.label.OperationText()
				}
				return fmt.Sprintf("%s at %s: %s", o.name, micros(o.calledAt), describe(o))
			},
			DescribeState: func(state any) string { // the page inserts it as HTML
				return html.EscapeString(strings.Join(xslices.Map(state.(*worlds[S]).list, func(w world[S]) string { return fmt.Sprintf("%+v", w.state) }), " or "))
			},
		}
	}
	return p
}

// equals ignores offered, because porcupine compares only states after the same operations.
func (w *worlds[S]) equals(other *worlds[S]) bool {
	return w.usedUp == other.usedUp && slices.EqualFunc(w.list, other.list, func(a, b world[S]) bool { return a.state == b.state && slices.Equal(a.used, b.used) })
}

func (w *worlds[S]) hash(seed maphash.Seed) (sum uint64) {
	for _, x := range w.list {
		sum = 31*sum + maphash.Comparable(seed, x.state)
		for _, u := range x.used {
			sum = 31*sum + maphash.Comparable(seed, u)
		}
	}
	return sum
}

// next returns the worlds after an operation, and whether there are any.
func (s *search[S, I, O]) next(from *worlds[S], o *operation[I, O]) (bool, any) {
	s.reached = max(s.reached, o.call)
	if !o.isKnown() {
		return true, &worlds[S]{from.list, o.call, from.usedUp}
	}
	if from.offered == 0 { // there is only one world, so spare the maps
		state, out := s.step(from.list[0].state, o.in)
		return out == o.out, &worlds[S]{list: []world[S]{{state: state}}}
	}
	var after []world[S]
	var seen, kept antichain[S]
	for level, depth := from.list, 0; len(level) > 0 && !s.budget.Exhausted(); depth++ {
		s.budget.Spend(int64(len(level)))
		for _, w := range level {
			if state, out := s.step(w.state, o.in); out == o.out && kept.add(world[S]{state, w.used}, s.budget) {
				after = append(after, world[S]{state, w.used})
			}
		}
		if s.depth > 0 && (len(after) > 0 || depth == s.depth) {
			s.skipped, s.tooDeep = true, s.tooDeep || len(after) == 0
			break
		}
		if depth == 0 {
			for _, w := range level {
				seen.add(w, s.budget)
			}
		}
		level = s.successors(level, from, &seen)
	}
	if len(after) == 0 || s.budget.Exhausted() {
		return false, nil
	}
	return true, s.withoutUsedUp(&worlds[S]{after, from.offered, from.usedUp})
}

// withoutUsedUp forgets the earliest classes once all worlds have applied them, so that a step's cost doesn't grow with the history.
func (s *search[S, I, O]) withoutUsedUp(w *worlds[S]) *worlds[S] {
	for ; w.usedUp < len(s.classes); w.usedUp++ {
		all := use{w.usedUp, len(s.classes[w.usedUp].calls)}
		if slices.ContainsFunc(w.list, func(x world[S]) bool { return len(x.used) == 0 || x.used[0] != all }) {
			break
		}
		for i := range w.list {
			w.list[i].used = w.list[i].used[1:]
		}
	}
	return w
}

// successors returns the new worlds that result from one more unknown operation.
func (s *search[S, I, O]) successors(level []world[S], pool *worlds[S], seen *antichain[S]) (next []world[S]) {
	for _, w := range level {
		for i := pool.usedUp; i < len(s.classes); i++ {
			c := &s.classes[i]
			if c.calls[0] > pool.offered || !s.budget.Spend(1) {
				break
			}
			if _, n := w.used.find(i); n == len(c.calls) || c.calls[n] > pool.offered {
				continue
			}
			state, _ := s.step(w.state, c.in)
			if state == w.state {
				continue
			}
			if x := (world[S]{state, w.used.plus(i)}); seen.add(x, s.budget) {
				next = append(next, x)
			}
		}
	}
	return next
}

// antichain finds worlds that are redundant, because an earlier one has reached the same state with a subset of their operations.
type antichain[S comparable] struct{ of map[S][]uses }

// add reports whether a world is not redundant.
func (a *antichain[S]) add(w world[S], budget *linsearch.Budget) bool {
	earlier := a.of[w.state]
	budget.Spend(int64(1 + len(earlier) + len(w.used)))
	if slices.ContainsFunc(earlier, func(u uses) bool { return u.within(w.used) }) {
		return false
	}
	if a.of == nil {
		a.of = map[S][]uses{}
	}
	a.of[w.state] = append(earlier, w.used)
	return true
}
