package codec

import (
	"encoding/binary"
	"errors"
	"io"
	"math/bits"
	"slices"

	"github.com/klauspost/compress/snappy"
)

// The snappy format of Java's clients (SnappyOutputStream of snappy-java): a header and blocks of
// 32 KiB, each after its length. All versions of Java's SnappyInputStream and all other clients can
// read it. Some other clients write one raw block instead.
const (
	xerialBlock = 32 << 10
	xerialHead  = 16
)

var xerialHeader = [xerialHead]byte{0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0, 0, 0, 0, 1, 0, 0, 0, 1}

var errSnappyLength = errors.New("the size in the header of a block is larger than the block can have")

func (s *state) xerial(dst, src []byte) []byte {
	if s.snappyTable == nil {
		s.snappyTable = new(snappyTable)
	}
	if len(src) == 0 {
		return append(dst, 0) // an empty raw block: some readers need a block
	}
	dst = append(dst, xerialHeader[:]...)
	for len(src) > 0 {
		part := src[:min(xerialBlock, len(src))]
		src = src[len(part):]
		at := len(dst)
		dst = append(dst, 0, 0, 0, 0)
		dst = s.snappyTable.block(dst, part)
		binary.BigEndian.PutUint32(dst[at:], uint32(len(dst)-at-4))
	}
	return dst
}

// unxerial decompresses the format above, several of them in a row, or one raw block
// (SnappyInputStream).
func unxerial(dst, src []byte, limit int) ([]byte, error) {
	x, err := openXerial(src)
	for from, more := len(dst), err == nil; more; {
		dst, more, err = x.next(dst, limit-(len(dst)-from))
	}
	return dst, err
}

// xerialFrame is the unread part of the data.
type xerialFrame struct {
	src []byte
	raw bool // one raw block without a header
}

func openXerial(src []byte) (x xerialFrame, err error) {
	if len(src) < xerialHead || [8]byte(src[:8]) != [8]byte(xerialHeader[:8]) {
		return xerialFrame{src, true}, nil
	}
	if v := binary.BigEndian.Uint32(src[8:]); v < 1 || v > 1<<31-1 {
		return x, errors.New("the version of the framing is below 1")
	}
	return xerialFrame{src: src[xerialHead:]}, nil
}

// next appends the next block, which may have at most room bytes. more is false at the end.
func (x *xerialFrame) next(dst []byte, room int) (out []byte, more bool, err error) {
	if x.raw {
		dst, err = unsnappy(dst, x.src, room)
		return dst, false, err
	}
	for len(x.src) >= xerialHead && [8]byte(x.src[:8]) == [8]byte(xerialHeader[:8]) {
		x.src = x.src[xerialHead:]
	}
	if len(x.src) == 0 {
		return dst, false, nil
	}
	if len(x.src) < 4 {
		return dst, false, io.ErrUnexpectedEOF
	}
	size := binary.BigEndian.Uint32(x.src)
	if uint64(size) > uint64(len(x.src)-4) {
		return dst, false, io.ErrUnexpectedEOF
	}
	dst, err = unsnappy(dst, x.src[4:4+size], room)
	x.src = x.src[4+size:]
	return dst, err == nil, err
}

// unsnappy appends one raw block.
func unsnappy(dst, src []byte, limit int) ([]byte, error) {
	n, err := snappy.DecodedLen(src)
	if err != nil {
		return dst, err
	}
	if n > limit {
		return dst, ErrTooLarge
	}
	if n/32 > len(src) { // three bytes can represent at most 64
		return dst, errSnappyLength
	}
	dst = slices.Grow(dst, n)
	at := len(dst)
	// The strict decoder accepts only snappy, without the extensions of s2.
	if _, err = snappy.DecodeStrict(dst[at:at+n:at+n], src); err != nil {
		return dst, err
	}
	return dst[:at+n], nil
}

// snappyTable finds earlier occurrences of four bytes in a block.
//
// Trial has its own encoder, because those of the libraries are written in assembly for some
// architectures and have a different output there.
type snappyTable [1 << snappyBits]uint16

const (
	snappyBits = 13
	// The last bytes of a block are always literals, so that loads need no bounds check.
	snappyTail = 15
)

func snappyHash(word uint32, shift int) uint32 { return word * 0x1e35a7bd >> (shift & 31) }

// block appends src as a raw block of snappy. src has at most 64 KiB, so every distance fits into
// two bytes.
func (t *snappyTable) block(dst, src []byte) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(src)))
	shift := 32 - min(max(bits.Len(uint(len(src))), 8), snappyBits) // a small block needs a small part of the table
	clear(t[:1<<(32-shift)])                                        // remove the positions of the last block
	load := func(at int) uint32 { return binary.LittleEndian.Uint32(src[at:]) }
	literal, at, misses := 0, 1, 32
	for at < len(src)-snappyTail {
		word := load(at)
		slot := &t[snappyHash(word, shift)]
		match := int(*slot) // 0 if there is none; position 0 itself is also possible
		*slot = uint16(at)
		if load(match) != word {
			at += misses >> 5 // the step grows while nothing matches
			misses++
			continue
		}
		for at > literal && match > 0 && src[at-1] == src[match-1] {
			at, match = at-1, match-1
		}
		n := 4 + matching(src[match+4:], src[at+4:])
		dst = appendLiteral(dst, src[literal:at])
		dst = appendCopy(dst, at-match, n)
		at += n
		literal, misses = at, 32
		if at < len(src)-snappyTail {
			t[snappyHash(load(at-1), shift)] = uint16(at - 1)
		}
	}
	return appendLiteral(dst, src[literal:])
}

// matching returns the length of the common prefix of a and b. b must not be longer than a.
func matching(a, b []byte) (n int) {
	for len(b) >= n+8 {
		if x := binary.LittleEndian.Uint64(a[n:]) ^ binary.LittleEndian.Uint64(b[n:]); x != 0 {
			return n + bits.TrailingZeros64(x)>>3
		}
		n += 8
	}
	for n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// Tags of snappy's elements.
const (
	tagLiteral = 0
	tagCopy1   = 1
	tagCopy2   = 2
)

func appendLiteral(dst, p []byte) []byte {
	switch n := len(p) - 1; {
	case n < 0:
		return dst
	case n < 60:
		dst = append(dst, byte(n)<<2|tagLiteral)
	case n < 1<<8:
		dst = append(dst, 60<<2|tagLiteral, byte(n))
	default:
		dst = append(dst, 61<<2|tagLiteral, byte(n), byte(n>>8))
	}
	return append(dst, p...)
}

// appendCopy appends a match of at least four bytes. One element can have 64. The lengths are
// chosen so that no element has fewer than four, which would be inefficient.
func appendCopy(dst []byte, distance, n int) []byte {
	for n >= 68 {
		dst = append(dst, 63<<2|tagCopy2, byte(distance), byte(distance>>8))
		n -= 64
	}
	if n > 64 {
		dst = append(dst, 59<<2|tagCopy2, byte(distance), byte(distance>>8))
		n -= 60
	}
	if n < 12 && distance < 1<<11 {
		return append(dst, byte(distance>>8)<<5|byte(n-4)<<2|tagCopy1, byte(distance))
	}
	return append(dst, byte(n-1)<<2|tagCopy2, byte(distance), byte(distance>>8))
}
