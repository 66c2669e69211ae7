// Package table has the lists of the checkers that are indexed by an offset or an id.
//
// Not here: the meaning of a row.
package table

import (
	"iter"
	"slices"

	"trial/internal/data/prefetch"
)

// Table is a slice with indexes of type I, which may be read and written beyond its end. The zero Table is empty.
type Table[I ~int | ~int32 | ~int64, T any] struct{ rows []T }

// Len is the number of rows.
func (t *Table[I, T]) Len() I { return I(len(t.rows)) }

// At returns a row. The pointer is valid until the next row is added.
func (t *Table[I, T]) At(i I) *T { return &t.rows[i] }

// Get returns a copy of a row, or the zero row if the index is outside the table.
func (t *Table[I, T]) Get(i I) (row T) {
	if i < 0 || i >= t.Len() {
		return row
	}
	return t.rows[i]
}

// All returns the indexes and the rows, in order.
func (t *Table[I, T]) All() iter.Seq2[I, *T] {
	return func(yield func(I, *T) bool) {
		for i := I(0); i < t.Len() && yield(i, &t.rows[i]); i++ {
		}
	}
}

// Append adds a row.
func (t *Table[I, T]) Append(row T) {
	if n := len(t.rows); n == cap(t.rows) {
		t.rows = slices.Grow(t.rows, max(n, 4)) // append alone would copy a long table about four times as often
	}
	t.rows = append(t.rows, row)
	prefetch.After(t.rows)
}

// Reserve makes room for n rows in all.
func (t *Table[I, T]) Reserve(n I) { t.rows = slices.Grow(t.rows, max(int(n-t.Len()), 0)) }

// Extend appends copies of a row until the table has at least n rows.
func (t *Table[I, T]) Extend(n I, row T) {
	if n > I(cap(t.rows)) {
		t.Reserve(max(n, 2*t.Len(), 4))
	}
	for t.Len() < n {
		t.rows = append(t.rows, row)
	}
}

// Put stores a row at an index, after zero rows if the table is shorter. It ignores a negative index.
func (t *Table[I, T]) Put(i I, row T) {
	if i >= 0 {
		var zero T
		t.Extend(i+1, zero)
		t.rows[i] = row
	}
}

// Insert adds a row before index i. It is not a method, because each package that can reach a Table compiles all its methods.
func Insert[I ~int | ~int32 | ~int64, T any](t *Table[I, T], i I, row T) {
	t.rows = slices.Insert(t.rows, int(i), row)
}

// Truncate removes the rows from index n on.
func (t *Table[I, T]) Truncate(n I) { t.rows = t.rows[:min(n, t.Len())] }

// Reset makes the table empty, without a change of its copies.
func (t *Table[I, T]) Reset() { t.rows = nil }
