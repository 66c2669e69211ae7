package record

import (
	"encoding/binary"

	"trial/internal/kafka/record/codec"
)

// Recompress appends b to dst with another codec. Records, offsets, timestamps and producer stay
// the same; length and CRC change. records is the result of Records.
func (b Batch) Recompress(dst, records []byte, c Codec, level int) Batch {
	from := len(dst)
	dst = append(dst, b[:HeaderBytes]...)
	dst = codec.Compress(dst, records, c, level)
	out := Batch(dst[from:])
	out[atAttributes+1] = out[atAttributes+1]&^attrCodec | byte(c)
	binary.BigEndian.PutUint32(out[atLength:], uint32(len(out)-lengthBase))
	out.SetCRC()
	return out
}
