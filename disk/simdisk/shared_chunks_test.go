package simdisk

import (
	"bytes"
	"testing"
)

func TestEqualFilesShareTheirBytesUntilOneChanges(t *testing.T) {
	data := bytes.Repeat([]byte("segment"), chunkBytes/5)
	for name, change := range map[string]func(*content){
		"overwrite": func(c *content) { c.write(chunkBytes-1, []byte("??")) },
		"corrupt":   func(c *content) { c.corrupt(7, []byte("??")) },
		"append":    func(c *content) { c.write(c.size, []byte("??")) },
		"lent":      func(c *content) { c.view(0, 9); c.write(3, []byte("??")) },
		"truncate":  func(c *content) { c.resize(3); c.write(3, []byte("??")) },
	} {
		a, b := &inode{}, &inode{}
		a.data.write(0, data)
		b.data.write(0, data)
		volumes := []*Volume{{inodes: []*inode{a}}, {inodes: []*inode{b}}}
		for _, want := range []bool{false, true, true} {
			if ShareEqual(volumes, true); &a.data.chunks[0][0] != &b.data.chunks[0][0] {
				t.Fatal("a full chunk is not shared at once")
			}
			if shared := &a.data.chunks[1][0] == &b.data.chunks[1][0]; shared != want || shared && len(a.data.ownArrays()) > 0 {
				t.Fatalf("shared: %t, want %t", shared, want)
			}
		}
		change(&a.data)
		if !bytes.Equal(b.data.bytes(0, b.data.size), data) || !bytes.Contains(a.data.bytes(0, a.data.size), []byte("??")) {
			t.Errorf("%s: the change is not in exactly one file", name)
		}
	}
}
