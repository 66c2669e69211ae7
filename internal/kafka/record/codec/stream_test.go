package codec

import (
	"bytes"
	"errors"
	"io"
	"runtime"
	"testing"

	"pgregory.net/rapid"
)

func TestStreamsReadWhatDecompressReads(t *testing.T) {
	var s state
	rapid.Check(t, func(t *rapid.T) {
		src, c := drawn(t), rapid.SampledFrom(all).Draw(t, "codec")
		packed := s.Compress(nil, src, c, 0)
		if rapid.IntRange(0, 3).Draw(t, "damaged") == 0 && len(packed) > 0 {
			packed[rapid.IntRange(0, len(packed)-1).Draw(t, "at")] ^= 0x55
		}
		r := Stream(packed, c)
		defer r.Close()
		got, err := io.ReadAll(r)
		want, bad := s.Decompress(nil, packed, c, limit)
		if (err == nil) != (bad == nil) || err == nil && !bytes.Equal(got, want) {
			t.Fatalf("%s: %d bytes, %v, want %d, %v", c, len(got), err, len(want), bad)
		}
		if err != nil && !errors.Is(err, errCorrupt) {
			t.Fatalf("%s: %v is not our error", c, err)
		}
	})
}

// Blocks of lz4 may refer to earlier ones, up to the limit of what a stream keeps.
func TestLargeDataIsReadCompletely(t *testing.T) {
	var s state
	src := bytes.Repeat(inputs()["lines"], 3*InMemory/len(inputs()["lines"]))
	for _, c := range all {
		packed := s.Compress(nil, src, c, 0)
		if got, err := s.Decompress([]byte("before"), packed, c, len(src)); err != nil || !bytes.Equal(got, append([]byte("before"), src...)) {
			t.Errorf("%s: %d of %d bytes, %v", c, len(got), len(src), err)
		}
		if _, err := s.Decompress(nil, packed, c, len(src)-1); err != ErrTooLarge {
			t.Errorf("%s: one byte over the limit: %v", c, err)
		}
	}
}

// Data larger than InMemory needs only one buffer of its size, and a stream needs less.
func TestLargeDataTakesLittleMemory(t *testing.T) {
	const size = 64 << 20
	var s state
	for _, c := range all[1:] {
		packed := s.Compress(nil, make([]byte, size), c, 0)
		for name, x := range map[string]struct {
			most uint64
			read func() error
		}{
			"whole":  {size + 24<<20, func() error { _, err := new(state).Decompress(nil, packed, c, size); return err }},
			"stream": {16 << 20, func() error { r := Stream(packed, c); defer r.Close(); _, err := io.Copy(io.Discard, r); return err }},
		} {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			if err := x.read(); err != nil {
				t.Error(err)
			}
			runtime.ReadMemStats(&after)
			if n := after.TotalAlloc - before.TotalAlloc; n > x.most {
				t.Errorf("%s, %s: %d MB allocated for %d MB", c, name, n>>20, size>>20)
			}
		}
	}
}
