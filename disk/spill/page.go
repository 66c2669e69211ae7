package spill

import (
	"hash/maphash"
	"reflect"
	"slices"
	"unsafe"
)

// page is up to pageRows rows of a table. The file has their memory as it is.
type page[T any] struct {
	rows    []T       // nil while they are in the file
	stored  Ref       // the rows when they were last stored
	sum     uint64    // their hash: a page that was only read is not written again
	held    []pointer // while the rows are in the file: their pointers, for the garbage collector
	counted int       // bytes with which the page is in the queue of the pool; 0: it is not there
	pool    *Pool
}

// pointer is a pointer that is not nil, with its position in the memory of a page.
type pointer struct {
	to unsafe.Pointer
	at uintptr
}

// grow makes room for another row.
func (p *page[T]) grow() {
	if p.rows == nil {
		p.load()
	}
	p.rows = append(newRows[T](min(4*len(p.rows), pageRows)), p.rows...)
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
	p.pool.loaded = true
	p.count()
	if p.held == nil {
		p.pool.file.Read(p.stored, 0, p.bytes())
		return
	}
	// The garbage collector must see each write of a pointer, so pointers are not copied as bytes.
	p.pool.buf = slices.Grow(p.pool.buf[:0], p.stored.n)[:p.stored.n]
	p.pool.file.Read(p.stored, 0, p.pool.buf)
	for _, x := range p.held {
		clear(p.pool.buf[x.at:][:unsafe.Sizeof(x.to)])
	}
	copy(p.bytes(), p.pool.buf)
	for _, x := range p.held {
		*p.word(x.at) = x.to
	}
	p.held = nil
}

// store moves the rows to the file, if that is possible. In any case the page does not count for its pool any more.
func (p *page[T]) store() {
	p.pool.excess -= p.counted
	p.counted = 0
	if len(p.rows) == 0 {
		return
	}
	b := p.bytes()
	if sum := maphash.Bytes(p.pool.seed, b); sum != p.sum || len(b) != p.stored.n {
		p.pool.file.Free(p.stored)
		p.stored, _ = p.pool.file.Put(b)
		p.sum = sum
	}
	if p.stored.n == 0 {
		return
	}
	for _, first := range p.pool.pointersOf(reflect.TypeFor[T]()) {
		for at := first; at < uintptr(len(b)); at += uintptr(rowSize[T]()) {
			if to := *p.word(at); to != nil {
				p.held = append(p.held, pointer{to, at})
			}
		}
	}
	p.rows = nil
}

// word returns the pointer at a position in the memory of the rows.
func (p *page[T]) word(at uintptr) *unsafe.Pointer {
	return (*unsafe.Pointer)(unsafe.Add(unsafe.Pointer(&p.rows[0]), at))
}

// bytes returns the memory of the rows.
func (p *page[T]) bytes() []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(&p.rows[0])), len(p.rows)*rowSize[T]())
}

func rowSize[T any]() int { return int(unsafe.Sizeof(*new(T))) }
