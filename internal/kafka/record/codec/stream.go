package codec

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// InMemory is the maximum size of data that is decompressed at once. A few kilobytes may decompress
// to 100 MB, so larger data is read as a stream, or into a buffer of exactly its size.
const InMemory = 4 << 20

// zstdMaxWindow is the maximum distance of a match in a stream, as for Java's clients
// (ZSTD_WINDOWLOG_LIMIT_DEFAULT of zstd).
const zstdMaxWindow = 128 << 20

// Stream returns a reader of the decompressed data, which has no size limit. It keeps only the part
// in memory that later data may refer to. Close releases this memory. The errors are those of
// Decompress.
func Stream(src []byte, c ID) io.ReadCloser {
	s := &stream{codec: c}
	switch c {
	case None:
		s.r = bytes.NewReader(src)
	case Gzip:
		r, err := gzip.NewReader(bytes.NewReader(src))
		s.r, s.err = r, unexpectedEOF(err)
	case Zstd:
		if len(src) == 0 {
			s.err = io.ErrUnexpectedEOF
			break
		}
		r, err := zstd.NewReader(bytes.NewReader(src), zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
			zstd.WithDecoderMaxWindow(zstdMaxWindow), zstd.WithDecoderMaxMemory(math.MaxInt64))
		if s.r, s.err = r, err; err == nil {
			s.close = r.Close
		}
	case LZ4:
		f, err := openLZ4(src)
		s.err = err
		s.r = &blocks{next: func(dst []byte) ([]byte, bool, error) { return f.next(dst, 0, math.MaxInt32) }}
	case Snappy:
		x, err := openXerial(src)
		s.err = err
		s.r = &blocks{next: func(dst []byte) ([]byte, bool, error) { return x.next(dst, math.MaxInt32) }}
	default:
		s.err = errUnknown
	}
	return s
}

type stream struct {
	codec ID
	r     io.Reader
	close func()
	err   error
}

func (s *stream) Read(p []byte) (n int, err error) {
	if s.err == nil {
		n, s.err = s.r.Read(p)
	}
	switch s.err {
	case nil, io.EOF, errUnknown:
		return n, s.err
	}
	return n, fmt.Errorf("%w: %s: %v", errCorrupt, s.codec, s.err)
}

func (s *stream) Close() error {
	if s.close != nil {
		s.close()
	}
	return nil
}

// blocks reads data that consists of blocks. It keeps the end of the data that was read, because
// later lz4 blocks may refer to it.
type blocks struct {
	next func(dst []byte) (out []byte, more bool, err error)
	buf  []byte
	at   int // position in buf up to which data was read
	end  error
}

func (b *blocks) Read(p []byte) (int, error) {
	for b.at == len(b.buf) {
		if b.end != nil {
			return 0, b.end
		}
		kept := copy(b.buf, b.buf[max(len(b.buf)-lz4History, 0):])
		b.at = kept
		var more bool
		b.buf, more, b.end = b.next(b.buf[:kept])
		if !more && b.end == nil {
			b.end = io.EOF
		}
	}
	n := copy(p, b.buf[b.at:])
	b.at += n
	return n, nil
}

// decompressLarge decompresses data that is larger than InMemory. It reads the data twice to
// know the size of the buffer: a growing buffer needs several times the memory.
func (s *state) decompressLarge(dst, src []byte, c ID, limit int) ([]byte, error) {
	r := Stream(src, c)
	size, err := io.Copy(io.Discard, io.LimitReader(r, int64(limit)+1))
	r.Close()
	switch {
	case err != nil:
		return dst, err
	case size > int64(limit):
		return dst, ErrTooLarge
	}
	from := len(dst)
	dst = slices.Grow(dst, int(size))[:from+int(size)]
	r = Stream(src, c)
	defer r.Close()
	_, err = io.ReadFull(r, dst[from:])
	return dst, err
}
