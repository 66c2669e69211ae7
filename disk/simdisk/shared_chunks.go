package simdisk

import (
	"bytes"
	"hash/crc32"
	"slices"
)

// sharing is what ShareEqual knows of a content.
type sharing struct {
	unchanged bool     // since the previous call of ShareEqual with idle
	sums      []uint32 // by chunk: its checksum if other files may have the same array, which must not change then; else 0
}

// shareAfter is how many bytes may be written to large files before it pays to call ShareEqual.
const shareAfter = 2 << 20

// WantsSharing reports whether the volume has much data that ShareEqual hasn't seen.
func WantsSharing(v *Volume) bool { return v.unshared >= shareAfter }

// ShareEqual saves memory: equal chunks, mostly those of replicas' segments, get one array. It is copied before a write or a fault
// changes it, so no operation can see a difference. Full chunks are shared at once. With idle, so is the last chunk of a file that
// hasn't changed since the previous such call.
func ShareEqual(volumes []*Volume, idle bool) {
	known := map[uint32][]byte{}
	for _, v := range volumes {
		for _, f := range v.inodes {
			for i, sum := range f.data.sharing.sums {
				if sum != 0 {
					known[sum] = f.data.chunks[i]
				}
			}
		}
	}
	for _, v := range volumes {
		v.unshared = 0
		for _, f := range v.inodes {
			c := &f.data
			isIdle := idle && c.sharing.unchanged && c.size >= spareBytes
			for i, chunk := range c.chunks {
				if !c.isShared(i) && (isIdle || len(chunk) == chunkBytes) {
					c.share(i, known)
				}
			}
			c.sharing.unchanged = c.sharing.unchanged || idle
		}
	}
}

// share replaces a chunk by an equal known one, or by a copy without spare capacity that becomes known.
func (c *content) share(i int, known map[uint32][]byte) {
	chunk := c.chunks[i]
	sum := crc32.ChecksumIEEE(chunk) | 1
	if !bytes.Equal(known[sum], chunk) {
		known[sum] = bytes.Clone(chunk)
	}
	if c.lent == 0 || i > 0 {
		spare(chunk)
	}
	if i == 0 {
		c.lent, c.outgrown = 0, nil
	}
	for len(c.sharing.sums) <= i {
		c.sharing.sums = append(c.sharing.sums, 0)
	}
	c.chunks[i], c.sharing.sums[i] = known[sum], sum
}

func (c *content) isShared(i int) bool { return i < len(c.sharing.sums) && c.sharing.sums[i] != 0 }

// unshare must be called before a chunk changes.
func (c *content) unshare(i int) {
	if c.isShared(i) {
		c.chunks[i], c.sharing.sums[i] = bytes.Clone(c.chunks[i]), 0
	}
}

// ownArrays returns the arrays that no other file has.
func (c *content) ownArrays() [][]byte {
	own := slices.Clip(c.outgrown)
	for i, chunk := range c.chunks {
		if !c.isShared(i) {
			own = append(own, chunk)
		}
	}
	return own
}
