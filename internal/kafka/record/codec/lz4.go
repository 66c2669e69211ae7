package codec

import (
	"encoding/binary"
	"errors"
	"io"
	"math/bits"
	"slices"

	"github.com/pierrec/lz4/v4"
)

// The lz4 frame that Java's clients write (Lz4BlockOutputStream): independent blocks of 64 KiB, and
// no checksum except that of the header.
const (
	lz4Magic     = 0x184D2204
	lz4Flags     = 0x60 // version 1, independent blocks
	lz4BlockSize = 0x40 // 64 KiB
	lz4Block     = 64 << 10
	lz4Stored    = 1 << 31 // in a block's length: not compressed
	lz4History   = 64 << 10
)

// Bits of the flags.
const (
	lz4ContentSize   = 0x08
	lz4BlockChecksum = 0x10
	lz4Independent   = 0x20
)

// Level 9 is Kafka's default and means the fast compressor. All other levels mean the slow one
// (Lz4BlockOutputStream).
const lz4FastLevel = 9

var (
	errLZ4Magic    = errors.New("this is no lz4 frame: the magic number is wrong")
	errLZ4Header   = errors.New("the frame header has an unsupported version or a wrong checksum")
	errLZ4Block    = errors.New("a block is larger than the maximum in the frame header")
	errLZ4Checksum = errors.New("the checksum of a block is wrong")
)

func (s *state) lz4(dst, src []byte, level int) []byte {
	dst = binary.LittleEndian.AppendUint32(dst, lz4Magic)
	header := [2]byte{lz4Flags, lz4BlockSize}
	dst = append(dst, header[0], header[1], byte(xxh32(header[:])>>8))
	if s.block == nil {
		s.block = make([]byte, lz4.CompressBlockBound(lz4Block))
	}
	for len(src) > 0 {
		part := src[:min(lz4Block, len(src))]
		src = src[len(part):]
		packed := s.block[:s.lz4Block(part, level)]
		size := uint32(len(packed))
		if len(packed) == 0 || len(packed) >= len(part) {
			packed, size = part, uint32(len(part))|lz4Stored
		}
		dst = append(binary.LittleEndian.AppendUint32(dst, size), packed...)
	}
	return binary.LittleEndian.AppendUint32(dst, 0)
}

// lz4Block compresses one block into s.block, which is always large enough.
func (s *state) lz4Block(part []byte, level int) (n int) {
	if level == DefaultLevel || level == QuickLevel || level == lz4FastLevel {
		if s.lz4Fast == nil {
			s.lz4Fast = new(lz4.Compressor)
		}
		n, _ = s.lz4Fast.CompressBlock(part, s.block)
		return n
	}
	if s.lz4High == nil {
		s.lz4High = new(lz4.CompressorHC)
	}
	// The levels of the library are search depths, which are powers of two. The highest is 9.
	s.lz4High.Level = lz4.Level1 << (min(max(level, 1), 9) - 1)
	n, _ = s.lz4High.CompressBlock(part, s.block)
	return n
}

// unlz4 decompresses a frame as Lz4BlockInputStream does, and also frames with linked blocks. It
// stops at the end mark and ignores a checksum of the content.
func unlz4(dst, src []byte, limit int) ([]byte, error) {
	f, err := openLZ4(src)
	for from, more := len(dst), err == nil; more; {
		dst, more, err = f.next(dst, from, limit-(len(dst)-from))
	}
	return dst, err
}

// lz4Frame is the unread part of a frame.
type lz4Frame struct {
	src     []byte
	flags   byte
	largest int // bytes of a block
}

func openLZ4(src []byte) (f lz4Frame, err error) {
	if len(src) < 7 {
		return f, io.ErrUnexpectedEOF
	}
	if binary.LittleEndian.Uint32(src) != lz4Magic {
		return f, errLZ4Magic
	}
	flags, block, header := src[4], src[5], 2
	if flags&lz4ContentSize != 0 {
		header += 8
	}
	if len(src) < 5+header {
		return f, io.ErrUnexpectedEOF
	}
	legal := flags>>6 == 1 && flags&3 == 0 && block&0x8f == 0 && block>>4 >= 4
	if !legal || src[4+header] != byte(xxh32(src[4:4+header])>>8) {
		return f, errLZ4Header
	}
	return lz4Frame{src: src[5+header:], flags: flags, largest: 1 << (2*(block>>4) + 8)}, nil
}

// next appends the next block, which may have at most room bytes. dst[from:] has the earlier blocks
// of the frame, as far as they are kept. more is false at the end of the frame.
func (f *lz4Frame) next(dst []byte, from, room int) (out []byte, more bool, err error) {
	if len(f.src) < 4 {
		return dst, false, io.ErrUnexpectedEOF
	}
	word := binary.LittleEndian.Uint32(f.src)
	f.src = f.src[4:]
	if word == 0 {
		return dst, false, nil
	}
	size, trailer := int(word&^lz4Stored), 0
	if f.flags&lz4BlockChecksum != 0 {
		trailer = 4
	}
	if size > f.largest {
		return dst, false, errLZ4Block
	}
	if size+trailer > len(f.src) {
		return dst, false, io.ErrUnexpectedEOF
	}
	packed := f.src[:size]
	if trailer != 0 && binary.LittleEndian.Uint32(f.src[size:]) != xxh32(packed) {
		return dst, false, errLZ4Checksum
	}
	f.src = f.src[size+trailer:]
	if word&lz4Stored != 0 {
		if size > room {
			return dst, false, ErrTooLarge
		}
		return append(dst, packed...), true, nil
	}
	dst, err = unlz4Block(dst, from, packed, f.largest, room, f.flags&lz4Independent == 0)
	return dst, err == nil, err
}

// unlz4Block appends one compressed block.
func unlz4Block(dst []byte, from int, packed []byte, largest, room int, linked bool) ([]byte, error) {
	// One byte of lz4 can represent at most 255 bytes.
	most := min(largest, 255*len(packed)+64)
	dst = slices.Grow(dst, min(most, room))
	n, to := len(dst), min(len(dst)+min(most, room), cap(dst))
	var dict []byte
	if linked {
		dict = dst[max(from, n-lz4History):n]
	}
	got, err := lz4.UncompressBlockWithDict(packed, dst[n:to:to], dict)
	if err != nil {
		if room < most { // the reason may be that room was too small
			return dst, ErrTooLarge
		}
		return dst, err
	}
	return dst[:n+got], nil
}

// The primes of xxHash32.
const (
	xxh1 uint32 = 2654435761
	xxh2 uint32 = 2246822519
	xxh3 uint32 = 3266489917
	xxh4 uint32 = 668265263
	xxh5 uint32 = 374761393
)

// xxh32 is the hash function of lz4's frames: xxHash32 with seed 0.
func xxh32(p []byte) uint32 {
	n := uint32(len(p))
	h := xxh5
	if len(p) >= 16 {
		v := [4]uint32{0, xxh2, 0, 0}
		v[0] += xxh1 // the sum overflows, which Go does not allow in a constant
		v[0] += xxh2
		v[3] -= xxh1
		for ; len(p) >= 16; p = p[16:] {
			for i := range v {
				v[i] = bits.RotateLeft32(v[i]+binary.LittleEndian.Uint32(p[4*i:])*xxh2, 13) * xxh1
			}
		}
		h = bits.RotateLeft32(v[0], 1) + bits.RotateLeft32(v[1], 7) + bits.RotateLeft32(v[2], 12) + bits.RotateLeft32(v[3], 18)
	}
	h += n
	for ; len(p) >= 4; p = p[4:] {
		h = bits.RotateLeft32(h+binary.LittleEndian.Uint32(p)*xxh3, 17) * xxh4
	}
	for _, c := range p {
		h = bits.RotateLeft32(h+uint32(c)*xxh5, 11) * xxh1
	}
	h = (h ^ h>>15) * xxh2
	h = (h ^ h>>13) * xxh3
	return h ^ h>>16
}
