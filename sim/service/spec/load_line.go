package spec

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// A line of a load file is either the value of a record, or an object that describes the whole record.

var (
	recordFields = []string{"key", "key_base64", "headers", "value", "value_base64"}
	// placeFields are what kcat, rpk and other tools print beside a record. The load does not use them.
	placeFields = []string{"topic", "partition", "offset", "timestamp", "timestamp_type", "timestampType", "tstype", "ts", "broker", "leader_epoch", "leaderEpoch"}
)

const (
	asValue  = `To send the whole line as the value, write {"value": LINE}`
	asRecord = `To describe a record, write only "key", "headers" and "value", in lower case`
)

// ParseLine parses a line of a file. like has the key and the headers of the load. remark says how a line was read, if a user may
// have meant it otherwise.
func ParseLine(line string, like Template) (t Template, remark string, err error) {
	if err := json.Unmarshal([]byte(masked(line)), new(json.RawMessage)); err != nil {
		return like, "", fmt.Errorf(`the line is not JSON (%v); write one value per line, or {"key": ..., "value": ..., "headers": {...}}. `+
			`jq -c puts each value in one line, and jq -c '.[]' each element of a list`, err)
	}
	var fields members
	if line[0] == '{' {
		fields = membersOf(line)
	}
	isRecord, remark, err := fields.meaning()
	switch {
	case err != nil:
		return like, "", fmt.Errorf("the line may be a value or a whole record: %v. %s. %s", err, asValue, asRecord)
	case !isRecord:
		like.Value = TextPart(line)
		return like, remark, nil
	case !utf8.ValidString(line):
		return like, "", errors.New(`the line is not UTF-8; save the file as UTF-8, or write bytes as "key_base64" and "value_base64"`)
	}
	t, err = fields.record(like)
	return t, remark, err
}

// masked returns JSON in which each placeholder is a number of the same length. A placeholder for a number has no quotes.
func masked(text string) string {
	if !strings.Contains(text, "{{") {
		return text
	}
	return Placeholder.ReplaceAllStringFunc(text, func(p string) string {
		if !isLoadPlaceholder(p) {
			return p
		}
		return strings.Repeat("1", len(p))
	})
}

// member is a field of an object, or an element of a list. Its JSON may have placeholders.
type member struct{ name, json string }

type members []member

// membersOf splits an object or a list that is valid JSON.
func membersOf(text string) (list members) {
	in := json.NewDecoder(strings.NewReader(masked(text)))
	_, _ = in.Token() // nothing fails in valid JSON
	for in.More() {
		var name string
		if text[0] == '{' {
			token, _ := in.Token()
			end := int(in.InputOffset())
			name, _ = token.(string)
			if start := end - len(name) - 1; start > 0 && strings.Contains(text[start:end], "{{") {
				name = text[start : end-1]
			}
		}
		var raw json.RawMessage
		if in.Decode(&raw) != nil {
			break
		}
		end := int(in.InputOffset())
		list = append(list, member{name, text[end-len(raw) : end]})
	}
	return list
}

// get returns the JSON of a field, or "".
func (ms members) get(name string) string {
	if m := xslices.Find(ms, func(m *member) bool { return m.name == name }); m != nil {
		return m.json
	}
	return ""
}

func (ms members) hasAny(names ...string) bool {
	return slices.ContainsFunc(ms, func(m member) bool { return slices.Contains(names, m.name) })
}

// besides lists the names that are not known, in quotes.
func (ms members) besides(known ...string) string {
	var names []string
	for _, m := range ms {
		if !slices.Contains(known, m.name) {
			names = append(names, strconv.Quote(m.name))
		}
	}
	return phrase.List(names, "and")
}

// valueField returns the name of the field for the value. kcat has its own.
func (ms members) valueField() string {
	if ms.hasAny("payload") && ms.hasAny("partition") && ms.hasAny("offset") && ms.hasAny("key") && !ms.hasAny("value", "value_base64") {
		return "payload"
	}
	return "value"
}

// meaning decides whether the fields of a line describe a record. The error says why both is possible.
func (ms members) meaning() (isRecord bool, remark string, err error) {
	var lower members = xslices.Map(ms, func(m member) member {
		if name := strings.ToLower(m.name); slices.Contains(recordFields, name) || slices.Contains(placeFields, name) {
			m.name = name
		}
		return m
	})
	if !slices.Equal(lower, ms) {
		if isRecord, _, err := lower.meaning(); isRecord || err != nil {
			return false, "", errors.New("it has the fields of a record, but with capital letters")
		}
		return false, "", nil
	}
	own := append(slices.Clip(recordFields), ms.valueField())
	extra, unknown := ms.besides(own...), ms.besides(slices.Concat(own, placeFields)...)
	hasValue, hasKey := ms.hasAny(ms.valueField(), "value_base64"), ms.hasAny("key", "key_base64")
	// An event often has a timestamp or a topic beside its value, but hardly an offset or bytes in base64.
	dumped := ms.hasAny("offset") && (hasKey || ms.hasAny("topic", "partition")) || ms.hasAny("key_base64", "value_base64")
	switch {
	case !hasValue && unknown == "" && hasKey && (dumped || ms.hasAny("headers")):
		return false, "", errors.New(`it has the fields of a record, but no "value" (a tombstone has "value": null)`)
	case !hasValue:
		return false, "", nil
	case extra == "":
		return true, "", nil
	case unknown == "" && dumped:
		return true, "a line describes a record, of which only the key, the headers and the value are sent, and not its topic, partition, offset or time", nil
	case unknown == "" || dumped || ms.hasAny("headers"):
		return false, "", fmt.Errorf("it has %s in addition to the fields of a record", cmp.Or(unknown, extra))
	case hasKey:
		return false, fmt.Sprintf(`the whole line is sent as the value, because it has %s in addition to "key" and "value". %s. %s`, unknown, asValue, asRecord), nil
	}
	return false, "", nil
}

// record returns the record that the fields describe.
func (ms members) record(like Template) (t Template, err error) {
	for i, m := range ms {
		if ms[:i].hasAny(m.name) {
			return t, fmt.Errorf("%q appears twice", m.name)
		}
	}
	if t.Key, err = ms.part("key", like.Key); err != nil {
		return t, err
	}
	if t.Value, err = ms.part(ms.valueField(), Part{}); err != nil {
		return t, err
	}
	own, err := parseHeaders(ms.get("headers"))
	t.Headers = xslices.Filter(like.Headers, func(h Header) bool {
		return !slices.ContainsFunc(own, func(o Header) bool { return o.Name == h.Name })
	})
	t.Headers = append(t.Headers, own...)
	if strings.HasPrefix(ms.get("headers"), "{") { // only a list has an order
		slices.SortStableFunc(t.Headers, func(a, b Header) int { return cmp.Compare(a.Name, b.Name) })
	}
	return t, err
}

// part returns a field, which may be given as text or in base64.
func (ms members) part(name string, otherwise Part) (Part, error) {
	text, encoded := ms.get(name), ms.get(name+"_base64")
	switch {
	case text != "" && encoded != "":
		return Part{}, fmt.Errorf("the line has both %q and %q; write one of them", name, name+"_base64")
	case text != "":
		return PartOf(text), nil
	case encoded == "":
		return otherwise, nil
	case encoded == "null":
		return PartOf(encoded), nil
	}
	data, err := base64.StdEncoding.DecodeString(PartOf(encoded).Text)
	if err != nil || encoded[0] != '"' {
		return Part{}, fmt.Errorf(`%s_base64 is not valid base64; write a string with padding and without placeholders, such as "AAE="`, name)
	}
	return Part{Text: string(data), binary: true}, nil
}

// PartOf returns the text of a JSON string, and other JSON as it is.
func PartOf(text string) Part {
	if text == "null" {
		return Part{Null: true}
	}
	if text[0] == '"' {
		_ = json.Unmarshal([]byte(text), &text)
	}
	return TextPart(text)
}

var errHeaders = errors.New(`"headers" has an unknown format; write {"trace": "t1"}, [{"key": "trace", "value": "t1"}], or names and values in turn, as in ["trace", "t1"]`)

// parseHeaders reads an object, a list of objects or of pairs, or the list of names and values that kcat prints.
func parseHeaders(text string) (list []Header, err error) {
	switch {
	case text == "" || text == "null":
		return nil, nil
	case text[0] == '{':
		return xslices.Map(membersOf(text), func(m member) Header { return Header{m.name, PartOf(m.json)} }), nil
	case text[0] != '[':
		return nil, errHeaders
	}
	items := membersOf(text)
	if len(items) > 0 && items[0].json[0] == '"' {
		return headersInTurn(items)
	}
	for _, item := range items {
		h, err := parseHeader(item.json)
		if err != nil {
			return nil, err
		}
		list = append(list, h)
	}
	return list, nil
}

func headersInTurn(items members) (list []Header, err error) {
	for pair := range slices.Chunk(items, 2) {
		name := PartOf(pair[0].json).Text
		if len(pair) < 2 || pair[0].json[0] != '"' || joined(name) && joined(PartOf(pair[1].json).Text) {
			return nil, errHeaders
		}
		list = append(list, Header{name, PartOf(pair[1].json)})
	}
	return list, nil
}

// joined reports whether a text may be a name together with its value.
func joined(text string) bool { return strings.ContainsAny(text, "=:") }

func parseHeader(text string) (h Header, err error) {
	if text[0] != '{' && text[0] != '[' {
		return h, errHeaders
	}
	fields := membersOf(text)
	if len(fields) != 2 {
		return h, errHeaders
	}
	if text[0] == '[' {
		fields[0].name, fields[1].name = "key", "value"
	}
	name := cmp.Or(fields.get("key"), fields.get("name"))
	if !strings.HasPrefix(name, `"`) || !fields.hasAny("value", "value_base64") {
		return h, errHeaders
	}
	h.Name = PartOf(name).Text
	h.Value, err = fields.part("value", Part{})
	return h, err
}
