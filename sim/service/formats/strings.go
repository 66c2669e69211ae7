package formats

import (
	"encoding/binary"
	"encoding/json"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/sr"
)

// longestString limits the work for each byte of a record. No id is longer.
const longestString = 255

// StringsIn returns the strings that data may have, if it is in the format of s but has an unknown schema. The bytes around a
// string may look like letters and digits, so only its length shows where it ends. isID recognizes a whole string.
func (s *Schema) StringsIn(data string, isID func(string) bool) (ids, others []string) {
	raw := []byte(data)
	if s.kind == sr.TypeJSON || json.Valid(raw) {
		return nil, nil
	}
	for i := range raw {
		text := s.stringAt(raw[i:])
		switch {
		case text == "":
		case isID(text):
			ids = append(ids, text)
		case raw[i] < ' ' && utf8.ValidString(text) && !strings.ContainsFunc(text, unicode.IsControl): // another length may be a letter
			others = append(others, text)
		}
	}
	return ids, others
}

// stringAt returns the bytes after a length, or "".
func (s *Schema) stringAt(data []byte) string {
	length, size := binary.Uvarint(data)
	if s.kind == sr.TypeAvro {
		signed, _ := binary.Varint(data)
		length = uint64(signed)
	}
	if size <= 0 || length > uint64(min(len(data)-size, longestString)) {
		return ""
	}
	return string(data[size:][:length])
}
