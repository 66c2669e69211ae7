package simdisk

import (
	"bytes"
	"hash/crc32"
)

// sharing is what ShareEqual knows of a content. Each change resets it.
type sharing struct {
	unchanged bool     // since the previous call of ShareEqual
	sums      []uint32 // of the chunks, if other files may have the same arrays
}

// ShareEqual saves memory in a long run: files that have not changed since the previous call lose their spare capacity,
// and equal ones share their bytes. Most of them are the segments of replicas. No operation can see a difference.
func ShareEqual(volumes []*Volume) {
	known := map[uint32][]byte{}
	var ready []*content
	for _, v := range volumes {
		for _, f := range v.inodes {
			c := &f.data
			for i, sum := range c.sharing.sums {
				known[sum] = c.chunks[i]
			}
			if c.sharing.unchanged && c.sharing.sums == nil && c.size >= spareBytes {
				ready = append(ready, c)
			}
			c.sharing.unchanged = true
		}
	}
	for _, c := range ready {
		c.share(known)
	}
}

// share replaces each chunk by an equal known one, or by a copy that becomes known.
func (c *content) share(known map[uint32][]byte) {
	for i, chunk := range c.chunks {
		sum := crc32.ChecksumIEEE(chunk)
		if !bytes.Equal(known[sum], chunk) {
			known[sum] = bytes.Clone(chunk)
		}
		c.chunks[i] = known[sum]
		if c.lent == 0 || i > 0 {
			spare(chunk)
		}
		c.sharing.sums = append(c.sharing.sums, sum)
	}
	c.lent, c.outgrown = 0, nil
}

// unshare must be called before each change.
func (c *content) unshare() {
	for i := range c.sharing.sums {
		c.chunks[i] = bytes.Clone(c.chunks[i])
	}
	c.sharing = sharing{}
}

// ownArrays returns the arrays that no other file has.
func (c *content) ownArrays() [][]byte {
	if c.sharing.sums != nil {
		return nil
	}
	return append(c.outgrown, c.chunks...)
}
