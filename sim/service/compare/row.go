package compare

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Kind is the kind of a part, as a report names it.
type Kind string

// The kinds of parts.
const (
	Topic Kind = "topic"
	// LastValues has the last record of each key of a topic. It counts only if it tells more than the records do, as for sums.
	LastValues Kind = "the last values of topic"
	// Compacted is LastValues of a topic whose readers rely on them, so it always counts.
	Compacted Kind = "compacted topic"
	Calls     Kind = "calls"
	Table     Kind = "table"
)

// Part names a bag of rows.
type Part struct {
	Kind Kind
	Name string
}

func (p Part) String() string { return string(p.Kind) + " " + p.Name }

// Result is what the services of a run have produced.
type Result map[Part][]Row

// Parts returns the parts that any of the results has, in a fixed order.
func Parts(results ...Result) []Part {
	all := Result{}
	for _, r := range results {
		maps.Copy(all, r)
	}
	return slices.SortedFunc(maps.Keys(all), func(a, b Part) int { return strings.Compare(a.String(), b.String()) })
}

// Row is a record, a call or a row of a table. A nested field has its path as its name, as in order.total.
type Row map[string]cell

type cell struct {
	raw, masked string
	withIDs     string // only times and machines are masked
	hasID       bool   // masked lacks an id that may be generated
}

// KeyField has the key of a record, and ValueField a value that is no JSON object.
const KeyField, ValueField = "(key)", "value"

// Parse returns the value of JSON, or else the text. Its numbers are json.Number. Four or eight bytes that are no text are a
// number, as Kafka's serializers write it.
func Parse(text string) any {
	var value any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if json.Valid([]byte(text)) && decoder.Decode(&value) == nil {
		return value
	}
	switch {
	case utf8.ValidString(text) && !strings.ContainsRune(text, 0):
		return text
	case len(text) == 4:
		return json.Number(fmt.Sprint(int32(binary.BigEndian.Uint32([]byte(text)))))
	case len(text) == 8:
		return json.Number(fmt.Sprint(int64(binary.BigEndian.Uint64([]byte(text)))))
	}
	return fmt.Sprintf("0x%x", text)
}

// Row returns the row of a key, which may be empty, and a value.
func (m *Mask) Row(key, value string) Row {
	leaves := map[string][]string{}
	if key != "" {
		m.flatten(leaves, KeyField, Parse(key))
	}
	m.flatten(leaves, "", Parse(value))
	row := Row{}
	for name, texts := range leaves {
		row[name] = m.cell(name, texts)
	}
	return row
}

// flatten collects the values by their paths. The elements of a list share a path, because their order often varies.
func (m *Mask) flatten(leaves map[string][]string, path string, value any) {
	if value == nil {
		value = "null"
	}
	switch v := value.(type) {
	case map[string]any:
		_, hasSchema := v["schema"]
		if payload, ok := v["payload"]; ok && hasSchema && len(v) == 2 { // the envelope of Kafka Connect
			m.flatten(leaves, path, payload)
			return
		}
		for name, x := range v {
			m.flatten(leaves, strings.TrimPrefix(path+"."+m.fieldName(name), "."), x)
		}
		return
	case []any:
		for _, x := range v {
			m.flatten(leaves, path, x)
		}
		return
	case string:
		if (strings.HasPrefix(v, "{") || strings.HasPrefix(v, "[")) && json.Valid([]byte(v)) { // as the payload in an outbox
			m.flatten(leaves, path, Parse(v))
			return
		}
	}
	if path == "" {
		path = ValueField
	}
	leaves[path] = append(leaves[path], fmt.Sprint(value))
}

// Words returns the words of a text by which its records can be found.
func Words(text string) []string {
	return append(loadID.FindAllString(text, -1), word.FindAllString(text, -1)...)
}

// shown returns a value for a report. hide removes secrets before it is shortened.
func (c cell) shown(hide func(string) string) string {
	const most = 60
	text := hide(c.raw)
	if len(text) > most {
		text = strings.ToValidUTF8(text[:most], "") + "..."
	}
	if text == "" || word.FindString(text) != text && !decimal.MatchString(text) {
		return strconv.Quote(text)
	}
	return text
}

// fieldsOf returns the sorted names of the fields that any row has.
func fieldsOf(rows []Row) []string {
	all := Row{}
	for _, r := range rows {
		maps.Copy(all, r)
	}
	return slices.Sorted(maps.Keys(all))
}
