// Package prefetch loads the memory for the next elements of a slice into the CPU cache. A simulated run appends to
// hundreds of slices alternately. The hardware prefetcher cannot predict this pattern, so each new cache line would be
// a cache miss. Prefetching never changes the result of a run.
//
// Not here: memory that is used again (package reuse).
package prefetch

import "unsafe"

// Bytes is the size of the memory that one call prefetches: four cache lines.
const Bytes = 256

// At prefetches the memory from an element of a slice on, if the index is in the slice.
func At[T any](s []T, i int) {
	if i < len(s) {
		load(unsafe.Pointer(&s[i]))
	}
}

// After prefetches the unused capacity that follows the elements of a slice.
func After[T any](s []T) {
	At(s[:cap(s)], len(s))
}
