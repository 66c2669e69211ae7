// Package formats (internal) translates between JSON and records in Avro, Protobuf and JSON Schema, with or without the framing of Confluent's
// schema registry. It generates the fields that a template leaves out.
//
// # Invariants
//
//   - equal input gives equal bytes and equal text, also for maps
//   - it reads only local files, whatever a schema refers to
//   - the work for a record is limited, whatever a schema requires
//
// Not here: placeholders, and the server of the registry (try/internal/world).
package formats

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"

	"trial/internal/data/xslices"
	"trial/internal/file/textfile"
)

// Schema encodes records. Several goroutines may use it.
type Schema struct {
	source
	// encode gets decoded JSON, in which absent{} stands for what it must generate.
	encode  func(value any, g *generator) ([]byte, error)
	decode  decoder // of a record without framing; nil for JSON
	index   []byte  // of the message of Protobuf, which ends the framing
	allowed func(path []string) Allowed
}

// source is the text of a schema, with those that it refers to.
type source struct {
	name, text string
	kind       sr.SchemaType
	imports    []source
}

// files returns the source after all that it refers to, each of them once.
func (s source) files() (list []source) {
	seen := map[string]bool{}
	var add func(source)
	add = func(s source) {
		for _, other := range s.imports {
			if !seen[other.name] {
				seen[other.name] = true
				add(other)
			}
		}
		list = append(list, s)
	}
	add(s)
	return list
}

// Text returns all texts of the schema, so that checksums can cover it.
func (s *Schema) Text() string {
	return strings.Join(xslices.Map(s.files(), func(file source) string { return fmt.Sprintln(file.name, file.kind, file.text) }), "")
}

// sourceIn returns the schema in the text of a file. Its type follows from the extension; a record of Avro may also be in .json.
func sourceIn(file, text string) source {
	kind := map[string]sr.SchemaType{".json": sr.TypeJSON, ".proto": sr.TypeProtobuf}[strings.ToLower(filepath.Ext(file))]
	if kind != sr.TypeProtobuf {
		text = withoutComments(text)
	}
	var top struct{ Type string }
	_ = json.Unmarshal([]byte(text), &top) // the parsers report errors
	if top.Type == "record" {
		kind = sr.TypeAvro
	}
	return source{name: filepath.Base(file), text: text, kind: kind}
}

// Read reads a schema. message selects one of a .proto file; the default is the first.
func Read(file, message string) (*Schema, error) {
	text, err := readText(file)
	if err != nil {
		return nil, err
	}
	s := &Schema{source: sourceIn(file, text)}
	if s.kind == sr.TypeProtobuf { // protoc accepts any bytes in a comment
		return s, s.readProtobuf(file, message)
	}
	switch _, err = textfile.UTF8(text); {
	case err != nil:
	case message != "":
		err = errors.New("only a .proto file has messages to select from")
	case s.kind == sr.TypeAvro:
		err = s.readAvro()
	default:
		err = s.readJSON()
	}
	return s, err
}

const largestSchema = 4 << 20

func readText(file string) (string, error) { return textfile.ReadText(file, "a schema", largestSchema) }

// Encode returns the framed record for a template in JSON. Other text stands for a string, and "" for a generated record.
func (s *Schema) Encode(id int, template string, sample Sample) ([]byte, error) {
	payload, err := s.EncodePlain(template, sample)
	header, _ := new(sr.ConfluentHeader).AppendEncode(nil, id, nil) // it never fails
	return slices.Concat(header, s.index, payload), err
}

// EncodePlain is Encode without the framing.
func (s *Schema) EncodePlain(template string, sample Sample) ([]byte, error) {
	return s.encode(valueOf(template), &generator{Sample: sample, all: template == ""})
}

// DecodePlain is Registry.Decode for a key or a value without the framing. s may be nil.
func (s *Schema) DecodePlain(data string) string {
	if s == nil || data == "" { // it may be a tombstone
		return data
	}
	return s.decode.textOr(data, []byte(data))
}

func valueOf(template string) any {
	value, err := parseJSON(template)
	if template == "" {
		return absent{}
	} else if err != nil {
		return template
	}
	return value
}

// parseJSON keeps all digits of numbers.
func parseJSON(text string) (value any, err error) {
	err = json.Unmarshal([]byte(text), new(json.RawMessage))
	if err != nil {
		return nil, err
	}
	in := json.NewDecoder(strings.NewReader(text))
	in.UseNumber()
	err = in.Decode(&value)
	return value, err
}

// jsonText returns "" for a value that JSON cannot express.
func jsonText(value any) string {
	var b strings.Builder
	out := json.NewEncoder(&b)
	out.SetEscapeHTML(false)
	_ = out.Encode(value)
	return strings.TrimSuffix(b.String(), "\n")
}
