package clean

import (
	"crypto/md5"
	"encoding/binary"
	"math"
	"math/bits"
)

// slotBytes is the memory per key, as in Kafka's map: 16 bytes of hash and 8 of offset.
const slotBytes = 24

// DefaultMapBytes is the default of log.cleaner.dedupe.buffer.size.
const DefaultMapBytes = 128 << 20

// OffsetMap contains, for each key, the offset of its last record in the range that a round
// covers (SkimpyOffsetMap). Like Kafka's map it stores MD5 hashes instead of keys, so a hash
// collision would remove the same records as in Kafka.
//
// The memory limit determines the maximum number of keys. Only the memory that the round can
// need is allocated, see Reset.
type OffsetMap struct {
	max   int    // maximum number of slots
	limit int    // maximum number of keys, at most max
	slots []slot // Robin Hood hashing: a key far from its home slot replaces one that is closer to its own
	n     int
	end   int64
}

type slot struct {
	hi, lo uint64 // the hash
	next   int64  // offset + 1; 0 in a free slot
}

// NewOffsetMap returns a map with a memory limit in bytes (log.cleaner.dedupe.buffer.size,
// divided by log.cleaner.threads) and a load factor (log.cleaner.io.buffer.load.factor). It
// always has room for one key: without it no log could be cleaned.
func NewOffsetMap(bytes int64, load Ratio) *OffsetMap {
	slots := max(min(bytes, math.MaxInt32)/slotBytes, 1)
	return &OffsetMap{max: int(slots), limit: int(max(min(load, One).of(slots), 1))}
}

// Reset empties the map for a dirty range with this number of offsets, which is also the
// largest possible number of keys.
func (m *OffsetMap) Reset(offsets int64) {
	need := int(min(int64(m.limit), max(offsets, 1)))
	need = min(need+need/8+1, m.max) // a full table is slow
	if cap(m.slots) >= need && cap(m.slots)/8 <= need {
		m.slots = m.slots[:need]
		clear(m.slots)
	} else {
		m.slots = make([]slot, need)
	}
	m.n, m.end = 0, 0
}

// Len is the number of keys in the map.
func (m *OffsetMap) Len() int { return m.n }

// End is the end of the range that the map covers. Records at or above it are not in the map.
// The next round starts there.
func (m *OffsetMap) End() int64 { return m.end }

// full reports whether no further record can be added, even if its key is in the map already:
// Kafka ends the range at the same record.
func (m *OffsetMap) full() bool { return m.n >= min(m.limit, len(m.slots)) }

// put stores the offset of the last record with a key. The map must not be full.
func (m *OffsetMap) put(key []byte, offset int64) {
	m.end = offset + 1
	s := hash(key)
	s.next = offset + 1
	at := m.home(s.hi)
	for far := 0; ; far++ {
		t := &m.slots[at]
		if t.next == 0 {
			*t = s
			m.n++
			return
		}
		if t.hi == s.hi && t.lo == s.lo {
			t.next = s.next
			return
		}
		if d := m.distance(at, t.hi); d < far {
			*t, s, far = s, *t, d
		}
		if at++; at == len(m.slots) {
			at = 0
		}
	}
}

// get returns the offset of the last record with a key, -1 without one.
func (m *OffsetMap) get(key []byte) int64 {
	if m.n == 0 {
		return -1
	}
	s := hash(key)
	at := m.home(s.hi)
	for far := 0; ; far++ {
		t := &m.slots[at]
		if t.hi == s.hi && t.lo == s.lo && t.next != 0 {
			return t.next - 1
		}
		if t.next == 0 || m.distance(at, t.hi) < far { // put would have used this slot for the key
			return -1
		}
		if at++; at == len(m.slots) {
			at = 0
		}
	}
}

// home returns the preferred slot of a hash.
func (m *OffsetMap) home(hi uint64) int {
	at, _ := bits.Mul64(hi, uint64(len(m.slots)))
	return int(at)
}

// distance returns the distance of a hash in slot at from its home.
func (m *OffsetMap) distance(at int, hi uint64) int {
	d := at - m.home(hi)
	if d < 0 {
		d += len(m.slots)
	}
	return d
}

func hash(key []byte) slot {
	h := md5.Sum(key)
	return slot{hi: binary.BigEndian.Uint64(h[:]), lo: binary.BigEndian.Uint64(h[8:])}
}
