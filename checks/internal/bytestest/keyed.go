package bytestest

import (
	"encoding/binary"
	"hash/crc32"
)

// Rec is a record with a key. Without a value it is a tombstone, whose id is in its header.
type Rec struct {
	Offset     int64
	Key, Value string
	Ms         int64
}

// Keyed returns a batch with the offsets [base, last] and the given records, as after compaction.
// producer is the producer id, -1 without one; the sequence numbers start at 0.
func Keyed(base, last int64, epoch int32, producer int64, records ...Rec) []byte {
	var recs []byte
	for _, r := range records {
		body := binary.AppendVarint([]byte{0}, r.Ms)
		body = binary.AppendVarint(body, r.Offset-base)
		body = append(binary.AppendVarint(body, int64(len(r.Key))), r.Key...)
		if r.Value == "" {
			body = append(binary.AppendVarint(body, -1), 2, 4, 'i', 'd', 2, 'x')
		} else {
			body = append(append(binary.AppendVarint(body, int64(len(r.Value))), r.Value...), 0)
		}
		recs = append(binary.AppendVarint(recs, int64(len(body))), body...)
	}
	b := BatchOf(base, epoch, 0)
	b = append(b[:61], recs...)
	binary.BigEndian.PutUint32(b[8:], uint32(49+len(recs)))
	binary.BigEndian.PutUint32(b[23:], uint32(last-base))
	binary.BigEndian.PutUint64(b[43:], uint64(producer))
	if producer >= 0 {
		copy(b[51:], make([]byte, 6)) // producer epoch, first sequence number
	}
	binary.BigEndian.PutUint32(b[57:], uint32(len(records)))
	binary.BigEndian.PutUint32(b[17:], crc32.Checksum(b[21:], castagnoli))
	return b
}

// Marker returns a batch with an abort marker, without a producer id.
func Marker(at int64, epoch int32) []byte {
	b := Keyed(at, at, epoch, -1, Rec{Offset: at, Key: "\x00\x00\x00\x00", Value: "\x00\x00\x00\x00\x00\x00"})
	return mark(b, 1<<4|1<<5)
}

// Control returns a batch with one control record of the given type.
func Control(at int64, epoch int32, kind byte, value []byte) []byte {
	return mark(Keyed(at, at, epoch, -1, Rec{Offset: at, Key: string([]byte{0, 0, 0, kind}), Value: string(value)}), 1<<5)
}

// InTxn makes a batch transactional.
func InTxn(b []byte) []byte { return mark(b, 1<<4) }

func mark(b []byte, attributes uint16) []byte {
	binary.BigEndian.PutUint16(b[21:], attributes)
	binary.BigEndian.PutUint32(b[17:], crc32.Checksum(b[21:], castagnoli))
	return b
}
