package codec

import (
	"bytes"
	"fmt"
	"testing"
)

// What the package remembers must never show: neither for another codec, nor after the ring has started
// over, nor through a slice that a caller changes.
func TestRecentDataIsFoundWhole(t *testing.T) {
	var r recent
	data := func(i int) (packed, plain []byte) {
		return fmt.Appendf(nil, "packed %d", i), bytes.Repeat([]byte{byte(i)}, recentSmall-i%100)
	}
	const n = 3 * recentBytes / recentSmall
	for i := range n {
		packed, plain := data(i)
		r.add(LZ4, packed, plain)
		if got, ok := r.find(LZ4, packed); !ok || !bytes.Equal(got, plain) {
			t.Fatalf("%d was not found after it was added", i)
		}
	}
	found := 0
	for i := range n {
		packed, plain := data(i)
		if got, ok := r.find(LZ4, packed); ok {
			if found++; !bytes.Equal(got, plain) {
				t.Fatalf("%d was found with other data", i)
			}
		}
		if _, ok := r.find(Zstd, packed); ok {
			t.Fatalf("%d was found with another codec", i)
		}
	}
	if found < n/5 || found > n/3+1 {
		t.Errorf("%d of %d are in a ring for a third of them", found, n)
	}
}

func TestResultsBelongToTheCaller(t *testing.T) {
	src := []byte("a few words, a few words, and some more words")
	for _, c := range all {
		packed := Compress(nil, src, c, DefaultLevel)
		for range 3 {
			out, err := Decompress([]byte("before "), packed, c, limit)
			if err != nil || string(out) != "before "+string(src) {
				t.Fatalf("%s: %q, %v", c, out, err)
			}
			clear(out)
		}
		if _, err := Decompress(nil, packed, c, len(src)-1); err != ErrTooLarge {
			t.Errorf("%s: a limit of one byte less: %v", c, err)
		}
	}
}
