package promise

import (
	"encoding/json"
	"strconv"
	"strings"
)

// Key returns the key of a record.
func Key(r Record) string { return r.Key }

// Value returns the value of a record.
func Value(r Record) string { return r.Value }

// Header returns a function that selects a header of a record.
func Header(key string) func(Record) string { return func(r Record) string { return r.Header(key) } }

// Field returns a function that selects a field of a record's value, which is JSON. The path has names and indexes between
// dots, as in "order.items.0.id". The result is empty if there is no such field.
func Field(path string) func(Record) string {
	return func(r Record) string { return field(r.Value, path) }
}

// registryPrefix is the length of the zero byte and the id with which values of a schema registry begin.
const registryPrefix = 5

func field(text, path string) string {
	if len(text) > registryPrefix && text[0] == 0 {
		text = text[registryPrefix:]
	}
	raw := json.RawMessage(text)
	for name := range strings.SplitSeq(path, ".") {
		var object map[string]json.RawMessage
		var list []json.RawMessage
		if i, err := strconv.Atoi(name); json.Unmarshal(raw, &object) == nil {
			raw = object[name]
		} else if err == nil && json.Unmarshal(raw, &list) == nil && i >= 0 && i < len(list) {
			raw = list[i]
		} else {
			return ""
		}
	}
	return unquoted(raw)
}

// unquoted returns the content of a string, and any other value as it is.
func unquoted(raw json.RawMessage) string {
	var s string
	if json.Unmarshal(raw, &s) == nil {
		return s
	}
	return string(raw)
}
