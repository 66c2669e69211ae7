package simdisk

import (
	"math/bits"

	"trial/internal/data/reuse"
)

// spareChunks has chunks without a file, by the logarithm of their capacity. Volumes of all runs use them.
var spareChunks [bits.UintSize]reuse.Slices[byte]

// spareBytes is the smallest capacity of a chunk that is kept.
const spareBytes = 1024

// spareLimit is the number of bytes that are kept for each capacity, see reuse.Slices.
const spareLimit = 8 << 20

// room returns an empty chunk for at least n bytes.
func room(n int) []byte {
	if n < spareBytes {
		return make([]byte, 0, n)
	}
	class := bits.Len(uint(n - 1))
	if b := spareChunks[class].Get(); b != nil {
		return b
	}
	return make([]byte, 0, 1<<class)
}

// spare keeps a chunk. Nobody may read it any more.
func spare(b []byte) {
	if n := cap(b); n >= spareBytes && n&(n-1) == 0 {
		spareChunks[bits.Len(uint(n-1))].Put(b, spareLimit)
	}
}

// retire is called for a file that the volume no longer needs. A checker may still read its content, so the
// chunks wait for Free.
func (v *Volume) retire(c *content) {
	for _, chunk := range c.ownArrays() {
		if cap(chunk) >= spareBytes && v.retiredBytes < maxRetired {
			v.retired, v.retiredBytes = append(v.retired, chunk), v.retiredBytes+cap(chunk)
		}
	}
}

// maxRetired limits the memory that a volume keeps for later runs.
const maxRetired = 4 << 20

// Free ends the use of the volume. Nobody may look at its files any more, or at what ReadFile has returned.
func (v *Volume) Free() {
	for _, ino := range v.inodes {
		v.retired = append(v.retired, ino.data.ownArrays()...)
		ino.data = content{}
	}
	for _, chunk := range v.retired {
		spare(chunk)
	}
	v.retired = nil
}
