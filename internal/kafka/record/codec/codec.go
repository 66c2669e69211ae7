package codec

import (
	"errors"
	"fmt"
	"math"
	"slices"
)

// ID is a codec, numbered as in the attributes of a batch (CompressionType).
type ID uint8

// The codecs. Five to seven are unassigned.
const (
	None ID = iota
	Gzip
	Snappy
	LZ4
	Zstd
)

var names = [...]string{None: "none", Gzip: "gzip", Snappy: "snappy", LZ4: "lz4", Zstd: "zstd"}

// Names lists the names that Parse accepts, by number.
func Names() []string { return slices.Clone(names[:]) }

// String returns Kafka's name of the codec.
func (c ID) String() string {
	if int(c) < len(names) {
		return names[c]
	}
	return fmt.Sprintf("codec%d", uint8(c))
}

// Known reports whether this package supports the codec.
func (c ID) Known() bool { return c <= Zstd }

// Parse parses the name of a codec.
func Parse(name string) (ID, bool) {
	i := slices.Index(names[:], name)
	return ID(max(i, 0)), i >= 0
}

// DefaultLevel means Kafka's default level.
const DefaultLevel = 0

// QuickLevel is no level of Kafka. It takes the least time for small batches: zstd builds no Huffman
// table, gzip stores small data as it is, and the other codecs use their default.
const QuickLevel = math.MinInt32

// Errors of decompression.
var (
	errUnknown  = errors.New("codec: unknown compression codec")
	errCorrupt  = errors.New("codec: damaged data")
	ErrTooLarge = errors.New("codec: data decompresses to more than the limit")
)

// Compress appends the compressed form of src to dst. level is Kafka's compression.*.level; codecs
// without levels ignore it. Compress panics if the codec is not Known.
func Compress(dst, src []byte, c ID, level int) []byte {
	if c == None {
		return append(dst, src...)
	}
	s, from := states.Get(), len(dst)
	dst = s.Compress(dst, src, c, level)
	s.recent.add(c, dst[from:], src)
	states.Put(s)
	return dst
}

// Decompress appends the decompressed form of src to dst. If that has more than limit bytes, it
// returns ErrTooLarge, however small src is. After an error use out only as a buffer.
func Decompress(dst, src []byte, c ID, limit int) (out []byte, err error) {
	s, from := states.Get(), len(dst)
	if plain, ok := s.recent.find(c, src); ok && len(plain) <= limit {
		out = append(dst, plain...)
	} else if out, err = s.Decompress(dst, src, c, limit); err == nil {
		s.recent.add(c, src, out[from:])
	}
	states.Put(s)
	return out, err
}
