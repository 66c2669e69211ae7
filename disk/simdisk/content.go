package simdisk

import (
	"slices"

	"trial/internal/prefetch"
)

// chunkBytes is the size of all chunks of a file except the last.
const chunkBytes = 512 << 10

// content has the bytes of a file in chunks, so that a growing file is never copied completely.
type content struct {
	chunks [][]byte
	size   int64
	lent   int64 // the first chunk must not change below this position: view has returned it
	// outgrown are earlier, smaller arrays of the first chunk that view has returned. They wait for Volume.Free.
	outgrown [][]byte
	damage   []damage // ranges that do not overlap
}

// read copies the available bytes from pos on and returns their number.
func (c *content) read(pos int64, b []byte) int {
	n := 0
	for n < len(b) && pos < c.size {
		k := copy(b[n:], c.chunks[pos/chunkBytes][pos%chunkBytes:])
		n += k
		pos += int64(k)
	}
	return n
}

// write overwrites or extends the content, and ends the damage in that range. A gap is filled with zeros.
func (c *content) write(pos int64, b []byte) {
	c.forgetDamage(pos, pos+int64(len(b)))
	if pos > c.size {
		c.resize(pos)
	}
	if pos < min(c.lent, c.size) && len(b) > 0 {
		c.own()
	}
	for len(b) > 0 && pos < c.size {
		k := copy(c.chunks[pos/chunkBytes][pos%chunkBytes:], b)
		b = b[k:]
		pos += int64(k)
	}
	c.append(b)
}

func (c *content) append(b []byte) {
	for len(b) > 0 {
		k := min(len(b), chunkBytes-int(c.size%chunkBytes))
		c.extend(b[:k], k)
		b = b[k:]
	}
}

// extend adds n bytes that fit into one chunk: b, or zeros if b is nil.
func (c *content) extend(b []byte, n int) {
	if c.size%chunkBytes == 0 {
		var fresh []byte
		if c.size > 0 { // the file is large: allocate the complete chunk at once
			fresh = room(chunkBytes)
		}
		c.chunks = append(c.chunks, fresh)
	}
	last := &c.chunks[len(c.chunks)-1]
	from := len(*last)
	if from+n > cap(*last) {
		old := *last
		*last = append(room(min(max(from+n, 2*from), chunkBytes)), old...)
		if c.lent == 0 || len(c.chunks) > 1 {
			spare(old)
		} else if cap(old) >= spareBytes {
			c.outgrown = append(c.outgrown, old)
		}
	}
	*last = (*last)[:from+n]
	if b != nil {
		copy((*last)[from:], b)
	} else {
		clear((*last)[from:])
	}
	c.size += int64(n)
}

// expect prefetches the memory for an append of n bytes.
func (c *content) expect(n int) {
	if k := len(c.chunks); k > 0 {
		last := c.chunks[k-1]
		for i := 0; i < min(n, maxExpected); i += prefetch.Bytes {
			prefetch.At(last[:cap(last)], len(last)+i)
		}
	}
}

// maxExpected limits expect. The hardware prefetcher handles the rest of a longer copy.
const maxExpected = 2048

// resize truncates the file or extends it with zeros.
func (c *content) resize(size int64) {
	for c.size < size {
		c.extend(nil, int(min(size-c.size, chunkBytes-c.size%chunkBytes)))
	}
	if size < c.size {
		c.forgetDamage(size, c.size)
		c.chunks = c.chunks[:int((size+chunkBytes-1)/chunkBytes)]
		if rest := int(size % chunkBytes); rest > 0 {
			last := &c.chunks[len(c.chunks)-1]
			*last = (*last)[:rest]
		}
		c.size = size
		if size < c.lent { // the next append would change what view has returned
			c.own()
		}
	}
}

// own makes a copy of the first chunk, which may change then.
func (c *content) own() {
	if len(c.chunks) > 0 {
		c.chunks[0] = slices.Clone(c.chunks[0])
	}
	c.lent, c.outgrown = 0, nil // a file that is truncated often must not collect arrays
}

// view returns the range [from, to), which must exist and must not be changed. It never changes itself. Only
// the range of a large file is a copy.
func (c *content) view(from, to int64) []byte {
	if to > chunkBytes || to == from {
		return c.bytes(from, to)
	}
	c.lent = max(c.lent, to)
	return c.chunks[0][from:to:to]
}

// bytes returns a copy of the range [from, to), which must exist.
func (c *content) bytes(from, to int64) []byte {
	b := make([]byte, to-from)
	c.read(from, b)
	return b
}
