package codec

import (
	"bytes"
	"hash/crc32"
)

// recent has small data that was compressed or decompressed recently, in both forms. In a simulated run
// the leader, all consumers and the final read decompress the same bytes.
type recent struct {
	ring  []byte // the packed form of each entry, followed by the plain form
	end   int64  // position after the last entry; positions continue to grow when the ring starts over
	slots [4096]recentEntry
}

type recentEntry struct {
	codec         ID
	at            int64
	packed, plain int // sizes
}

const (
	recentBytes = 4 << 20  // size of the ring
	recentSmall = 16 << 10 // maximum size of each form
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func (r *recent) slot(packed []byte) *recentEntry {
	return &r.slots[crc32.Checksum(packed, castagnoli)%uint32(len(r.slots))]
}

// add remembers that packed decompresses to plain.
func (r *recent) add(c ID, packed, plain []byte) {
	if len(packed) > recentSmall || len(plain) > recentSmall {
		return
	}
	if r.ring == nil {
		r.ring = make([]byte, recentBytes)
	}
	at, size := r.end, int64(len(packed)+len(plain))
	if rest := recentBytes - at%recentBytes; size > rest {
		at += rest
	}
	dst := r.ring[at%recentBytes:]
	copy(dst[copy(dst, packed):], plain)
	r.end = at + size
	*r.slot(packed) = recentEntry{codec: c, at: at, packed: len(packed), plain: len(plain)}
}

// find returns what packed decompresses to, valid until the next call of add. It returns false if this is
// not known.
func (r *recent) find(c ID, packed []byte) (plain []byte, ok bool) {
	if r.ring == nil || len(packed) > recentSmall {
		return nil, false
	}
	e := r.slot(packed)
	if e.codec != c || e.packed != len(packed) || r.end-e.at > recentBytes {
		return nil, false
	}
	b := r.ring[e.at%recentBytes:]
	return b[e.packed:][:e.plain], bytes.Equal(b[:e.packed], packed)
}
