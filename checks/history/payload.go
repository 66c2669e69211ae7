package history

import (
	"crypto/md5"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"
)

// PayloadMin is the size of the smallest payload: id, topic, partition, checksum.
const PayloadMin = 8 + 16 + 4 + 4

// Identity is the key of the first header of a record whose value does not identify it: a tombstone, or
// a record with any other value. The header contains the payload, see HeaderPayload.
const Identity = "id"

// HashKey returns a hash of a record's key, or 0 without a key. Keys with the same MD5 have the same
// hash, because Kafka's cleaner takes them for one key (SkimpyOffsetMap). Shorter keys than one block of
// MD5 with this property are not known.
func HashKey(key []byte) uint64 {
	if key == nil {
		return 0
	}
	if len(key) >= md5.BlockSize {
		sum := md5.Sum(key)
		return max(binary.BigEndian.Uint64(sum[:]), 1)
	}
	h := uint64(14695981039346656037)
	for _, b := range key {
		h = (h ^ uint64(b)) * 1099511628211
	}
	return max(h, 1)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// mark replaces the highest byte of a record id. That byte is always 0, because a run has few producers.
const mark = 'T'

// Marked returns an id for a payload that must not begin with a zero byte. Brokers that know a schema registry take such a value
// for one with a schema. ParsePayload returns the original id.
func Marked(id RecordID) RecordID { return id | mark<<56 }

func unmarked(id RecordID) RecordID {
	if id>>56 == mark {
		return id &^ Marked(0)
	}
	return id
}

// AppendPayload appends the value of record id, sent to (topic, partition), to dst. The value has size
// bytes, at least PayloadMin. The rest is padding, which depends only on the id.
func AppendPayload(dst []byte, id RecordID, topic TopicID, partition int32, size int) []byte {
	start := len(dst)
	dst = slices.Grow(dst, max(size, PayloadMin))
	dst = binary.BigEndian.AppendUint64(dst, uint64(id))
	dst = append(dst, topic[:]...)
	dst = binary.BigEndian.AppendUint32(dst, uint32(partition))
	if n := size - PayloadMin; n > 0 {
		dst = dst[:len(dst)+n]
		pad(dst[len(dst)-n:], unmarked(id))
	}
	return binary.BigEndian.AppendUint32(dst, crc32.Checksum(dst[start:], castagnoli))
}

// pad fills b. Compression is effective for most records, as for real ones, and useless for one in eight.
func pad(b []byte, id RecordID) {
	word, factor, term := uint64(id)*0x9e3779b97f4a7c15, uint64(1), uint64(0)
	if id%8 == 0 {
		factor, term = 6364136223846793005, 1442695040888963407
	}
	for ; len(b) >= 8; b = b[8:] {
		binary.BigEndian.PutUint64(b, word)
		word = word*factor + term
	}
	for i := range b {
		b[i] = byte(word >> (8 * i))
	}
}

// WrapPayload appends the value of record id, sent to (topic, partition), to dst. Instead of padding,
// the payload contains value, which the caller chooses.
func WrapPayload(dst []byte, id RecordID, topic TopicID, partition int32, value []byte) []byte {
	start := len(dst)
	dst = slices.Grow(dst, PayloadMin+len(value))
	dst = binary.BigEndian.AppendUint64(dst, uint64(id))
	dst = append(dst, topic[:]...)
	dst = binary.BigEndian.AppendUint32(dst, uint32(partition))
	dst = append(dst, value...)
	return binary.BigEndian.AppendUint32(dst, crc32.Checksum(dst[start:], castagnoli))
}

// HeaderPayload appends the payload that identifies a record by its header Identity. It contains a
// checksum of the value, unless the value is null.
func HeaderPayload(dst []byte, id RecordID, topic TopicID, partition int32, value []byte) []byte {
	if value == nil {
		return WrapPayload(dst, id, topic, partition, nil)
	}
	return WrapPayload(dst, id, topic, partition, binary.BigEndian.AppendUint32(nil, crc32.Checksum(value, castagnoli)))
}

// FindPayload returns the payload of a record: that in its first header if the key of this header is
// Identity, else the value. inHeader is the value of that header, nil without it. intact is false if the
// value is not the one that was sent.
func FindPayload(value, inHeader []byte) (payload []byte, intact bool) {
	if inHeader == nil {
		return value, true
	}
	if _, _, _, err := ParsePayload(inHeader); err != nil && value != nil {
		return value, true // a header of a client that uses the same key
	}
	sum := UnwrapPayload(inHeader)
	return inHeader, value == nil && len(sum) == 0 || value != nil && len(sum) == 4 && binary.BigEndian.Uint32(sum) == crc32.Checksum(value, castagnoli)
}

// UnwrapPayload returns the value that WrapPayload wrapped. The result aliases b. It returns b itself
// if b is not a payload.
func UnwrapPayload(b []byte) []byte {
	if _, _, _, err := ParsePayload(b); err != nil {
		return b
	}
	return b[PayloadMin-4 : len(b)-4]
}

var (
	errShort    = errors.New("payload is too short")
	errChecksum = errors.New("payload checksum is wrong")
)

// ParsePayload decodes a payload from AppendPayload and checks its checksum.
func ParsePayload(b []byte) (id RecordID, topic TopicID, partition int32, err error) {
	if len(b) < PayloadMin {
		return 0, topic, 0, errShort
	}
	body, sum := b[:len(b)-4], binary.BigEndian.Uint32(b[len(b)-4:])
	if crc32.Checksum(body, castagnoli) != sum {
		return 0, topic, 0, errChecksum
	}
	copy(topic[:], b[8:24])
	return unmarked(RecordID(binary.BigEndian.Uint64(b))), topic, int32(binary.BigEndian.Uint32(b[24:])), nil
}

// Label is a checksum of a record's key and headers. A reader compares it to see whether both arrived
// unchanged. It is 0 without key and headers. A nil key differs from an empty one.
type Label uint32

// Key returns the label with the key added.
func (l Label) Key(key []byte) Label {
	if key == nil {
		return l
	}
	return add(l, 'k', key)
}

// Header returns the label with the next header added.
func (l Label) Header(key string, value []byte) Label {
	l = add(l, 'h', key)
	if value == nil {
		return l
	}
	return add(l, 'v', value)
}

// ContentLabel is the label of a record of an external client, which has no payload that identifies it: a checksum of its
// key and its value.
func ContentLabel(key, value []byte) Label {
	const longValue = 256 // FNV takes a multiplication for each byte, so a longer value is replaced by two hardware checksums
	if len(value) < longValue {
		return Label(0).Key(key).Header("", value)
	}
	// One alone would be the same for all values that end with their own checksum.
	var sums [8]byte
	binary.BigEndian.PutUint32(sums[:], crc32.Checksum(value, castagnoli))
	binary.BigEndian.PutUint32(sums[4:], crc32.ChecksumIEEE(value))
	return add(Label(0).Key(key), 'l', sums[:])
}

// add continues the checksum, which is FNV-1a, with a tag and the length of b in one step, and with b.
func add[T string | []byte](l Label, tag byte, b T) Label {
	const prime = 16777619
	sum := (uint32(l) ^ uint32(tag) ^ uint32(len(b))<<8) * prime
	for i := range len(b) {
		sum = (sum ^ uint32(b[i])) * prime
	}
	return Label(sum)
}
