package spill

import (
	"reflect"
	"sync"

	"trial/internal/reuse"
)

// spareRows has the memory of full pages that nobody uses any more: a *reuse.Slices[T] for each type of row.
// The tables of all runs use it.
var spareRows sync.Map

// spareLimit is the number of bytes that are kept for each type, see reuse.Slices.
const spareLimit = 2 << 20

func sparesOf[T any]() *reuse.Slices[T] {
	s, found := spareRows.Load(reflect.TypeFor[T]())
	if !found {
		s, _ = spareRows.LoadOrStore(reflect.TypeFor[T](), new(reuse.Slices[T]))
	}
	return s.(*reuse.Slices[T])
}

// newRows returns an empty list with room for n rows.
func newRows[T any](n int) []T {
	if n == pageRows {
		if rows := sparesOf[T]().Get(); rows != nil {
			return rows
		}
	}
	return make([]T, 0, n)
}

// release keeps the memory of a page for another one. Nothing may refer to its rows.
func (p *page[T]) release() {
	if cap(p.rows) != pageRows {
		return
	}
	if p.pool != nil && len(p.pool.pointersOf(reflect.TypeFor[T]())) > 0 {
		clear(p.rows[:pageRows]) // else their targets would stay in memory
	}
	sparesOf[T]().Put(p.rows, spareLimit)
	p.rows = nil
}

// Recycle is Truncate(0) for a table that is filled again and again. Nothing may refer to its rows.
func (t *Table[I, T]) Recycle() {
	for _, p := range t.pages {
		p.release()
	}
	t.Truncate(0)
}
