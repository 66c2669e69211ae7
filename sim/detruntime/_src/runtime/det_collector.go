package runtime

import "unsafe"

// detKeep keeps the object at p alive until the bubble ends, if it gets its first weak pointer
// now.
func detKeep(p unsafe.Pointer) {
	if d := detOf(getg()); d != nil && getWeakHandle(p) == nil {
		d.kept = append(d.kept, p)
	}
}

// detFirstGoid is the number of the first goroutine of a bubble in stack traces. The others follow in the
// order of their start.
const detFirstGoid = 1_000_000
