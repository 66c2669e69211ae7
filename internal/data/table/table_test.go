package table

import (
	"slices"
	"testing"
)

func TestRowsBeyondTheEnd(t *testing.T) {
	var tb Table[int64, string]
	tb.Put(2, "c")
	tb.Put(-1, "ignored")
	Insert(&tb, 0, "a")
	tb.Reserve(1)
	tb.Extend(6, "x")
	tb.Reserve(100)
	tb.Truncate(9)
	tb.Truncate(5)
	var got []string
	for _, row := range tb.All() {
		got = append(got, *row)
	}
	if want := []string{"a", "", "", "c", "x"}; !slices.Equal(got, want) || tb.Get(5) != "" || tb.Get(-1) != "" {
		t.Errorf("rows %q, want %q", got, want)
	}
	copied := tb
	tb.Reset()
	tb.Append("new")
	if copied.Get(0) != "a" || tb.Len() != 1 {
		t.Errorf("after Reset the copy begins with %q, and the table has %d rows", copied.Get(0), tb.Len())
	}
}

func TestAGridGrowsInBothDirections(t *testing.T) {
	var g Grid[int]
	g.Put(2, 5, 7)
	if g.Get(2, 5) != 7 || g.Get(2, 6) != 0 || g.Get(1, 5) != 0 || g.Get(3, 0) != 0 {
		t.Errorf("the grid is %v", g)
	}
}
