package bytes

import "encoding/binary"

// Header is the part of a batch header with offsets and timestamp, and the position of the batch.
type Header struct {
	Base, Last   int64
	MaxTimestamp int64
	Pos, Len     int // in the segment
}

// Headers calls visit for the batches of a segment in order, until visit returns false. It verifies no
// checksums, so it is fast enough to read logs often.
func Headers(data []byte, visit func(h Header) bool) {
	for pos := 0; len(data)-pos >= headerBytes && data[pos+16] == 2; {
		b := data[pos:]
		size := overhead + int64(int32(binary.BigEndian.Uint32(b[8:])))
		if size < headerBytes || size > int64(len(b)) {
			return
		}
		h := Header{Base: int64(binary.BigEndian.Uint64(b)), MaxTimestamp: int64(binary.BigEndian.Uint64(b[35:])), Pos: pos, Len: int(size)}
		h.Last = h.Base + int64(int32(binary.BigEndian.Uint32(b[23:])))
		if !visit(h) {
			return
		}
		pos += int(size)
	}
}
