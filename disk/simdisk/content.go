package simdisk

import (
	"slices"

	"trial/internal/data/prefetch"
)

// chunkBytes is the size of the part of a file that one chunk covers.
const chunkBytes = 512 << 10

// content has the bytes of a file in chunks, so that a growing file is never copied completely. A chunk may be
// short or missing. The file has zeros there, so a hole needs no memory.
type content struct {
	chunks [][]byte
	size   int64
	lent   int64 // the first chunk must not change below this position: view has returned it
	// outgrown are earlier, smaller arrays of the first chunk that view has returned. They wait for Volume.Free.
	outgrown [][]byte
	damage   []damage // ranges that do not overlap
	sharing  sharing
}

// read copies the available bytes from pos on and returns their number.
func (c *content) read(pos int64, b []byte) int {
	b = b[:max(0, min(int64(len(b)), c.size-pos))]
	for rest := b; len(rest) > 0; {
		i, at := pos/chunkBytes, int(pos%chunkBytes)
		part, k := rest[:min(len(rest), chunkBytes-at)], 0
		if i < int64(len(c.chunks)) && at < len(c.chunks[i]) {
			k = copy(part, c.chunks[i][at:])
		}
		clear(part[k:])
		rest, pos = rest[len(part):], pos+int64(len(part))
	}
	return len(b)
}

// write overwrites or extends the content, and ends the damage in that range. A gap is filled with zeros.
func (c *content) write(pos int64, b []byte) {
	c.sharing.unchanged = false
	c.forgetDamage(pos, pos+int64(len(b)))
	if c.size = max(c.size, pos+int64(len(b))); c.staysHole(pos, b) {
		return
	}
	if pos < c.lent && len(b) > 0 {
		c.own()
	}
	for len(b) > 0 {
		at := int(pos % chunkBytes)
		k := copy(c.place(int(pos/chunkBytes), at, at+min(len(b), chunkBytes-at)), b)
		b, pos = b[k:], pos+int64(k)
	}
}

// stored returns the start of the hole at the end of the file, or its size.
func (c *content) stored() int64 {
	if last := len(c.chunks) - 1; last >= 0 {
		return int64(last)*chunkBytes + int64(len(c.chunks[last]))
	}
	return 0
}

// staysHole reports whether a write has only zeros, after a gap. ZooKeeper makes its logs 64 MB long in that way.
func (c *content) staysHole(pos int64, b []byte) bool {
	return pos > c.stored() && !slices.ContainsFunc(b, func(x byte) bool { return x != 0 })
}

// blankFrom returns the first start of a sector, from pos on, after which the file has neither data nor damage.
func (c *content) blankFrom(pos int64) int64 {
	pos = max(pos, c.stored())
	for _, d := range c.damage {
		pos = max(pos, d.pos+int64(len(d.intact)))
	}
	return (pos + SectorBytes - 1) &^ (SectorBytes - 1)
}

// place returns the range [from, to) of a chunk. The caller fills it.
func (c *content) place(i, from, to int) []byte {
	for len(c.chunks) <= i {
		c.chunks = append(c.chunks, nil)
	}
	c.unshare(i)
	chunk := &c.chunks[i]
	old := *chunk
	if to > cap(old) {
		n := chunkBytes // the file is large: allocate the complete chunk at once
		if i == 0 {
			n = min(max(to, 2*len(old)), chunkBytes)
		}
		*chunk = append(room(n), old...)
		if c.lent == 0 || i > 0 {
			spare(old)
		} else if cap(old) >= spareBytes {
			c.outgrown = append(c.outgrown, old)
		}
	}
	if *chunk = (*chunk)[:max(to, len(old))]; from > len(old) {
		clear((*chunk)[len(old):from])
	}
	return (*chunk)[from:to]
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
	c.sharing.unchanged = false
	if size < c.size {
		c.forgetDamage(size, c.size)
	}
	if c.size = size; size < c.stored() {
		c.chunks = c.chunks[:int((size+chunkBytes-1)/chunkBytes)]
		c.sharing.sums = c.sharing.sums[:min(len(c.sharing.sums), len(c.chunks))]
		if rest := int(size % chunkBytes); rest > 0 {
			last := &c.chunks[len(c.chunks)-1]
			*last = (*last)[:min(rest, len(*last))]
		}
		if size < c.lent { // the next append would change what view has returned
			c.own()
		}
	}
}

// own makes a copy of the first chunk, which may change then.
func (c *content) own() {
	if c.isShared(0) {
		c.unshare(0)
	} else if len(c.chunks) > 0 {
		c.chunks[0] = slices.Clone(c.chunks[0])
	}
	c.lent, c.outgrown = 0, nil // a file that is truncated often must not collect arrays
}

// view returns the range [from, to), which must exist and must not be changed. It never changes itself. Only
// the range of a large file, or one with a hole, is a copy.
func (c *content) view(from, to int64) []byte {
	if to == from || len(c.chunks) == 0 || to > int64(len(c.chunks[0])) {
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
