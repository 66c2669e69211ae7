package prefetch

import "unsafe"

// load prefetches four cache lines. A prefetch never faults, so they may end after the array.
//
//go:noescape
func load(p unsafe.Pointer)
