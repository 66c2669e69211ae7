package spill

import (
	"iter"

	"trial/internal/prefetch"
)

const (
	pageShift = 8
	pageRows  = 1 << pageShift
)

// Table is a list of rows with indexes of type I. Its pages may be in the file of a Pool. Pointers in
// rows stay in memory, with their targets. The zero Table is empty and keeps everything in memory.
type Table[I ~int | ~int32 | ~int64, T any] struct {
	pages []*page[T]
	n     I
	pool  *Pool
}

// In returns an empty table in a pool.
func In[I ~int | ~int32 | ~int64, T any](p *Pool) Table[I, T] { return Table[I, T]{pool: p} }

// Use sets the pool for the pages that are added from now on.
func (t *Table[I, T]) Use(p *Pool) { t.pool = p }

// Reset makes the table empty, without a change of its copies.
func (t *Table[I, T]) Reset() { *t = Table[I, T]{pool: t.pool} }

// All returns the indexes and the rows, in order. It calls Pool.Trim before each row.
func (t *Table[I, T]) All() iter.Seq2[I, *T] {
	return func(yield func(I, *T) bool) {
		for i := I(0); i < t.n; i++ {
			t.pool.Trim()
			if !yield(i, t.At(i)) {
				return
			}
		}
	}
}

// Len is the number of rows.
func (t *Table[I, T]) Len() I { return t.n }

// At returns a row. The pointer is valid until the next Append or Pool.Trim.
func (t *Table[I, T]) At(i I) *T {
	p := t.pages[i>>pageShift]
	if p.rows == nil {
		p.load()
	}
	return &p.rows[i&(pageRows-1)]
}

// Get returns a copy of a row, or the zero row if the index is outside the table.
func (t *Table[I, T]) Get(i I) (row T) {
	if i < 0 || i >= t.n {
		return row
	}
	return *t.At(i)
}

// Append adds a row.
func (t *Table[I, T]) Append(row T) {
	if t.n&(pageRows-1) == 0 {
		t.addPage()
	}
	p := t.pages[len(t.pages)-1]
	if len(p.rows) == cap(p.rows) {
		p.grow()
	}
	p.rows = append(p.rows, row)
	prefetch.After(p.rows)
	t.n++
}

// Extend appends copies of a row until the table has at least n rows.
func (t *Table[I, T]) Extend(n I, row T) {
	for t.n < n {
		t.Append(row)
	}
}

// Put stores a row at an index, after zero rows if the table is shorter. It ignores a negative index.
func (t *Table[I, T]) Put(i I, row T) {
	switch {
	case i >= t.n:
		var zero T
		t.Extend(i, zero)
		t.Append(row)
	case i >= 0:
		*t.At(i) = row
	}
}

// Insert adds a row before index i.
func (t *Table[I, T]) Insert(i I, row T) {
	t.Append(row)
	for k := t.n - 1; k > i; k-- {
		*t.At(k) = *t.At(k - 1)
	}
	*t.At(i) = row
}

// Truncate removes the rows from index n on.
func (t *Table[I, T]) Truncate(n I) {
	if n >= t.n {
		return
	}
	kept := (n + pageRows - 1) >> pageShift
	for _, p := range t.pages[kept:] {
		if p.stored.n > 0 {
			p.pool.file.Free(p.stored)
		}
		p.rows, p.stored, p.held = nil, Ref{}, nil
	}
	t.pages, t.n = t.pages[:kept], n
	if rest := n & (pageRows - 1); rest > 0 {
		t.At(n - 1)
		t.pages[kept-1].rows = t.pages[kept-1].rows[:rest]
	}
}

// addPage adds an empty page. The first one starts small, because most tables of a short run are.
func (t *Table[I, T]) addPage() {
	rows := pageRows
	if t.n == 0 {
		rows = pageRows / 64
	}
	p := &page[T]{rows: newRows[T](rows), pool: t.pool}
	p.count()
	t.pages = append(t.pages, p)
}
