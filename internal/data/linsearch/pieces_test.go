package linsearch

import (
	"math"
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/anishathalye/porcupine"
)

// access is an operation on a counter modulo 5.
type access struct{ kind, n int }

const (
	get = iota
	set
	add
	maybeSet // nondeterministic
)

// outcomes returns the possible states after an operation. A read without an output never returned.
func outcomes(state, input, output any) []any {
	switch a := input.(access); {
	case a.kind == set:
		return []any{a.n}
	case a.kind == add:
		return []any{(state.(int) + a.n) % 5}
	case a.kind == maybeSet:
		return []any{a.n, state}
	case output == nil || output == state:
		return []any{state}
	}
	return nil
}

var (
	deterministic = porcupine.Model{Init: func() any { return 0 }, Step: func(state, input, output any) (bool, any) {
		if next := outcomes(state, input, output); len(next) > 0 {
			return true, next[0]
		}
		return false, state
	}}
	nondeterministic = (&porcupine.NondeterministicModel{Init: func() []any { return []any{0} }, Step: outcomes,
		Hash: func(state any) uint64 { return uint64(state.(int)) }}).ToModel()
)

// validHistory returns n operations that take effect one after another. A few overlap, and the last ones may never return.
func validHistory(r *rand.Rand, n, kinds int) (ops []porcupine.Operation) {
	state := any(0)
	for i := range int64(n) {
		o := porcupine.Operation{Input: access{r.IntN(kinds), r.IntN(5)}, Call: 4*i - r.Int64N(5), Return: 4*i + r.Int64N(4)}
		next := outcomes(state, o.Input, nil)
		state = next[r.IntN(len(next))]
		if o.Output = state; n-int(i) < 20 && r.IntN(15) == 0 {
			o.Output, o.Return = nil, math.MaxInt64
		}
		ops = append(ops, o)
	}
	return ops
}

func TestCuttingChangesNoVerdict(t *testing.T) {
	verdicts := map[bool]int{}
	for seed := range uint64(1500) {
		r := rand.New(rand.NewPCG(seed, 0))
		model, kinds := deterministic, maybeSet
		if seed%2 == 1 {
			model, kinds = nondeterministic, maybeSet+1
		}
		ops := validHistory(r, r.IntN(40), kinds)
		for i := range ops {
			if seed%3 > 0 && ops[i].Output != nil && r.IntN(8) == 0 {
				ops[i].Output = r.IntN(5)
			}
		}
		r.Shuffle(len(ops), func(i, j int) { ops[i], ops[j] = ops[j], ops[i] })
		valid := porcupine.CheckOperations(model, ops)
		verdicts[valid]++
		want := map[bool]porcupine.CheckResult{true: porcupine.Ok, false: porcupine.Illegal}[valid]
		for _, length := range []int{1, 3, 12, pieceOps} {
			if got := newSearch(&Budget{Limit: math.MaxInt64}, model, ops, length).result(); got != want {
				t.Fatalf("seed %d, pieces of %d operations: %s, but %s without cutting", seed, length, got, want)
			}
		}
	}
	if verdicts[true] < 300 || verdicts[false] < 300 {
		t.Errorf("the histories are too one-sided: %v", verdicts)
	}
}

func TestCostIsLinear(t *testing.T) {
	for _, want := range []porcupine.CheckResult{porcupine.Ok, porcupine.Illegal} {
		cost := func(n int) (steps int64, bytes uint64) {
			ops := validHistory(rand.New(rand.NewPCG(1, 0)), n, maybeSet)
			if want == porcupine.Illegal {
				ops[n-30].Input, ops[n-30].Output = access{kind: get}, -1
			}
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			b := Budget{Limit: DefaultLimit(n)}
			if got := b.Check(deterministic, ops); got != want {
				t.Fatalf("%d operations: %s, want %s", n, got, want)
			}
			runtime.ReadMemStats(&after)
			return b.Used, after.TotalAlloc - before.TotalAlloc
		}
		fewSteps, fewBytes := cost(3000)
		if steps, bytes := cost(30_000); steps > 13*fewSteps || bytes > 13*fewBytes {
			t.Errorf("%s: ten times the operations take %d steps instead of %d, and %d bytes instead of %d", want, steps, fewSteps, bytes, fewBytes)
		}
	}
}
