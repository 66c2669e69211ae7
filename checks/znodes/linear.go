package znodes

import (
	"math"
	"slices"
	"sort"

	"github.com/anishathalye/porcupine"

	"trial/checks"
	"trial/internal/data/linsearch"
	"trial/internal/data/xslices"
)

const (
	// mostSteps limits one search. It counts steps, so that the verdict does not depend on the machine.
	mostSteps = 2_000_000
	// shownOps is the number of operations in the report of a violation.
	shownOps = 8
	never    = math.MaxInt64
)

// state is the model of one znode.
type state struct {
	exists  bool
	data    string
	version int32
	over    bool // all answered operations have their place, so the others need no effect
}

// apply returns the outcome of a request and the state after it.
func (s state) apply(r Request) (Outcome, state) {
	switch {
	case r.Kind == Create && s.exists:
		return NodeExists, s
	case r.Kind == Create:
		return OK, state{exists: true, data: r.Data}
	case !s.exists:
		return NoNode, s
	case r.Kind.Reads():
		return OK, s
	case r.IfVersion != AnyVersion && r.IfVersion != s.version:
		return BadVersion, s
	case r.Kind == Delete:
		return OK, state{}
	}
	return OK, state{exists: true, data: r.Data, version: s.version + 1}
}

// step reports whether an operation can be the next one, and returns the state after it.
func (s state) step(r Request, got Response) (bool, state) {
	want, next := s.apply(r)
	switch {
	case got.Outcome == Unknown: // without an effect it waits for the end; else the search would try it at each place
		return want == OK, next
	case got.Outcome == OK && r.Kind.Reads():
		return want == OK && got.Node.Version == s.version && got.Node.Data == s.data, next
	case got.Outcome == OK && r.Kind == Set:
		return want == OK && got.Node.Version == next.version, next
	}
	return got.Outcome == want, next
}

// placed is an operation with the earliest event at which it may take effect.
type placed struct {
	*Op
	from int64
}

// place groups the operations by znode. ZooKeeper allows stale reads, so the interval of such a read starts earlier: at the last
// operation of its session that had to see the current state.
func place(h *History) map[string][]placed {
	byPath, current := map[string][]placed{}, map[int]int64{}
	for _, op := range h.Ops {
		from := op.call
		switch {
		case op.Outcome == Unknown:
		case op.isCurrent():
			current[op.Session] = op.call
		default:
			from = current[op.Session]
		}
		byPath[op.Path] = append(byPath[op.Path], placed{op, from})
	}
	return byPath
}

// checkOrder requires a linearization of the operations on each znode.
func checkOrder(rule *checks.Rule, h *History, limit int64) (exhausted bool) {
	byPath := place(h)
	for _, path := range h.Paths() {
		ops := byPath[path]
		rule.Evaluated += int64(len(ops))
		result := search(ops, h.events, limit)
		exhausted = exhausted || result == porcupine.Unknown
		if result != porcupine.Illegal {
			continue
		}
		first := int64(sort.Search(int(h.events), func(until int) bool { return search(ops, int64(until), limit) == porcupine.Illegal }))
		report(rule, ops, first)
	}
	return exhausted
}

// report describes the event from which on the operations have no order.
func report(rule *checks.Rule, ops []placed, event int64) {
	ended := xslices.Filter(ops, func(op placed) bool { return op.back <= event })
	wrong := slices.MaxFunc(ended, func(a, b placed) int { return int(a.back - b.back) })
	shown := xslices.Filter(ops, func(op placed) bool {
		return op != wrong && op.call < event && (op.Outcome == OK || op.Outcome == Unknown && !op.Kind.Reads())
	})
	shown = append(shown[max(0, len(shown)-shownOps+1):], wrong)
	rule.FailWith(-1, wrong.Ended, &checks.Subject{Node: wrong.Server}, checks.Lines(xslices.Map(shown, placed.String)...),
		"n%d gave a result that no order of the operations on %s explains", wrong.Server, wrong.Path)
}

// search checks the operations as they were known at an event.
func search(ops []placed, until, limit int64) porcupine.CheckResult {
	list := []porcupine.Operation{{Call: never - 2, Return: never - 1}} // it sets state.over
	for _, op := range ops {
		switch {
		case op.Outcome != Unknown && op.back <= until:
			list = append(list, porcupine.Operation{Input: op.Request, Output: op.Response, Call: op.from, Return: op.back})
		case op.call <= until && !op.Kind.Reads():
			list = append(list, porcupine.Operation{Input: op.Request, Output: Response{}, Call: op.from, Return: never})
		}
	}
	budget := linsearch.Budget{Limit: limit}
	return budget.Check(porcupine.Model{
		Init: func() any { return state{} },
		Step: func(before, input, output any) (bool, any) {
			s := before.(state)
			if input == nil || s.over {
				return true, state{over: true}
			}
			return s.step(input.(Request), output.(Response))
		},
	}, list)
}
