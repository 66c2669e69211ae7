package javahash

import (
	"iter"
	"math/bits"
)

const (
	defaultCapacity = 16
	longBucket      = 8  // with this many keys in a bucket, the next key makes a small table grow
	treeCapacity    = 64 // from this capacity on a table is not small
)

// Map is a java.util.HashMap.
type Map[K comparable, V any] struct {
	hash      func(K) int32
	nodes     map[K]*node[K, V]
	table     []bucket[K, V]
	threshold int // before there is a table: its initial capacity
}

type node[K comparable, V any] struct {
	key            K
	value          V
	hash           uint32
	previous, next *node[K, V]
}

type bucket[K comparable, V any] struct{ first, last *node[K, V] }

// NewMap returns the equivalent of new HashMap().
func NewMap[K comparable, V any](hash func(K) int32) *Map[K, V] {
	return NewMapOf[K, V](hash, defaultCapacity)
}

// NewMapOf returns the equivalent of new HashMap(initialCapacity).
func NewMapOf[K comparable, V any](hash func(K) int32, capacity int) *Map[K, V] {
	return &Map[K, V]{hash: hash, nodes: make(map[K]*node[K, V], capacity), threshold: powerOfTwo(capacity)}
}

// powerOfTwo returns the smallest power of two that is at least n (HashMap.tableSizeFor).
func powerOfTwo(n int) int {
	if n <= 1 {
		return 1
	}
	return 1 << bits.Len(uint(n-1))
}

// Capacity returns n / 0.75 + 1, the capacity that Java code requests for n keys.
func Capacity(n int) int { return n*4/3 + 1 }

// CapacityFor returns the initial capacity that HashSet(Collection) uses for n keys.
func CapacityFor(n int) int { return max(Capacity(n), defaultCapacity) }

// Len returns the number of keys.
func (m *Map[K, V]) Len() int { return len(m.nodes) }

// Has reports whether the map has a key.
func (m *Map[K, V]) Has(key K) bool { return m.nodes[key] != nil }

// Get returns the value of a key, or the zero value.
func (m *Map[K, V]) Get(key K) (value V) {
	if n := m.nodes[key]; n != nil {
		return n.value
	}
	return value
}

// Put sets the value of a key.
func (m *Map[K, V]) Put(key K, value V) {
	if n := m.nodes[key]; n != nil {
		n.value = value
		return
	}
	if m.table == nil {
		m.resize(m.threshold)
	}
	h := uint32(m.hash(key))
	n := &node[K, V]{key: key, value: value, hash: h ^ h>>16}
	m.nodes[key] = n
	if m.add(n) > longBucket && len(m.table) < treeCapacity {
		m.resize(2 * len(m.table))
	}
	if len(m.nodes) > m.threshold {
		m.resize(2 * len(m.table))
	}
}

// GetOrPut is computeIfAbsent. Unlike Put it lets the table grow before it adds a key, and adds the
// key at the start of its bucket.
func (m *Map[K, V]) GetOrPut(key K, create func() V) V {
	if m.table == nil {
		m.resize(m.threshold)
	} else if len(m.nodes) > m.threshold {
		m.resize(2 * len(m.table))
	}
	if n := m.nodes[key]; n != nil {
		return n.value
	}
	h := uint32(m.hash(key))
	n := &node[K, V]{key: key, value: create(), hash: h ^ h>>16}
	m.nodes[key] = n
	b, size := &m.table[n.hash&uint32(len(m.table)-1)], 0
	for other := b.first; other != nil && size < longBucket; other = other.next {
		size++
	}
	n.next = b.first
	if b.first == nil {
		b.last = n
	} else {
		b.first.previous = n
	}
	if b.first = n; size == longBucket && len(m.table) < treeCapacity {
		m.resize(2 * len(m.table))
	}
	return n.value
}

// add adds a node at the end of its bucket, and returns the size of the bucket.
func (m *Map[K, V]) add(n *node[K, V]) (size int) {
	b := &m.table[n.hash&uint32(len(m.table)-1)]
	n.previous, n.next = b.last, nil
	if b.last == nil {
		b.first = n
	} else {
		b.last.next = n
	}
	b.last = n
	for ; n != nil && size <= longBucket; n = n.previous {
		size++
	}
	return size
}

func (m *Map[K, V]) resize(capacity int) {
	old := m.table
	m.table, m.threshold = make([]bucket[K, V], capacity), capacity*3/4
	for _, b := range old {
		for n := b.first; n != nil; {
			next := n.next
			m.add(n)
			n = next
		}
	}
}

// Remove removes a key.
func (m *Map[K, V]) Remove(key K) {
	n := m.nodes[key]
	if n == nil {
		return
	}
	delete(m.nodes, key)
	b := &m.table[n.hash&uint32(len(m.table)-1)]
	if n.previous == nil {
		b.first = n.next
	} else {
		n.previous.next = n.next
	}
	if n.next == nil {
		b.last = n.previous
	} else {
		n.next.previous = n.previous
	}
}

// All returns the keys and values in Java's order. During the iteration only the current key may be
// removed.
func (m *Map[K, V]) All() iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		for i := range m.table {
			for n := m.table[i].first; n != nil; {
				next := n.next
				if !yield(n.key, n.value) {
					return
				}
				n = next
			}
		}
	}
}

// Keys returns the keys in Java's order.
func (m *Map[K, V]) Keys() []K {
	keys := make([]K, 0, len(m.nodes))
	for k := range m.All() {
		keys = append(keys, k)
	}
	return keys
}
