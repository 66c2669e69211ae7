package covering

import (
	"fmt"
	"math/bits"
	"testing"

	"trial/engine"
)

func TestFewRowsHaveAllTuplesWithoutAConflict(t *testing.T) {
	sizes := []int{4, 3, 4, 2, 3}
	conflicts := func(a, b Value) bool { return a == Value{0, 3} && b.Dimension == 2 }
	for strength, mostRows := range map[int]int{2: 18, 3: 56} {
		note := func(tuples map[string]bool, r Row) {
			for chosen := range uint(1 << len(r)) {
				text, sum := "", 0
				for d, index := range r {
					if chosen>>d&1 == 1 {
						text, sum = text+fmt.Sprint(Value{d, index}), sum+index
					}
				}
				if bits.OnesCount(chosen) == strength && sum > 0 {
					tuples[text] = true
				}
			}
		}
		want, got := map[string]bool{}, map[string]bool{}
		for n := range 4 * 3 * 4 * 2 * 3 {
			if r := (Row{n % 4, n / 4 % 3, n / 12 % 4, n / 48 % 2, n / 96}); r[0] != 3 || r[2] == 0 {
				note(want, r)
			}
		}
		a := New(sizes, strength, conflicts)
		missing := a.Missing()
		rows := a.Complete(engine.NewStream(1, "test"))
		for _, r := range rows {
			note(got, r)
		}
		if fmt.Sprint(got) != fmt.Sprint(want) || missing != len(want) || len(rows) > mostRows {
			t.Errorf("strength %d: %d rows have %d of %d tuples, and %d were missing", strength, len(rows), len(got), len(want), missing)
		}
	}
}

func TestFewerDimensionsThanTheStrength(t *testing.T) {
	for want, sizes := range [][]int{nil, {2}, {3}, {2, 2}} {
		rows := New(sizes, 3, func(_, _ Value) bool { return false }).Complete(engine.NewStream(1, "test"))
		if len(rows) != want {
			t.Errorf("%v: %v", sizes, rows)
		}
	}
}
