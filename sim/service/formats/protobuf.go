package formats

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// compile takes texts, and descriptors in base64, which most clients other than Java's register.
func compile(name string, find func(name string) (string, error)) (protoreflect.FileDescriptor, error) {
	resolve := func(name string) (protocompile.SearchResult, error) {
		text, err := find(name)
		if err != nil {
			return protocompile.SearchResult{}, err
		}
		data, err := base64.StdEncoding.DecodeString(text)
		if err != nil {
			return protocompile.SearchResult{Source: strings.NewReader(text)}, nil
		}
		file := &descriptorpb.FileDescriptorProto{}
		err = proto.Unmarshal(data, file)
		file.Name = &name
		return protocompile.SearchResult{Proto: file}, err
	}
	c := protocompile.Compiler{Resolver: protocompile.WithStandardImports(protocompile.ResolverFunc(resolve))}
	files, err := c.Compile(context.Background(), name)
	if err != nil {
		return nil, err
	}
	return files[0], nil
}

// find returns the text of the source or of one of its imports.
func (s source) find(name string) (string, error) {
	for _, file := range slices.Backward(s.files()) {
		if file.name == name {
			return file.text, nil
		}
	}
	return "", os.ErrNotExist
}

// findAbove looks for an import in a directory and its parents, one of which is the root of the project's imports.
func findAbove(dir, name string) (string, error) {
	text, err := readText(filepath.Join(dir, name))
	switch {
	case !errors.Is(err, os.ErrNotExist):
		return text, err
	case filepath.Dir(dir) == dir:
		return "", fmt.Errorf("the import %s is neither in the schema's directory nor in a parent directory", name)
	}
	return findAbove(filepath.Dir(dir), name)
}

// importsOf reads each file once. known has those that it has read.
func importsOf(f protoreflect.FileDescriptor, dir string, known map[string]source) (list []source) {
	for i := range f.Imports().Len() {
		other := f.Imports().Get(i)
		name := other.Path()
		if _, has := known[name]; !has {
			text, err := findAbove(dir, name)
			if err != nil { // every client has the standard files
				continue
			}
			known[name] = source{name, text, sr.TypeProtobuf, importsOf(other, dir, known)}
		}
		list = append(list, known[name])
	}
	return list
}

// messagesIn returns all messages, with the nested ones.
func messagesIn(list protoreflect.MessageDescriptors) (all []protoreflect.MessageDescriptor) {
	for i := range list.Len() {
		if m := list.Get(i); !m.IsMapEntry() {
			all = append(append(all, m), messagesIn(m.Messages())...)
		}
	}
	return all
}

// indexOf returns the path to a message, as the framing has it.
func indexOf(d protoreflect.Descriptor) []int {
	if d.Parent() == nil {
		return nil
	}
	return append(indexOf(d.Parent()), d.Index())
}

// idBytes is the length of the framing before the index.
const idBytes = 5

func (s *Schema) readProtobuf(file, message string) error {
	dir := filepath.Dir(file)
	f, err := compile(s.name, func(name string) (string, error) { return findAbove(dir, name) })
	if err != nil {
		return err
	}
	all := messagesIn(f.Messages())
	names := xslices.Map(all, func(m protoreflect.MessageDescriptor) string { return string(m.FullName()) })
	i := slices.IndexFunc(names, func(name string) bool { return message == "" || strings.HasSuffix("."+name, "."+message) })
	if i < 0 {
		return fmt.Errorf("it has no message %q; it has %s", message, cmp.Or(phrase.List(names, "and"), "none"))
	}
	header, _ := new(sr.ConfluentHeader).AppendEncode(nil, 0, indexOf(all[i])) // it never fails
	s.imports = importsOf(f, dir, map[string]source{})
	s.encode = func(value any, g *generator) ([]byte, error) {
		if isAbsent(value) {
			value = generateMessage(all[i], g, 0)
		}
		if g.isFull() {
			return nil, errTooLarge
		}
		m := dynamicpb.NewMessage(all[i])
		err := protojson.Unmarshal([]byte(jsonText(value)), m)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", names[i], err)
		}
		g.last = m
		return proto.MarshalOptions{Deterministic: true}.Marshal(m)
	}
	s.index, s.decode = header[idBytes:], messageDecoder(all[i])
	s.allowed = func(path []string) Allowed { return allowedInMessage(all[i], path) }
	return nil
}

func generateMessage(m protoreflect.MessageDescriptor, g *generator, depth int) map[string]any {
	object := map[string]any{}
	for i := range m.Fields().Len() {
		f := m.Fields().Get(i)
		err := g.grow(1, len(f.Name()))
		if err != nil { // the caller reports it
			return nil
		}
		if one := f.ContainingOneof(); one != nil && one.Fields().Get(g.choice(one.Fields().Len())).Number() != f.Number() || f.IsMap() {
			continue
		}
		value := generateField(f, g, depth)
		if f.IsList() && value != nil {
			value = []any{value}
		}
		object[string(f.Name())] = value
	}
	return object
}

// generateField returns nil for a field that stays empty.
func generateField(f protoreflect.FieldDescriptor, g *generator, depth int) any {
	switch name, m := string(f.Name()), f.Message(); {
	case m != nil && m.FullName() == "google.protobuf.Timestamp":
		return g.timestamp()
	case m != nil && (depth >= fullDepth || m.ParentFile().Package() == "google.protobuf"):
		return nil
	case m != nil:
		return generateMessage(m, g, depth+1)
	case f.Enum() != nil: // by convention the first value means that there is none
		values := f.Enum().Values()
		return values.Get(values.Len() - 1 - g.choice(max(values.Len()-1, 1))).Number()
	case f.Kind() == protoreflect.StringKind:
		return g.text(name)
	case f.Kind() == protoreflect.BytesKind:
		return []byte(g.Key)
	case f.Kind() == protoreflect.BoolKind:
		return g.choice(2) == 0
	default:
		return g.number(name, isWide(f))
	}
}

func isWide(f protoreflect.FieldDescriptor) bool {
	wide := []protoreflect.Kind{protoreflect.Int64Kind, protoreflect.Uint64Kind, protoreflect.Sint64Kind, protoreflect.Fixed64Kind, protoreflect.Sfixed64Kind}
	return slices.Contains(wide, f.Kind())
}

func protobufDecoder(s source) decoder {
	f, err := compile(s.name, s.find)
	if err != nil {
		return nil
	}
	all := messagesIn(f.Messages())
	return func(payload []byte) (string, bool) {
		index, payload, err := new(sr.ConfluentHeader).DecodeIndex(payload, mostDepth)
		i := slices.IndexFunc(all, func(m protoreflect.MessageDescriptor) bool { return slices.Equal(indexOf(m), index) })
		if err != nil || i < 0 {
			return "", false
		}
		return messageDecoder(all[i])(payload)
	}
}

func messageDecoder(d protoreflect.MessageDescriptor) decoder {
	return func(payload []byte) (string, bool) {
		m := dynamicpb.NewMessage(d)
		err := proto.Unmarshal(payload, m)
		return jsonText(plainMessage(m)), err == nil
	}
}

// plainMessage differs from protojson, which writes 64-bit numbers as strings, and varies its spaces on purpose.
func plainMessage(m protoreflect.Message) any {
	if m.Descriptor().ParentFile().Package() == "google.protobuf" {
		text, _ := protojson.Marshal(m.Interface())
		value, err := parseJSON(string(text))
		if err == nil {
			return value
		}
	}
	object, fields := map[string]any{}, m.Descriptor().Fields()
	for i := range fields.Len() {
		if f := fields.Get(i); m.Has(f) || !f.HasPresence() {
			object[string(f.Name())] = plainValue(f, m.Get(f))
		}
	}
	return object
}

func plainValue(f protoreflect.FieldDescriptor, value protoreflect.Value) any {
	switch v := value.Interface().(type) {
	case protoreflect.Message:
		return plainMessage(v)
	case protoreflect.List:
		list := make([]any, v.Len())
		for i := range list {
			list[i] = plainValue(f, v.Get(i))
		}
		return list
	case protoreflect.Map:
		object := map[string]any{}
		for key, inner := range v.Range {
			object[key.String()] = plainValue(f.MapValue(), inner)
		}
		return object
	case protoreflect.EnumNumber:
		if known := f.Enum().Values().ByNumber(v); known != nil {
			return known.Name()
		}
	}
	return forJSON(value.Interface())
}

// serialized returns a schema as a descriptor in base64, or as it is if it does not compile.
func serialized(s source) string {
	f, err := compile(s.name, s.find)
	if err != nil {
		return s.text
	}
	data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(protodesc.ToFileDescriptorProto(f)) // the compiler has checked it
	return base64.StdEncoding.EncodeToString(data)
}
