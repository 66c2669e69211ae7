package formats

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"
)

// Registry is the schema registry of one run. It decodes records with any schema that it has, whoever has registered that.
type Registry struct {
	Asked bool // it has served a request

	fake     *srfake.Registry
	decoders map[int]decoder // by id; nil for a schema that does not compile
}

// decoder returns the JSON for what follows the id in a record, and whether that fits the schema.
type decoder func(payload []byte) (string, bool)

// NewRegistry returns a registry without schemas.
func NewRegistry() *Registry {
	return &Registry{fake: srfake.NewRegistry(), decoders: map[int]decoder{}}
}

// Add registers a schema, and its imports under their names. It returns its id.
func (r *Registry) Add(subject string, s *Schema) (id int, err error) {
	files, versions := s.files(), map[string]int{}
	for i, file := range files {
		schema, name := sr.Schema{Schema: file.text, Type: file.kind}, file.name
		for _, other := range file.imports {
			schema.References = append(schema.References, sr.SchemaReference{Name: other.name, Subject: other.name, Version: versions[other.name]})
		}
		if i == len(files)-1 {
			name = subject
		}
		id, versions[name], err = r.fake.RegisterSchema(name, schema)
		if err != nil {
			return 0, err
		}
	}
	return id, nil
}

// AddText registers the text of a file without compiling it.
func (r *Registry) AddText(subject, file, text string) error {
	_, err := r.Add(subject, &Schema{source: sourceIn(file, text)})
	return err
}

// rootName is what Confluent's registry calls a Protobuf file that no other one imports.
const rootName = "default"

// sourceOf resolves each reference once. known has those that it has met.
func (r *Registry) sourceOf(name string, schema sr.Schema, known map[sr.SchemaReference]source) source {
	s := source{name: name, text: schema.Schema, kind: schema.Type}
	for _, ref := range schema.References {
		other, found := r.fake.GetSchema(ref.Subject, ref.Version)
		if !found {
			continue
		}
		if _, met := known[ref]; !met {
			known[ref] = source{name: ref.Name} // it ends a cycle
			known[ref] = r.sourceOf(ref.Name, other.Schema, known)
		}
		s.imports = append(s.imports, known[ref])
	}
	return s
}

// ask returns the response to a request, and the schema in it, if it has one.
func (r *Registry) ask(q *http.Request) (body []byte, schema sr.Schema) {
	w := httptest.NewRecorder()
	r.fake.Handler().ServeHTTP(w, q)
	_ = json.Unmarshal(w.Body.Bytes(), &schema)
	return w.Body.Bytes(), schema
}

// ServeHTTP adds format=serialized to srfake. Clients without a parser for Protobuf need it.
func (r *Registry) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	r.Asked = true
	if q.Method == http.MethodGet && q.URL.Query().Get("format") == "serialized" {
		body, schema := r.ask(q)
		parsed, _ := parseJSON(string(body))
		if object, isObject := parsed.(map[string]any); isObject && schema.Type == sr.TypeProtobuf {
			object["schema"] = serialized(r.sourceOf(rootName, schema, map[sr.SchemaReference]source{}))
			w.Header().Set("Content-Type", "application/vnd.schemaregistry.v1+json")
			fmt.Fprint(w, jsonText(object))
			return
		}
	}
	r.fake.Handler().ServeHTTP(w, q)
}

// Decode returns a framed key or value as JSON, and a string without its quotes. It returns all other data as it is.
func (r *Registry) Decode(data string) string {
	if len(data) < idBytes || data[0] != 0 {
		return data
	}
	id, payload, _ := new(sr.ConfluentHeader).DecodeID([]byte(data)) // its conditions are those above
	return r.decoder(id).textOr(data, payload)
}

// textOr returns the text for a payload, or else the whole data.
func (decode decoder) textOr(data string, payload []byte) string {
	if decode == nil {
		return data
	}
	text, fits := decode(payload)
	if !fits {
		return data
	} else if strings.HasPrefix(text, `"`) {
		_ = json.Unmarshal([]byte(text), &text)
	}
	return text
}

func (r *Registry) decoder(id int) decoder {
	if d, known := r.decoders[id]; known || id == 0 { // small binary numbers begin with zeros
		return d
	}
	_, schema := r.ask(httptest.NewRequest(http.MethodGet, fmt.Sprint("/schemas/ids/", id), nil))
	switch s := r.sourceOf(rootName, schema, map[sr.SchemaReference]source{}); {
	case s.text == "":
	case s.kind == sr.TypeAvro:
		r.decoders[id] = avroDecoder(s)
	case s.kind == sr.TypeProtobuf:
		r.decoders[id] = protobufDecoder(s)
	default:
		r.decoders[id] = func(payload []byte) (string, bool) { return string(payload), json.Valid(payload) }
	}
	return r.decoders[id]
}
