//go:build !detruntime

package memory

import "unsafe"

// Go's own runtime shows no memory.

func objectAt(unsafe.Pointer) ([]byte, []uintptr, bool)         { return nil, nil, false }
func bytesAt(_, _ uintptr) []byte                               { return nil }
func stacksOfProcesses() [][]uintptr                            { return nil }
func eachPointer([]byte, func(uintptr, unsafe.Pointer, string)) {}
func overwrite(_, _ []byte)                                     {}
