package wire

import (
	"encoding/binary"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Most messages of a cluster are fetches and produces without unusual fields. They are encoded and
// decoded in one pass here, in the versions with topic ids. Everything else, and every invalid message,
// goes through guard and kmsg. Both ways have the same result: a test compares them.

// onePassFetch and onePassProduce are the first versions with topic ids.
const (
	onePassFetch   = 13
	onePassProduce = 13
)

// decodeOnePass decodes the body of a request or response. It returns false if the message needs the
// general decoder, which then overwrites all fields. rest has the bytes after the message.
func decodeOnePass(to any, body []byte) (rest []byte, ok bool) {
	s := scanner{b: body}
	switch v := to.(type) {
	case *kmsg.FetchRequest:
		if s.general = v.Version < onePassFetch; !s.general {
			s.fetchRequest(v)
		}
	case *kmsg.FetchResponse:
		*v = kmsg.FetchResponse{Version: v.Version, Topics: v.Topics[:0]} // the caller may have used it before
		if s.general = v.Version < onePassFetch; !s.general {
			s.fetchResponse(v)
		}
	case *kmsg.ProduceRequest:
		if s.general = v.Version < onePassProduce; !s.general {
			s.produceRequest(v)
		}
	case *kmsg.ProduceResponse:
		*v = kmsg.ProduceResponse{Version: v.Version, Topics: v.Topics[:0]} // as above
		if s.general = v.Version < onePassProduce; !s.general {
			s.produceResponse(v)
		}
	case *kmsg.MetadataResponse:
		old := *v
		*v = kmsg.MetadataResponse{Version: v.Version} // as above
		if s.general = v.Version < onePassMetadata; !s.general {
			s.metadataResponse(v, &old)
		}
	case *kmsg.ApiVersionsResponse:
		old := *v
		*v = kmsg.ApiVersionsResponse{Version: v.Version} // as above
		if s.general = v.Version < onePassVersions; !s.general {
			s.apiVersionsResponse(v, &old)
		}
	default:
		return nil, false
	}
	return s.b, !s.general
}

// appendOnePass appends the body of a request or response. It returns false if the message needs the
// general encoder.
func appendOnePass(dst []byte, from any) ([]byte, bool) {
	switch v := from.(type) {
	case *kmsg.FetchRequest:
		return appendFetchRequest(dst, v)
	case *kmsg.FetchResponse:
		return appendFetchResponse(dst, v)
	case *kmsg.ProduceRequest:
		return appendProduceRequest(dst, v)
	case *kmsg.ProduceResponse:
		return appendProduceResponse(dst, v)
	}
	return dst, false
}

// scanner reads fields from the start of b.
type scanner struct {
	b        []byte
	elements int
	general  bool // the message needs the general decoder
}

// blank is what fixed returns for a message that is too short. It is never changed.
var blank [64]byte

// fixed returns the next n bytes, at most 64.
func (s *scanner) fixed(n int) []byte {
	if len(s.b) < n {
		s.general = true
		return blank[:n]
	}
	b := s.b[:n]
	s.b = s.b[n:]
	return b
}

func (s *scanner) uvarint() int {
	if len(s.b) > 0 && s.b[0] < 0x80 {
		x := s.b[0]
		s.b = s.b[1:]
		return int(x)
	}
	x, n := binary.Uvarint(s.b[:min(len(s.b), 4)]) // longer ones are rare
	if n <= 0 {
		s.general = true
		return 0
	}
	s.b = s.b[n:]
	return int(x)
}

// count returns the length of an array whose elements have at least size bytes; -1: null.
func (s *scanner) count(size int) int {
	n := s.uvarint() - 1
	if s.elements += max(n, 0); n*size > len(s.b) || s.elements > maxElements/8 { // the limit counts tagged fields, too
		s.general = true
		return 0
	}
	return n
}

// bytes returns a nullable byte field, which refers to the memory of the message.
func (s *scanner) bytes() []byte {
	n := s.uvarint() - 1
	if n < 0 {
		return nil
	}
	if n > len(s.b) {
		s.general = true
		return nil
	}
	b := s.b[:n:n]
	s.b = s.b[n:]
	return b
}

// text returns the bytes of a nullable string.
func (s *scanner) text() []byte {
	b := s.bytes()
	s.general = s.general || len(b) > maxString
	return b
}

// string returns a string that must not be null.
func (s *scanner) string() string {
	b := s.text()
	s.general = s.general || b == nil
	return string(b)
}

func (s *scanner) nullableString() *string { return s.sameOrNew(nil) }

// sameOrNew reads a nullable string. It returns old if that has the same value.
func (s *scanner) sameOrNew(old *string) *string {
	b := s.text()
	if b == nil {
		return nil
	}
	if old != nil && *old == string(b) {
		return old
	}
	v := string(b)
	return &v
}

// noTags reads an empty section of tagged fields.
func (s *scanner) noTags() { s.general = s.uvarint() != 0 || s.general }

// tags reads tagged fields. read reads one field, and returns false if it is not as usual.
func (s *scanner) tags(read func(tag, size int) bool) {
	last := -1
	for n := s.uvarint(); n > 0 && !s.general; n-- {
		tag, size := s.uvarint(), s.uvarint()
		s.general = tag <= last || !read(tag, size) || s.general
		last = tag
	}
}

// room returns a slice of n elements, which are not empty if it uses the memory of old again.
func room[T any](old []T, n int) []T {
	switch {
	case n <= 0:
		return old[:0]
	case n <= cap(old):
		return old[:n]
	}
	return make([]T, n)
}

func get16(b []byte) int16 { return int16(binary.BigEndian.Uint16(b)) }
func get32(b []byte) int32 { return int32(binary.BigEndian.Uint32(b)) }
func get64(b []byte) int64 { return int64(binary.BigEndian.Uint64(b)) }

func put16(b []byte, x int16) []byte { return binary.BigEndian.AppendUint16(b, uint16(x)) }
func put32(b []byte, x int32) []byte { return binary.BigEndian.AppendUint32(b, uint32(x)) }
func put64(b []byte, x int64) []byte { return binary.BigEndian.AppendUint64(b, uint64(x)) }

// putLen appends the length of an array, a string or bytes; -1: null.
func putLen(b []byte, n int) []byte {
	if n < 0x7f {
		return append(b, byte(n+1))
	}
	return binary.AppendUvarint(b, uint64(uint32(n+1)))
}

func putNullable(b []byte, s *string) []byte {
	if s == nil {
		return append(b, 0)
	}
	return append(putLen(b, len(*s)), *s...)
}
