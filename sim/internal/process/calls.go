package process

import (
	"encoding/binary"
	"iter"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"unsafe"
)

// This file finds and redirects the direct calls in the running program's machine code. With Go's own runtime, there is no other way
// to replace the clock or os.Exit.

// Call is a call instruction.
type Call struct {
	At     uintptr
	Callee *runtime.Func
}

// CallsFrom returns the calls of a function, and those of the callees that follow accepts. It knows amd64 and arm64.
func CallsFrom(function any, follow func(*runtime.Func) bool) iter.Seq[Call] {
	return func(yield func(Call) bool) {
		start := reflect.ValueOf(function).UnsafePointer()
		todo, seen := []uintptr{uintptr(start)}, map[uintptr]bool{}
		for i := 0; i < len(todo); i++ {
			for pc := todo[i]; runtime.FuncForPC(pc).Entry() == todo[i]; pc++ {
				target := targetOf(unsafe.Add(start, pc-uintptr(start)))
				callee := runtime.FuncForPC(target)
				if callee == nil || callee.Entry() != target { // these bytes belong to other instructions
					continue
				}
				if !yield(Call{pc, callee}) {
					return
				}
				if !seen[target] && follow(callee) {
					todo, seen[target] = append(todo, target), true
				}
			}
		}
	}
}

// On amd64, a call or a jump is an opcode and an offset.
const call, callSize = 0xe8, 5

// targetOf returns the address that an instruction calls, or 0.
func targetOf(code unsafe.Pointer) uintptr {
	b, pc := (*[callSize]byte)(code), uintptr(code)
	switch {
	case runtime.GOARCH == "amd64" && b[0] == call:
		return pc + callSize + uintptr(int32(binary.LittleEndian.Uint32(b[1:])))
	case runtime.GOARCH == "arm64" && pc%4 == 0 && b[3]>>2 == 0b100101:
		return pc + uintptr(int32(binary.LittleEndian.Uint32(b[:])<<6)>>4)
	}
	return 0
}

// Redirect makes some functions of a package call hook in place of callee, a function of that package with the same signature.
// hook must not be a closure, and finds the callee in original. Redirect reports whether it has changed all callers, which needs
// linux/amd64.
func Redirect[F any](callee string, hook F, original *atomic.Pointer[F], callers ...any) bool {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		return false
	}
	pkg, _, _ := strings.Cut(callee, ".")
	var sites []uintptr
	for _, caller := range callers {
		before := len(sites)
		for c := range CallsFrom(caller, func(f *runtime.Func) bool { return strings.HasPrefix(f.Name(), pkg+".") }) {
			if c.Callee.Name() == callee {
				code := new(c.Callee.Entry()) // a func value points to the address of its code
				original.Store((*F)(unsafe.Pointer(&code)))
				sites = append(sites, c.At)
			}
		}
		if len(sites) == before {
			return false
		}
	}
	return !slices.ContainsFunc(sites, func(at uintptr) bool { return !patch(at, call, hook) })
}

// patch overwrites the instruction at an address with a call of a function or a jump to it, and reports whether it could.
func patch(at uintptr, opcode byte, function any) bool {
	memory, err := os.OpenFile("/proc/self/mem", os.O_WRONLY, 0) // as for a debugger, it ignores that code is read-only
	if err != nil {
		return false
	}
	defer memory.Close()
	offset := reflect.ValueOf(function).Pointer() - (at + callSize)
	_, err = memory.WriteAt(binary.LittleEndian.AppendUint32([]byte{opcode}, uint32(offset)), int64(at))
	return err == nil
}
