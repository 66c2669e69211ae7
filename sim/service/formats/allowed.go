package formats

import (
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Allowed is what a schema declares valid for a field. What it merely does not forbid, such as any number of a type, does not count.
type Allowed struct {
	Absent, Null bool
	// Numbers are the limits of its range and zero, in JSON. Other constraints may exclude them, so Encode decides.
	Numbers []string
}

// Allowed returns that of the field with a path. An element of a list has its index as its name.
func (s *Schema) Allowed(path []string) Allowed { return s.allowed(path) }

// Complete returns the JSON of what Encode encodes, with the generated fields.
func (s *Schema) Complete(template string, sample Sample) (string, error) {
	g := &generator{Sample: sample, all: template == ""}
	_, err := s.encode(valueOf(template), g)
	if m, isMessage := g.last.(protoreflect.Message); isMessage {
		g.last = plainMessage(m)
	}
	return jsonText(g.last), err
}

func (t *avroType) allowed(path []string) (a Allowed) {
	switch {
	case t.kind == "union":
		for _, branch := range t.inner {
			a.Null = a.Null || branch.allowed(path).Null
		}
		return a
	case len(path) == 0:
		return Allowed{Null: t.kind == "null"}
	case len(t.inner) > 0:
		return t.inner[0].allowed(path[1:])
	}
	if i := slices.IndexFunc(t.fields, func(f avroField) bool { return f.name == path[0] }); i >= 0 {
		return t.fields[i].of.allowed(path[1:])
	}
	return a
}

// allowedInMessage takes only the keyword optional of proto3 and the wrapper types for a declaration. Every other field can be
// absent, too, whether the receiver needs it or not.
func allowedInMessage(m protoreflect.MessageDescriptor, path []string) Allowed {
	if m == nil || len(path) == 0 {
		return Allowed{}
	}
	f, rest := m.Fields().ByName(protoreflect.Name(path[0])), path[1:]
	switch {
	case f == nil || f.IsMap():
		return Allowed{}
	case len(rest) > 0 && f.IsList():
		return allowedInMessage(f.Message(), rest[1:])
	case len(rest) > 0:
		return allowedInMessage(f.Message(), rest)
	}
	wrapped := f.Message() != nil && f.Message().ParentFile().Path() == "google/protobuf/wrappers.proto" && !f.IsList()
	return Allowed{Absent: wrapped || f.HasOptionalKeyword() && f.Syntax() == protoreflect.Proto3}
}

// allowedInJSON takes a property for optional only if its object has a list of required ones: many schemas just lack that list.
func allowedInJSON(root *jsonschema.Schema, path []string) (a Allowed) {
	schemas := withParts([]*jsonschema.Schema{root})
	for _, name := range path {
		var inner []*jsonschema.Schema
		var required []string
		_, noIndex := strconv.Atoi(name)
		for _, s := range schemas {
			inner, required = append(inner, s.Properties[name]), append(required, s.Required...)
			if items, _ := s.Items.(*jsonschema.Schema); noIndex == nil {
				inner = append(inner, items, s.Items2020)
			}
		}
		schemas = withParts(inner)
		a.Absent = len(schemas) > 0 && len(required) > 0 && !slices.Contains(required, name)
	}
	for _, s := range schemas {
		a.Null = a.Null || s.Types != nil && slices.Contains(s.Types.ToStrings(), "null")
		if s.Minimum != nil || s.ExclusiveMinimum != nil {
			a.Numbers = append(a.Numbers, "0")
		}
		for _, limit := range []*big.Rat{s.Minimum, s.Maximum} {
			if limit != nil {
				a.Numbers = append(a.Numbers, jsonText(forJSON(limit)))
			}
		}
	}
	return a
}

// withParts returns the schemas of a list, and all that they reach through $ref, allOf, anyOf and oneOf. It skips nil.
func withParts(list []*jsonschema.Schema) (all []*jsonschema.Schema) {
	seen := map[*jsonschema.Schema]bool{nil: true}
	for i := 0; i < len(list); i++ {
		if s := list[i]; !seen[s] {
			seen[s], all = true, append(all, s)
			list = append(append(append(append(list, s.Ref), s.AllOf...), s.AnyOf...), s.OneOf...)
		}
	}
	return all
}

// plainLeaf returns a value of Avro in a form that JSON keeps.
func plainLeaf(value any) any {
	if b, isBytes := value.([]byte); isBytes {
		return strings.ToValidUTF8(string(b), "?")
	}
	return forJSON(value)
}
