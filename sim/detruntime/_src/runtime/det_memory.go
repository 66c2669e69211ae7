package runtime

import (
	"internal/goarch"
	"unsafe"
)

// detExamined reports whether this process exists for one run whose memory is examined. The profiler then has the stack of each object.
func detExamined() bool { return MemProfileRate == 1 && detOneRun() }

// detOfProcess marks the size in the profile of an object that a simulated process has made. All real sizes are even.
const detOfProcess = 1

var detLastSleep **byte

// detProfileSleep gives the profiler the stack of a sleep, as a new timer does.
func detProfileSleep() {
	if detExamined() {
		detLastSleep = new(*byte)
	}
}

// detObject returns the object of the heap that contains p, or nil, with the stack of its allocation.
//
//go:linkname detObject
func detObject(p unsafe.Pointer) (object []byte, stack []uintptr, ofProcess bool) {
	span := spanOfHeap(uintptr(p))
	if span == nil {
		return nil, nil, false
	}
	offset := span.objIndex(uintptr(p)) * span.elemsize
	mp := acquirem()
	span.ensureSwept()
	lock(&span.speciallock)
	for s := span.specials; s != nil && uintptr(s.offset) < offset+span.elemsize; s = s.next {
		if s.kind == _KindSpecialProfile && uintptr(s.offset) >= offset {
			b := (*specialprofile)(unsafe.Pointer(s)).b
			stack, ofProcess = b.stk(), b.size&detOfProcess != 0
		}
	}
	unlock(&span.speciallock)
	releasem(mp)
	return detBytesAt(span.base()+offset, span.elemsize), stack, ofProcess
}

//go:linkname detBytesAt
func detBytesAt(address, size uintptr) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(address)), size)
}

// detStacks returns the stacks of all allocations and sleeps of simulated processes.
//
//go:linkname detStacks
func detStacks() (all [][]uintptr) {
	for b := (*bucket)(mbuckets.Load()); b != nil; b = b.allnext {
		if b.size&detOfProcess != 0 {
			all = append(all, b.stk())
		}
	}
	return all
}

// detSlots calls f with the address of each pointer in an object of the heap, or in a part of the static memory. nil stands for all of that.
func detSlots(block []byte, f func(slot, end uintptr)) {
	from := uintptr(unsafe.Pointer(unsafe.SliceData(block)))
	to := from + uintptr(len(block))
	if block == nil {
		to = ^uintptr(0)
	} else if span := spanOfHeap(from); span != nil && !span.spanclass.noscan() {
		for rest, slot := span.typePointersOfUnchecked(from).next(to); slot != 0; rest, slot = rest.next(to) {
			f(slot, to)
		}
	}
	scan := func(start, end uintptr, mask bitvector) {
		for slot := alignUp(max(from, start), goarch.PtrSize); slot < min(to, end); slot += goarch.PtrSize {
			if i := (slot - start) / goarch.PtrSize; i < uintptr(mask.n) && mask.ptrbit(i) != 0 {
				f(slot, min(to, end))
			}
		}
	}
	m := &firstmoduledata
	scan(m.data, m.edata, m.gcdatamask)
	scan(m.bss, m.ebss, m.gcbssmask)
	KeepAlive(block)
}

// detPointers calls f for those pointers of detSlots that lead to the heap or into the binary. text is what the pointer and the next
// word give as a string, if they can be one.
//
//go:linkname detPointers
func detPointers(block []byte, f func(slot uintptr, to unsafe.Pointer, text string)) {
	detSlots(block, func(slot, end uintptr) {
		p, room := *(*unsafe.Pointer)(unsafe.Pointer(slot)), uintptr(1) // a string of one byte is never in the heap
		if span := spanOfHeap(uintptr(p)); span != nil {
			room = span.base() + (span.objIndex(uintptr(p))+1)*span.elemsize - uintptr(p)
		} else if uintptr(p) < firstmoduledata.text || uintptr(p) >= firstmoduledata.end {
			return
		}
		text := ""
		if next := slot + goarch.PtrSize; next < end {
			if n := *(*uintptr)(unsafe.Pointer(next)); n <= room {
				text = unsafe.String((*byte)(p), n)
			}
		}
		f(slot, p, text)
	})
}

// detCopy is copy for a block of detSlots. The caller keeps alive what the pointers in from lead to.
//
//go:linkname detCopy
func detCopy(block, from []byte) {
	detSlots(block, func(slot, _ uintptr) {
		p := (*unsafe.Pointer)(unsafe.Pointer(slot))
		atomicstorep(unsafe.Pointer(p), *p) // its write barrier shows the old pointer to the collector
	})
	copy(block, from)
}
