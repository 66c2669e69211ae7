// Package prefetch asks the processor to load memory that a list will use for its next elements. A simulated run
// appends to hundreds of lists in turn. The processor cannot predict that, and would wait for the main memory at
// each new cache line. The content of a run never depends on this package.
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
