package memory

import (
	"slices"
	"unsafe"
)

// Erase changes the texts of some holders. blot must keep the length of a text. Each holder gets a copy, so that the text stays as it
// is for all others. For the same reason, Erase leaves out the objects that a fake leads to.
func (h *Heap) Erase(roots []unsafe.Pointer, holders []Holder, blot func(text string) string) {
	defer h.begin()()
	all, ofFakes := h.shared(roots), h.newWalk()
	ofFakes.todo = slices.DeleteFunc(slices.Clone(all), func(o object) bool { return !h.isWrittenFake(o) })
	ofFakes.rest()
	for _, o := range all {
		begin := uintptr(unsafe.Pointer(unsafe.SliceData(o.bytes)))
		if ofFakes.seen[begin] {
			continue
		}
		eachPointer(o.bytes, func(slot uintptr, to unsafe.Pointer, text string) {
			other := blot(text)
			if other == text || !slices.Contains(holders, h.holderOf(o, to)) {
				return
			}
			block, _, _ := objectAt(to) // a slice may have the capacity of all of it
			own := make([]byte, max(len(block), len(other)))
			copy(own, other)
			*(*unsafe.Pointer)(unsafe.Pointer(&o.bytes[slot-begin])) = unsafe.Pointer(&own[0])
		})
	}
}
