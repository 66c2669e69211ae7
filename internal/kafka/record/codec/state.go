package codec

import (
	"bytes"
	"fmt"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"

	"trial/internal/data/reuse"
)

// states has the unused states. All runs of a process use them.
var states reuse.Values[state]

// state has the tables and buffers of the codecs. They are allocated at the first use. What a state was
// used for does not change any result. The zero state is ready.
type state struct {
	out appender
	in  bytes.Reader

	gzipWriters [gzip.BestCompression + 1]*gzip.Writer // by level
	gzipReader  *gzip.Reader

	zstdEncoders     [zstd.SpeedBestCompression + 1]*zstd.Encoder // by level
	zstdQuick        *zstd.Encoder
	zstdDecoder      *zstd.Decoder
	zstdDecoderLimit int // its limit

	lz4Fast *lz4.Compressor
	lz4High *lz4.CompressorHC
	block   []byte // one compressed block

	snappyTable *snappyTable

	recent recent
}

func (s *state) Compress(dst, src []byte, c ID, level int) []byte {
	switch c {
	case None:
		return append(dst, src...)
	case Gzip:
		return s.gzip(dst, src, level)
	case Snappy:
		return s.xerial(dst, src)
	case LZ4:
		return s.lz4(dst, src, level)
	case Zstd:
		return s.zstd(dst, src, level)
	}
	panic("codec: compressing with " + c.String())
}

func (s *state) Decompress(dst, src []byte, c ID, limit int) (out []byte, err error) {
	if limit <= InMemory {
		return s.decompress(dst, src, c, limit)
	}
	if out, err = s.decompress(dst, src, c, InMemory); err != ErrTooLarge {
		return out, err
	}
	return s.decompressLarge(out[:len(dst)], src, c, limit)
}

func (s *state) decompress(dst, src []byte, c ID, limit int) (out []byte, err error) {
	switch c {
	case None:
		if len(src) > limit {
			return dst, ErrTooLarge
		}
		return append(dst, src...), nil
	case Gzip:
		out, err = s.gunzip(dst, src, limit)
	case Snappy:
		out, err = unxerial(dst, src, limit)
	case LZ4:
		out, err = unlz4(dst, src, limit)
	case Zstd:
		out, err = s.unzstd(dst, src, limit)
	default:
		return dst, errUnknown
	}
	if out == nil {
		out = dst
	}
	if err != nil && err != ErrTooLarge {
		err = fmt.Errorf("%w: %s: %v", errCorrupt, c, err)
	}
	return out, err
}

// appender is an io.Writer that appends to a slice.
type appender struct{ b []byte }

func (a *appender) Write(p []byte) (int, error) {
	a.b = append(a.b, p...)
	return len(p), nil
}
