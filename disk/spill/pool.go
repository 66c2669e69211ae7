package spill

import (
	"hash/maphash"
	"reflect"
)

// Pool limits the memory of some tables. A nil Pool keeps everything in memory.
type Pool struct {
	file         *File
	excess       int       // bytes of the pages in queue, minus the limit
	queue        []anyPage // the pages in memory, oldest first
	loads, steps int64     // calls of Trim after a page was read, and all calls, since the last comparison
	loaded       bool      // a page was read since the last call
	grown        int       // see maxGrowth
	buf          []byte    // for pages with pointers
	seed         maphash.Seed
	pointers     map[reflect.Type][]uintptr
}

// anyPage is a page with rows of any type.
type anyPage interface {
	store()
	release()
}

// NewPool returns a pool that stores pages in the file; nil if f is nil.
func (f *File) NewPool() *Pool {
	if f == nil {
		return nil
	}
	p := &Pool{file: f, excess: -f.limit, seed: maphash.MakeSeed()}
	f.pools = append(f.pools, p)
	return p
}

// Trim moves the oldest pages to the file until the others are within the limit. Pages leave the memory only here.
// After Trim the caller must not write through a pointer to a row that it got before. Such a pointer
// still shows the row as it was.
func (p *Pool) Trim() {
	if p == nil {
		return
	}
	if p.steps++; p.excess > 0 {
		p.trim()
	}
}

// The limit of a pool grows if its user needs more pages at a time, for example one for each of 1,000 partitions.
const (
	manyLoads    = 64 // loads after which the pool compares them with the calls of Trim
	stepsPerLoad = 8  // with fewer calls the limit grows
	maxGrowth    = 8  // it grows by at most this many times the limit of the file
)

func (p *Pool) trim() {
	if p.loaded {
		p.loads, p.loaded = p.loads+1, false
	}
	if p.loads >= manyLoads {
		if p.steps < stepsPerLoad*p.loads && p.grown < maxGrowth {
			p.grown++
			p.excess -= p.file.limit
		}
		p.loads, p.steps = 0, 0
	}
	for p.excess > 0 && len(p.queue) > 0 {
		p.queue[0].store()
		p.queue[0] = nil
		p.queue = p.queue[1:]
	}
}

// pointersOf returns the positions of the pointers in a value of a type.
func (p *Pool) pointersOf(t reflect.Type) []uintptr {
	list, found := p.pointers[t]
	if !found {
		if p.pointers == nil {
			p.pointers = map[reflect.Type][]uintptr{}
		}
		list = appendPointers(nil, t, 0)
		p.pointers[t] = list
	}
	return list
}

func appendPointers(list []uintptr, t reflect.Type, at uintptr) []uintptr {
	switch t.Kind() {
	case reflect.Struct:
		for f := range t.Fields() {
			list = appendPointers(list, f.Type, at+f.Offset)
		}
	case reflect.Array:
		for i := range t.Len() {
			list = appendPointers(list, t.Elem(), at+uintptr(i)*t.Elem().Size())
		}
	case reflect.Pointer, reflect.UnsafePointer, reflect.Slice, reflect.String, reflect.Map, reflect.Func, reflect.Chan:
		list = append(list, at) // the pointer is the first word
	case reflect.Interface:
		list = append(list, at, at+t.Size()/2)
	}
	return list
}
