package codec

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// inputs returns test data of different kinds, equal on every machine.
func inputs() map[string][]byte {
	noise := func(n int) []byte {
		out := make([]byte, n)
		x := uint64(88172645463325252)
		for i := range out {
			x ^= x << 13
			x ^= x >> 7
			x ^= x << 17
			out[i] = byte(x >> 32)
		}
		return out
	}
	var lines strings.Builder
	for i := range 4000 {
		fmt.Fprintf(&lines, `{"id":%d,"user":"user-%d","at":%d,"tags":["a%d","b"]}`+"\n", i, i*i%97, int64(1_700_000_000_000)+int64(i)*37, i%7)
	}
	mixed := noise(70_000)
	copy(mixed[20_000:], lines.String()[:30_000])
	copy(mixed[60_000:], mixed[:9_000])
	return map[string][]byte{
		"nothing": {}, "one byte": {7}, "short": []byte("hello, hello, hello"), "zeros": make([]byte, 200_000),
		"noise": noise(100_000), "lines": []byte(lines.String()), "mixed": mixed,
	}
}

// golden has hashes of the compressed data for every codec. A difference on another machine, or
// with a new version of a library, shows up here first. If a library compresses differently, the
// trace hashes of all runs with that codec change, and these hashes must be replaced, too.
var golden = map[string]string{
	"lines gzip 0":      "29844:625537879a6fb141",
	"lines gzip 1":      "40658:d2b65b5e56e2a387",
	"lines gzip 9":      "30090:600d281fdc4003de",
	"lines lz4 0":       "58146:dd6fd3cee2d286de",
	"lines lz4 1":       "54953:56a8014980f7f7bb",
	"lines lz4 9":       "58146:dd6fd3cee2d286de",
	"lines snappy 0":    "75096:a70b6e68c167b34d",
	"lines zstd 0":      "30485:d4979cddc12fcadd",
	"lines zstd 1":      "25929:27c37705ab61fb8b",
	"lines zstd 9":      "32205:5b5fa12bea60a098",
	"mixed gzip 0":      "47281:3b9d2afbfa4e16b5",
	"mixed gzip 1":      "50366:59c745a9877a52d8",
	"mixed gzip 9":      "45226:d9a02fa73de57aa3",
	"mixed lz4 0":       "42361:1719a6b4bfb84570",
	"mixed lz4 1":       "42771:82c4bdd2bdb85806",
	"mixed lz4 9":       "42361:1719a6b4bfb84570",
	"mixed snappy 0":    "49070:8d26e94a4104bfe1",
	"mixed zstd 0":      "37679:3c5baf74ef2c6cb4",
	"mixed zstd 1":      "49414:c3ea27b2dc72a402",
	"mixed zstd 9":      "36899:63eb53d49186b4f9",
	"noise gzip 0":      "100030:367c379c6d2a0499",
	"noise gzip 1":      "100030:8e46c3f003a59767",
	"noise gzip 9":      "100040:db14d0dcf8865a56",
	"noise lz4 0":       "100019:882b3e9d5d2f27f2",
	"noise lz4 1":       "100019:882b3e9d5d2f27f2",
	"noise lz4 9":       "100019:882b3e9d5d2f27f2",
	"noise snappy 0":    "100055:349642f4ce2ffa9e",
	"noise zstd 0":      "100016:c2fb76a86f69578b",
	"noise zstd 1":      "100016:c2fb76a86f69578b",
	"noise zstd 9":      "100016:c2fb76a86f69578b",
	"nothing gzip 0":    "20:ac73670af3abed54",
	"nothing gzip 1":    "20:458c5a203299dd32",
	"nothing gzip 9":    "20:9ceffb7310338057",
	"nothing lz4 0":     "11:b966d1adb50d2f9d",
	"nothing lz4 1":     "11:b966d1adb50d2f9d",
	"nothing lz4 9":     "11:b966d1adb50d2f9d",
	"nothing snappy 0":  "1:6e340b9cffb37a98",
	"nothing zstd 0":    "9:6fb8543883dafcc2",
	"nothing zstd 1":    "9:6fb8543883dafcc2",
	"nothing zstd 9":    "9:6fb8543883dafcc2",
	"one byte gzip 0":   "26:cb339b7c7914070b",
	"one byte gzip 1":   "26:7d34b0db3b4cc069",
	"one byte gzip 9":   "22:6b4123e40aa7fede",
	"one byte lz4 0":    "16:d5d8eb0f8342df19",
	"one byte lz4 1":    "16:d5d8eb0f8342df19",
	"one byte lz4 9":    "16:d5d8eb0f8342df19",
	"one byte snappy 0": "23:bb132786ca141fdd",
	"one byte zstd 0":   "14:ec9ec74d542a1859",
	"one byte zstd 1":   "14:ec9ec74d542a1859",
	"one byte zstd 9":   "14:ec9ec74d542a1859",
	"short gzip 0":      "44:5cda323361cc7d44",
	"short gzip 1":      "44:ae823fd0b3b1560d",
	"short gzip 9":      "30:49e3232ad186b316",
	"short lz4 0":       "34:c5cca26462b6e2b2",
	"short lz4 1":       "34:c5cca26462b6e2b2",
	"short lz4 9":       "34:c5cca26462b6e2b2",
	"short snappy 0":    "41:a41dda3ff950eb09",
	"short zstd 0":      "32:a31c2b3fd3826c53",
	"short zstd 1":      "32:a31c2b3fd3826c53",
	"short zstd 9":      "32:a31c2b3fd3826c53",
	"zeros gzip 0":      "262:8cf01e19cd471500",
	"zeros gzip 1":      "264:15c730f1b3ebc6e7",
	"zeros gzip 9":      "229:e20c2809b3c2f15d",
	"zeros lz4 0":       "900:80bdc5f347fe1639",
	"zeros lz4 1":       "864:27e33ede2a0e55bf",
	"zeros lz4 9":       "900:80bdc5f347fe1639",
	"zeros snappy 0":    "9453:47b4165b2b4b55eb",
	"zeros zstd 0":      "31:cd6da0e697e4cab8",
	"zeros zstd 1":      "31:ed383cc916bb72c4",
	"zeros zstd 9":      "21:1436cac733f36254",
}

func TestBytesAreEqualOnEveryMachine(t *testing.T) {
	var s state
	in := inputs()
	got := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(in)) {
		for _, c := range all[1:] {
			for _, level := range []int{0, 1, 9} {
				if c == Snappy && level != 0 {
					continue
				}
				packed := s.Compress(nil, in[name], c, level)
				if back, err := s.Decompress(nil, packed, c, limit); err != nil || !bytes.Equal(back, in[name]) {
					t.Errorf("%s %s level %d does not read back: %v", name, c, level, err)
				}
				sum := sha256.Sum256(packed)
				got[fmt.Sprintf("%s %s %d", name, c, level)] = fmt.Sprintf("%d:%x", len(packed), sum[:8])
			}
		}
	}
	for _, k := range slices.Sorted(maps.Keys(got)) {
		if got[k] != golden[k] {
			t.Errorf("%q: %q, want %q", k, got[k], golden[k])
		}
	}
}
