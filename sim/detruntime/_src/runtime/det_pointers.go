package runtime

import (
	"internal/abi"
	"internal/runtime/atomic"
	"internal/runtime/sys"
	"unsafe"
)

// specialDetID stores the number of an object in its span. It is freed with the object.
type specialDetID struct {
	_       sys.NotInHeap
	special special
	id      uint64
}

// detIDs counts the objects that got a number outside deterministic bubbles.
var detIDs atomic.Uint64

// detPtrID returns a number for the object at p that does not depend on its address. Objects
// are numbered in the order in which they are hashed for the first time.
func detPtrID(p unsafe.Pointer) uint64 { return detFindPtrID(p, true) }

// detKnownPtrID returns zero if the object at p has no number yet.
func detKnownPtrID(p unsafe.Pointer) uint64 { return detFindPtrID(p, false) }

func detFindPtrID(p unsafe.Pointer, add bool) uint64 {
	span := spanOfHeap(uintptr(p))
	if span == nil {
		return uint64(uintptr(p)) // a global variable: its address is a constant of the binary
	}
	mp := acquirem()
	span.ensureSwept()
	offset := uintptr(p) - span.base()
	lock(&span.speciallock)
	iter, exists := span.specialFindSplicePoint(offset, _KindSpecialDetID)
	var id uint64
	if exists {
		id = (*specialDetID)((unsafe.Pointer)(*iter)).id
	} else if add {
		if d := detOf(mp.curg); d != nil {
			d.ids++
			id = 1<<62 + d.ids
		} else {
			id = 1<<61 + detIDs.Add(1)
		}
		lock(&mheap_.speciallock)
		s := (*specialDetID)(mheap_.detIDAlloc.alloc())
		unlock(&mheap_.speciallock)
		s.id = id
		s.special.kind = _KindSpecialDetID
		s.special.offset = offset
		s.special.next = *iter
		*iter = (*special)(unsafe.Pointer(s))
		spanHasSpecials(span)
	}
	unlock(&span.speciallock)
	releasem(mp)
	return id
}

// detAddress returns the address that a bubble prints for p.
//
//go:linkname detAddress
func detAddress(p unsafe.Pointer) uintptr {
	if !detOn() || spanOfHeap(uintptr(p)) == nil {
		return uintptr(p)
	}
	id := detPtrID(p)
	return uintptr(id>>61<<28 + id<<4)
}

// detHasPtr reports whether the hash of a key of type t depends on addresses. Interfaces
// are not included: the edits of interhash and nilinterhash treat their contents.
func detHasPtr(t *_type) bool {
	if t.PtrBytes == 0 {
		return false
	}
	switch t.Kind() {
	case abi.Pointer, abi.Chan, abi.UnsafePointer:
		return true
	case abi.Array:
		a := (*arraytype)(unsafe.Pointer(t))
		return a.Len > 0 && detHasPtr(a.Elem)
	case abi.Struct:
		s := (*structtype)(unsafe.Pointer(t))
		for i := range s.Fields {
			if detHasPtr(s.Fields[i].Typ) {
				return true
			}
		}
	}
	return false
}

// detKeyHash is typehash with object numbers instead of addresses.
func detKeyHash(t *_type, p unsafe.Pointer, h uintptr) uintptr {
	switch t.Kind() {
	case abi.Pointer, abi.Chan, abi.UnsafePointer:
		id := detPtrID(*(*unsafe.Pointer)(p))
		return memhash64(noescape(unsafe.Pointer(&id)), h)
	case abi.Array:
		a := (*arraytype)(unsafe.Pointer(t))
		for i := uintptr(0); i < a.Len; i++ {
			h = detKeyHash(a.Elem, add(p, i*a.Elem.Size_), h)
		}
		return h
	case abi.Struct:
		s := (*structtype)(unsafe.Pointer(t))
		for i := range s.Fields {
			if f := &s.Fields[i]; !f.Name.IsBlank() {
				h = detKeyHash(f.Typ, add(p, f.Offset), h)
			}
		}
		return h
	}
	return typehash(t, p, h)
}

func detTypehash(t *_type, p unsafe.Pointer, h uintptr) uintptr {
	if detHasPtr(t) {
		return detKeyHash(t, p, h)
	}
	return typehash(t, p, h)
}

// detMapHash hashes a key as a map of type t does.
//
//go:linkname detMapHash
func detMapHash(t *_type, p unsafe.Pointer, h uintptr) uintptr {
	m := (*abi.MapType)(unsafe.Pointer(t))
	if detHasPtr(m.Key) {
		return detKeyHash(m.Key, p, h)
	}
	return m.Hasher(p, h)
}

//go:linkname maps_detPtrID internal/runtime/maps.detPtrID
func maps_detPtrID(p unsafe.Pointer) uint64 { return detPtrID(p) }

//go:linkname maps_detHasPtr internal/runtime/maps.detHasPtr
func maps_detHasPtr(t *_type) bool { return detHasPtr(t) }

//go:linkname maps_detKeyHash internal/runtime/maps.detKeyHash
func maps_detKeyHash(t *_type, p unsafe.Pointer, h uintptr) uintptr { return detKeyHash(t, p, h) }
