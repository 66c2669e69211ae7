package spill

import (
	"hash/maphash"
	"iter"
	"reflect"
	"unsafe"
)

const (
	pageShift = 8
	pageRows  = 1 << pageShift
)

// Table is a list of rows with indexes of type I. Its pages may be in the file of a Pool. A page with a pointer
// that is not nil stays in memory. The zero Table is empty and keeps everything in memory.
type Table[I ~int | ~int32 | ~int64, T any] struct {
	pages []*page[T]
	n     I
	pool  *Pool
}

type page[T any] struct {
	rows    []T    // nil while they are in the file
	stored  Ref    // the rows when they were last stored
	sum     uint64 // their hash: a page that was only read is not written again
	counted int    // bytes with which the page is in the queue of the pool; 0: it is not there
	pool    *Pool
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
		p.rows, p.stored = nil, Ref{}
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
		rows = pageRows / 32
	}
	p := &page[T]{rows: make([]T, 0, rows), pool: t.pool}
	p.count()
	t.pages = append(t.pages, p)
}

// grow makes room for another row.
func (p *page[T]) grow() {
	if p.rows == nil {
		p.load()
	}
	p.rows = append(make([]T, 0, min(4*len(p.rows), pageRows)), p.rows...)
	p.count()
}

// count updates the size of the page in its pool.
func (p *page[T]) count() {
	if p.pool == nil {
		return
	}
	if p.counted == 0 {
		p.pool.queue = append(p.pool.queue, p)
	}
	size := cap(p.rows) * rowSize[T]()
	p.pool.excess += size - p.counted
	p.counted = size
}

func (p *page[T]) load() {
	p.rows = make([]T, p.stored.n/rowSize[T]())
	p.pool.loads++
	p.pool.file.Read(p.stored, 0, p.bytes())
	p.count()
}

// store moves the rows to the file, if that is possible. In any case the page does not count for its pool any more.
func (p *page[T]) store() {
	p.pool.excess -= p.counted
	p.counted = 0
	if len(p.rows) == 0 || p.hasPointers() {
		return
	}
	b := p.bytes()
	if sum := maphash.Bytes(p.pool.seed, b); sum != p.sum || len(b) != p.stored.n {
		p.pool.file.Free(p.stored)
		p.stored, _ = p.pool.file.Put(b)
		p.sum = sum
	}
	if p.stored.n > 0 {
		p.rows = nil
	}
}

// hasPointers reports whether a row refers to other memory. The garbage collector would not see that in the file.
func (p *page[T]) hasPointers() bool {
	for _, at := range p.pool.pointersOf(reflect.TypeFor[T]()) {
		for i := range p.rows {
			if *(*unsafe.Pointer)(unsafe.Add(unsafe.Pointer(&p.rows[i]), at)) != nil {
				return true
			}
		}
	}
	return false
}

// bytes returns the memory of the rows.
func (p *page[T]) bytes() []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(&p.rows[0])), len(p.rows)*rowSize[T]())
}

func rowSize[T any]() int { return int(unsafe.Sizeof(*new(T))) }
