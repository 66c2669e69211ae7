package linsearch

import (
	"cmp"
	"math"
	"slices"

	"github.com/anishathalye/porcupine"
)

// For each step that it accepts, porcupine stores one bit per operation, so its cost is quadratic. Therefore it gets a history in
// pieces. A piece ends at a cut, where no operation is open, so every linearization has all earlier operations before all later ones.
// The last step of a piece searches the next one from the state that it has reached. If that fails, the step is rejected and porcupine
// backtracks. So every possible state is carried over, but only when it is needed.
const (
	// pieceOps is the least length of a piece. Starting porcupine at every cut would be slower.
	pieceOps = 256
	// retryOps replaces it after backtracking. Most of those searches end after a few steps.
	retryOps = 8
	// bitsPerStep is the memory that counts as one step, so that the budget also limits a history without cuts.
	bitsPerStep = 512
)

// position is the model's state after some operations.
type position struct {
	done  int
	state any
}

// search is one search of a history.
type search struct {
	budget   *Budget
	model    porcupine.Model
	ops      []porcupine.Operation // in the order of their calls
	isCut    []bool                // by the number of operations before it
	pieceOps int

	tried   map[bucket][]any // the states at cuts from which the search has continued
	reached int              // the end of the latest piece so far
	shown   position         // the start of the piece before that one
}

type bucket struct {
	cut  int
	hash uint64
}

func newSearch(b *Budget, m porcupine.Model, ops []porcupine.Operation, pieceOps int) *search {
	ops = slices.Clone(ops)
	slices.SortStableFunc(ops, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
	isCut, lastReturn := make([]bool, len(ops)+1), int64(math.MinInt64)
	for i, o := range ops {
		isCut[i], lastReturn = lastReturn < o.Call, max(lastReturn, o.Return)
	}
	if m.Equal == nil {
		m.Equal = func(a, b any) bool { return a == b }
	}
	if m.Hash == nil {
		m.Hash = func(any) uint64 { return 0 }
	}
	return &search{budget: b, model: m, ops: ops, isCut: isCut, pieceOps: pieceOps, tried: map[bucket][]any{}}
}

func (s *search) result() porcupine.CheckResult {
	start := position{0, s.model.Init()}
	ok := s.from(start, start)
	switch {
	case s.budget.Exhausted():
		return porcupine.Unknown
	case ok:
		return porcupine.Ok
	}
	return porcupine.Illegal
}

// from reports whether the operations after a cut have a linearization. previous is the start of the piece that led there.
func (s *search) from(start, previous position) bool {
	length := s.pieceOps
	if start.done < s.reached {
		length = min(length, retryOps)
	}
	end := min(start.done+length, len(s.ops))
	for end < len(s.ops) && !s.isCut[end] {
		end++
	}
	piece := s.ops[start.done:end]
	if end > s.reached {
		s.reached, s.shown = end, previous
	} else if !s.budget.Spend(int64(len(piece))) { // porcupine sorts the piece again
		return false
	}
	return porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return &start },
		// Over the limit, every step is rejected, so that the search backtracks to its start.
		Step: func(before, input, output any) (bool, any) {
			if !s.budget.Spend(1) {
				return false, nil
			}
			at := before.(*position)
			ok, state := s.model.Step(at.state, input, output)
			if !ok || !s.budget.Spend(int64(len(piece)/bitsPerStep)) {
				return false, nil
			}
			at = &position{at.done + 1, state}
			// Within the first piece, porcupine's own cache finds the repeated states.
			if s.isCut[at.done] && (start.done > 0 || at.done == end) && !s.isNew(at) {
				return false, nil
			}
			return at.done < end || end == len(s.ops) || s.from(*at, start), at
		},
		Equal: func(a, b any) bool { return s.model.Equal(a.(*position).state, b.(*position).state) },
		Hash:  func(at any) uint64 { return s.model.Hash(at.(*position).state) },
	}, piece)
}

// isNew reports whether the search comes to a cut with a state for the first time.
func (s *search) isNew(at *position) bool {
	key := bucket{at.done, s.model.Hash(at.state)}
	if slices.ContainsFunc(s.tried[key], func(state any) bool { return s.model.Equal(state, at.state) }) {
		return false
	}
	s.tried[key] = append(s.tried[key], at.state)
	return true
}
