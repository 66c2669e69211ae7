//go:build linux && (amd64 || arm64)

package lessgc

import (
	"runtime"
	"syscall"
)

// madvHugepage is MADV_HUGEPAGE.
const madvHugepage = 14

// useHugePages asks the kernel for transparent huge pages in the part of the heap that simulated runs
// fill between two collections. Each run writes tens of MB of new memory, and with small pages that costs
// a page fault or a miss in the TLB for every 4 kB. Go does not ask for huge pages itself, and most
// distributions give them only on request. Memory that is not used stays unmapped.
func useHugePages(size int) {
	_ = syscall.Madvise(make([]byte, size), madvHugepage) // without them a run is only slower
	runtime.GC()                                          // the heap uses these addresses from now on
}
