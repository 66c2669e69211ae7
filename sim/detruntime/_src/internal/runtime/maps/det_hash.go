package maps

import (
	"internal/abi"
	"unsafe"
)

//go:linkname detSeed
func detSeed() uint64

//go:linkname detPtrID
func detPtrID(p unsafe.Pointer) uint64

//go:linkname detHasPtr
func detHasPtr(t *abi.Type) bool

//go:linkname detKeyHash
func detKeyHash(t *abi.Type, p unsafe.Pointer, h uintptr) uintptr

// detHash replaces typ.Hasher. It hashes object numbers instead of addresses, so that the
// order of a map with pointers as keys is the same in every process.
func detHash(typ *abi.MapType, key unsafe.Pointer, seed uintptr) uintptr {
	switch typ.Key.Kind() {
	case abi.Pointer, abi.Chan, abi.UnsafePointer:
		id := detPtrID(*(*unsafe.Pointer)(key))
		return typ.Hasher(abi.NoEscape(unsafe.Pointer(&id)), seed)
	case abi.Struct, abi.Array:
		if typ.Key.PtrBytes != 0 && detHasPtr(typ.Key) {
			return detKeyHash(typ.Key, key, seed)
		}
	}
	return typ.Hasher(key, seed)
}
