// Package reuse keeps the memory of ended runs for later ones, so that a program with many runs does not
// allocate and clear the same large arrays for each of them. The content of a run never depends on it.
//
// Not here: memory that is used again within a run (engine.Pool).
package reuse

import (
	"runtime"
	"sync"
	"sync/atomic"
	"unsafe"
)

// stack is a list for all goroutines. A sync.Pool would lose its content with the next garbage collections, and
// whenever a run continues on another processor. No call waits: if the list is in use, the caller gets nothing or
// its value is dropped.
type stack[T any] struct {
	mu    sync.Mutex
	items []sized[T]
	size  int // sum of the sizes of items
}

type sized[T any] struct {
	item T
	size int
}

func (s *stack[T]) pop() (item T) {
	if !s.mu.TryLock() {
		return item
	}
	defer s.mu.Unlock()
	if n := len(s.items) - 1; n >= 0 {
		item, s.size = s.items[n].item, s.size-s.items[n].size
		s.items[n] = sized[T]{}
		s.items = s.items[:n]
	}
	return item
}

// push adds an item if the sum of the sizes stays within the limit, and reports whether it did.
func (s *stack[T]) push(item T, size, limit int) bool {
	if !s.mu.TryLock() {
		return false
	}
	defer s.mu.Unlock()
	if size > limit-s.size {
		return false
	}
	s.items, s.size = append(s.items, sized[T]{item, size}), s.size+size
	return true
}

// Slices keeps slices that nobody uses any more. All goroutines may use it. The zero Slices is empty.
type Slices[T any] struct{ stack stack[[]T] }

// Get returns an empty slice, perhaps with capacity.
func (s *Slices[T]) Get() []T { return s.stack.pop() }

// Put takes a slice, unless all slices together would have more than limit bytes for each processor. Nothing may
// refer to its elements.
func (s *Slices[T]) Put(b []T, limit int) {
	if cap(b) > 0 {
		s.stack.push(b[:0], cap(b)*int(unsafe.Sizeof(b[0])), limit*processors)
	}
}

// processors is about the number of runs at a time. Its maximum keeps the limits within 32 bits.
var processors = min(runtime.GOMAXPROCS(0), 32)

// Values keeps values that nobody uses any more. All goroutines may use it. The zero Values is empty.
type Values[T any] struct {
	stack stack[*T]
	more  sync.Pool // for goroutines that find the stack in use, because a new value is expensive
}

// Get returns a value as it was when Put got it, or a new zero value.
func (v *Values[T]) Get() *T {
	if p := v.stack.pop(); p != nil {
		return p
	}
	if p, ok := v.more.Get().(*T); ok {
		return p
	}
	return new(T)
}

// ChannelHolder is a value with parts that contain channels, such as the encoders of zstd.
type ChannelHolder interface {
	// DropChannels removes these parts.
	DropChannels()
}

var inBubbles atomic.Bool

// UseBubbles says that this process has bubbles of testing/synctest. A channel that was made in a bubble ends the
// process if it is used outside of it, so Values keeps no channels from now on.
func UseBubbles() { inBubbles.Store(true) }

// Put takes a value.
func (v *Values[T]) Put(p *T) {
	if h, ok := any(p).(ChannelHolder); ok && inBubbles.Load() {
		h.DropChannels()
	}
	if !v.stack.push(p, 1, processors) {
		v.more.Put(p)
	}
}
