package simdisk

import (
	"slices"

	"trial/disk/spill"
)

// coldChunks are the chunks of a file that were moved to the temporary file of the run.
type coldChunks struct {
	*coldStore
	stored []spill.Ref // by index of the chunk; zero or missing: it is in memory
}

// coldStore is the part of the temporary file that a volume uses.
type coldStore struct {
	file  *spill.File
	freed []spill.Ref // they are released by the next Spill, because an Image may still need them
	calls int         // of Spill since it last looked at the files
}

// coldBytes is the size of the smallest chunk that is worth moving.
const coldBytes = 256

// filesPerCall limits the average cost of Spill. A volume with k times this number of files is scanned at every k-th
// call.
const filesPerCall = 2000

// Spill moves chunks to the temporary file if the files of a volume have more bytes in memory than its limit. The
// last chunk of a file stays if the file has changed since the previous call. No operation on the volume can
// notice this.
func Spill(v *Volume, to *spill.File) {
	if v.cold == nil {
		v.cold = &coldStore{file: to}
	}
	for _, r := range v.cold.freed {
		to.Free(r)
	}
	v.cold.freed = v.cold.freed[:0]
	if v.cold.calls++; v.cold.calls*filesPerCall < len(v.inodes) {
		return
	}
	v.cold.calls = 0
	total := 0
	for _, ino := range v.inodes {
		for _, chunk := range ino.data.chunks {
			total += cap(chunk)
		}
	}
	for _, ino := range v.inodes {
		if total > to.Limit() {
			ino.data.spill(v.cold)
		}
		ino.data.changed = false
	}
}

func (c *content) spill(to *coldStore) {
	for i, chunk := range c.chunks {
		if len(chunk) < coldBytes || c.changed && i == len(c.chunks)-1 {
			continue
		}
		r, ok := to.file.Put(chunk)
		if !ok {
			return
		}
		if c.cold == nil {
			c.cold = &coldChunks{coldStore: to}
		}
		c.cold.stored = append(c.cold.stored, make([]spill.Ref, max(0, i+1-len(c.cold.stored)))...)
		c.cold.stored[i], c.chunks[i] = r, nil
		if i == 0 {
			c.lent, c.outgrown = 0, nil // views keep the old memory, which no longer changes
		}
	}
}

func (c *content) isCold(i int) bool {
	return c.cold != nil && i < len(c.cold.stored) && c.cold.stored[i].Len() > 0
}

// change returns a chunk for a change. It is in memory then.
func (c *content) change(i int) *[]byte {
	c.changed = true
	if c.isCold(i) {
		c.chunks[i] = c.cold.take(i)
	}
	return &c.chunks[i]
}

// read copies the available bytes of a chunk from a position on and returns their number.
func (c *coldChunks) read(i, from int, b []byte) int {
	n := min(len(b), c.stored[i].Len()-from)
	c.file.Read(c.stored[i], from, b[:n])
	return n
}

// take moves a chunk back to memory.
func (c *coldChunks) take(i int) []byte {
	b := room(c.stored[i].Len())[:c.stored[i].Len()]
	c.read(i, 0, b)
	c.freed = append(c.freed, c.stored[i])
	c.stored[i] = spill.Ref{}
	return b
}

// truncate frees the chunks from an index on.
func (c *coldChunks) truncate(n int) {
	if c == nil || n >= len(c.stored) {
		return
	}
	c.freed = append(c.freed, c.stored[n:]...)
	c.stored = c.stored[:n]
}

// Image is the content of a file at one time. Its cold chunks are read only when they are needed, which must be
// before the next Spill. The zero Image is no file.
type Image struct {
	data []byte
	cold *content // instead of data
}

// ImageOf returns the current content of a file.
func ImageOf(v *Volume, path string) Image {
	f := v.lookup(path)
	if f == nil || f.dir {
		return Image{}
	}
	return f.data.image()
}

func (c *content) image() Image {
	if c.cold == nil {
		return Image{data: c.view(0, c.size)}
	}
	copied := &content{size: c.size, cold: &coldChunks{c.cold.coldStore, slices.Clone(c.cold.stored)}}
	for _, chunk := range c.chunks {
		copied.chunks = append(copied.chunks, slices.Clone(chunk))
	}
	return Image{cold: copied}
}

// Bytes returns the content. The caller must not change it.
func (m Image) Bytes() []byte {
	if m.cold == nil {
		return m.data
	}
	return m.cold.bytes(0, m.cold.size)
}
