package javahash

import (
	"iter"
	"math/bits"
	"slices"
)

// Timeline has the keys of Kafka's TimelineHashMap in its iteration order. The zero value is
// empty.
type Timeline struct {
	slots [][]string
	size  int
}

// Add adds a key if it does not exist.
func (t *Timeline) Add(key string) {
	if t.slots == nil {
		t.slots = make([][]string, 2)
	}
	// BaseHashTable applies the load factor in the wrong direction, so most slots have several keys.
	if 3*(t.size+1) > 4*len(t.slots) {
		old := t.slots
		t.slots = make([][]string, 2*len(old))
		for _, slot := range old {
			for _, k := range slot {
				at := t.slot(k)
				t.slots[at] = append(t.slots[at], k)
			}
		}
	}
	if at := t.slot(key); !slices.Contains(t.slots[at], key) {
		t.slots[at] = append(slices.Clip(t.slots[at]), key)
		t.size++
	}
}

// slot is BaseHashTable.findSlot: the highest bits of a product.
func (t *Timeline) slot(key string) int {
	product := uint64(int64(String(key)) * -7046029254386353131)
	return int(product >> (65 - bits.Len(uint(len(t.slots)))))
}

// Remove removes a key.
func (t *Timeline) Remove(key string) {
	if t.slots == nil {
		return
	}
	at := t.slot(key)
	if i := slices.Index(t.slots[at], key); i >= 0 {
		t.slots[at] = slices.Concat(t.slots[at][:i], t.slots[at][i+1:])
		t.size--
	}
}

// Clone returns a copy.
func (t *Timeline) Clone() Timeline { return Timeline{slices.Clone(t.slots), t.size} }

// All returns the keys slot by slot, in each slot the last added first.
func (t *Timeline) All() iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, slot := range t.slots {
			for _, k := range slices.Backward(slot) {
				if !yield(k) {
					return
				}
			}
		}
	}
}
