package simdisk

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"trial/disk/spill"
)

// Content whose chunks are moved to the temporary file again and again is like a slice, and its views and images never change.
func TestColdChunksAreLikeOthers(t *testing.T) {
	f := spill.New(0)
	defer f.Close()
	source := rand.NewChaCha8([32]byte{})
	rnd := rand.New(source)
	store := &coldStore{file: f}
	var c content
	var want, view, viewed []byte
	for step := range 150 {
		pos := rnd.IntN(3*chunkBytes) >> (rnd.IntN(2) * rnd.IntN(12))
		image := c.image()
		if rnd.IntN(4) == 0 {
			c.resize(int64(pos))
			want = append(want, make([]byte, max(0, pos-len(want)))...)[:pos]
		} else {
			b := make([]byte, 1+rnd.IntN(5000))
			_, _ = source.Read(b)
			c.write(int64(pos), b)
			want = append(want, make([]byte, max(0, pos+len(b)-len(want)))...)
			copy(want[pos:], b)
		}
		if !bytes.Equal(image.Bytes(), viewed) {
			t.Fatalf("step %d changed an image", step)
		}
		for _, r := range store.freed {
			f.Free(r)
		}
		store.freed = nil
		if c.changed = rnd.IntN(2) == 0; rnd.IntN(2) == 0 {
			c.spill(store)
		}
		if !bytes.Equal(view, viewed) {
			t.Fatalf("step %d changed a view", step)
		}
		if view, viewed = c.view(0, c.size), append(viewed[:0], want...); !bytes.Equal(view, want) {
			t.Fatalf("the content differs after step %d", step)
		}
	}
	if size := f.Size(); size == 0 || size > 40*chunkBytes {
		t.Errorf("the temporary file has %d bytes", size)
	}
}
