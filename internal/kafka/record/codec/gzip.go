package codec

import (
	"io"
	"slices"

	"github.com/klauspost/compress/gzip"
)

// gzipDefault is the level that gzip.DefaultCompression means.
const gzipDefault = 5

// gzipSmall is the size below which most of the time is for the Huffman tables.
const gzipSmall = 2048

// gzip writes one member. Kafka's levels are those of gzip: 1 to 9.
func (s *state) gzip(dst, src []byte, level int) []byte {
	if level == QuickLevel && len(src) < gzipSmall {
		level = gzip.NoCompression
	} else if level < gzip.BestSpeed || level > gzip.BestCompression {
		level = gzipDefault
	}
	s.out.b = dst
	w := s.gzipWriters[level]
	if w == nil {
		w, _ = gzip.NewWriterLevel(&s.out, level) // the level is valid
		s.gzipWriters[level] = w
	} else {
		w.Reset(&s.out)
	}
	_, _ = w.Write(src) // an appender never fails
	_ = w.Close()
	dst, s.out.b = s.out.b, nil
	return dst
}

func (s *state) gunzip(dst, src []byte, limit int) ([]byte, error) {
	s.in.Reset(src)
	defer s.in.Reset(nil)
	if s.gzipReader == nil {
		s.gzipReader = new(gzip.Reader)
	}
	if err := s.gzipReader.Reset(&s.in); err != nil {
		return dst, unexpectedEOF(err)
	}
	from := len(dst)
	for {
		if len(dst)-from > limit {
			return dst, ErrTooLarge
		}
		if len(dst) == cap(dst) {
			dst = slices.Grow(dst, min(max(4*len(src), 512), len(dst)-from+512))
		}
		n, err := s.gzipReader.Read(dst[len(dst):min(cap(dst), from+limit+1)])
		dst = dst[:len(dst)+n]
		if err == io.EOF {
			break
		}
		if err != nil {
			return dst, err
		}
	}
	if len(dst)-from > limit {
		return dst, ErrTooLarge
	}
	return dst, nil
}

// unexpectedEOF replaces io.EOF, the error for an empty input, by io.ErrUnexpectedEOF.
func unexpectedEOF(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}
