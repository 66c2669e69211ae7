package effect

import (
	"encoding/binary"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// mostNested bounds the depth of messages. A deeper one is searched as text.
const mostNested = 16

// withoutProtobuf returns the strings of a Protobuf message without a schema, and any other value as it is. A tag or a length may
// look like a digit or a letter, so in the bytes rec-2 could read as rec-22.
func (f *Flow) withoutProtobuf(value string) string {
	if f.known[value] {
		return value
	}
	const header = 5 // of gRPC: a flag for compression, and the length
	message := value
	if len(value) > header && value[0] == 0 && int(binary.BigEndian.Uint32([]byte(value[1:header]))) == len(value)-header {
		message = value[header:]
	}
	if list := f.protobufStrings(message, mostNested); list != nil {
		return strings.Join(list, " ")
	}
	return value
}

// protobufStrings returns nil unless data is a message. Other data can be valid by chance, so a message must also have an id as a
// whole field, or be binary and have a text.
func (f *Flow) protobufStrings(data string, depth int) (list []string) {
	if depth == 0 || f.known[data] {
		return nil
	}
	for _, field := range fieldsWithLength([]byte(data)) {
		if inner := f.protobufStrings(field, depth-1); inner != nil {
			list = append(list, inner...)
		} else if field != "" {
			list = append(list, field)
		}
	}
	hasID := slices.ContainsFunc(list, func(field string) bool { return f.known[field] })
	if hasID || slices.ContainsFunc(list, isText) && !isText(data) {
		return list
	}
	return nil
}

// fieldsWithLength returns the strings, bytes and messages in a message, or nil unless all of it is valid.
func fieldsWithLength(data []byte) (fields []string) {
	for len(data) > 0 {
		_, kind, tagSize := protowire.ConsumeTag(data)
		if kind == protowire.StartGroupType { // groups are obsolete, and JSON begins like one
			return nil
		}
		_, _, size := protowire.ConsumeField(data)
		if size < 0 {
			return nil
		}
		if kind == protowire.BytesType {
			field, _ := protowire.ConsumeString(data[tagSize:])
			fields = append(fields, field)
		}
		data = data[size:]
	}
	return fields
}
