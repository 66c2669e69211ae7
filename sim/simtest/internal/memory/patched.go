//go:build detruntime

package memory

import "unsafe"

// sim/detruntime/_src/runtime/det_memory.go describes these functions.

//go:linkname objectAt runtime.detObject
func objectAt(p unsafe.Pointer) (object []byte, stack []uintptr, ofProcess bool)

//go:linkname bytesAt runtime.detBytesAt
func bytesAt(address, size uintptr) []byte

//go:linkname stacksOfProcesses runtime.detStacks
func stacksOfProcesses() [][]uintptr

//go:linkname eachPointer runtime.detPointers
func eachPointer(block []byte, f func(slot uintptr, to unsafe.Pointer, text string))

//go:linkname overwrite runtime.detCopy
func overwrite(block, from []byte)
