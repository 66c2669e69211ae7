package formats

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/twmb/avro"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// avroType is a node of an Avro schema. The library encodes only the leaves, because it would write maps in a random order.
type avroType struct {
	kind, name string
	fields     []avroField
	inner      []*avroType // the branches of a union, or the one type in an array or a map
	leaf       *avro.Schema
	node       *avro.SchemaNode // of leaf
}

type avroField struct {
	name     string
	of       *avroType
	fallback any // its default, or absent{}
}

func (s *Schema) readAvro() error {
	err := checkJSON(s.text)
	if err == nil {
		_, err = avro.Parse(s.text)
	}
	if err != nil {
		return fmt.Errorf("it is not an Avro schema: %w", err)
	}
	raw, err := parseJSON(s.text)
	p := avroParser{named: map[string]*avroType{}, err: err}
	root := p.parse(raw, "")
	s.encode = func(value any, g *generator) ([]byte, error) { return root.append(nil, "", value, g, 0) }
	s.allowed, s.decode = root.allowed, avroDecoder(s.source)
	return p.err
}

// avroParser reads a schema that the library has accepted.
type avroParser struct {
	named map[string]*avroType
	err   error
}

func (p *avroParser) parse(raw any, space string) *avroType {
	switch raw := raw.(type) {
	case []any:
		return &avroType{kind: "union", inner: xslices.Map(raw, func(branch any) *avroType { return p.parse(branch, space) })}
	case map[string]any:
		return p.parseObject(raw, space)
	}
	return p.parseObject(map[string]any{"type": fmt.Sprint(raw)}, space)
}

func (p *avroParser) parseObject(raw map[string]any, space string) *avroType {
	kind, isName := raw["type"].(string)
	if !isName {
		return p.parse(raw["type"], space)
	} else if known := cmp.Or(p.named[space+"."+kind], p.named[kind]); known != nil {
		return known
	}
	t := &avroType{kind: kind, name: kind}
	if name, has := raw["name"].(string); has {
		if own, has := raw["namespace"].(string); has {
			space = own
		}
		if dot := strings.LastIndex(name, "."); dot >= 0 {
			space, name = name[:dot], name[dot+1:]
		}
		t.name = strings.TrimPrefix(space+"."+name, ".")
		p.named[t.name] = t
	}
	switch kind {
	case "record":
		fields, _ := raw["fields"].([]any)
		for _, f := range fields {
			f, _ := f.(map[string]any)
			t.fields = append(t.fields, avroField{fmt.Sprint(f["name"]), p.parse(f["type"], space), member(f, "default")})
		}
	case "array":
		t.inner = []*avroType{p.parse(raw["items"], space)}
	case "map":
		t.inner = []*avroType{p.parse(raw["values"], space)}
	default:
		leaf, err := avro.Parse(jsonText(raw))
		if err == nil {
			t.leaf, t.node = leaf, leaf.Root()
		}
		p.err = cmp.Or(p.err, err)
	}
	return t
}

// append encodes the value of the field with a name.
func (t *avroType) append(b []byte, name string, value any, g *generator, depth int) (_ []byte, err error) {
	err = g.enter(t, value, depth)
	if err != nil {
		return nil, err
	}
	defer g.leave()
	if isAbsent(value) && t.kind == "fixed" && t.node.Size > mostBytes {
		return nil, g.grow(0, t.node.Size)
	} else if isAbsent(value) {
		value = t.generate(name, g, depth)
	}
	object, isObject := value.(map[string]any)
	list, isList := value.([]any)
	switch {
	case t.kind == "union":
		return t.appendUnion(b, name, value, g, depth)
	case t.kind == "record" && isObject:
		return t.appendRecord(b, object, g, depth)
	case t.kind == "array" && isList, t.kind == "map" && isObject:
		keys := slices.Sorted(maps.Keys(object))
		for _, key := range keys {
			list = append(list, object[key])
		}
		if len(list) > 0 {
			b = binary.AppendVarint(b, int64(len(list)))
		}
		items, entries := []any{}, map[string]any{}
		for i := 0; i < len(list) && err == nil; i++ {
			if isObject {
				b = append(binary.AppendVarint(b, int64(len(keys[i]))), keys[i]...)
			}
			b, err = t.inner[0].append(b, name, list[i], g, depth+1)
			if isObject {
				entries[keys[i]] = g.last
			} else {
				items = append(items, g.last)
			}
		}
		g.last = items
		if isObject {
			g.last = entries
		}
		return append(b, 0), err
	case t.leaf != nil && (value == nil) == (t.kind == "null"):
		if n, isNumber := value.(json.Number); isNumber && t.kind == "string" && depth == 0 { // a key such as {{n}}
			value = n.String()
		}
		before := len(b)
		b, err = t.leaf.AppendEncode(b, value)
		if err == nil {
			g.last = plainLeaf(value)
			return b, g.grow(0, len(b)-before)
		}
	}
	return nil, t.misfit(name, value)
}

func (t *avroType) misfit(name string, value any) error {
	return fmt.Errorf("%s needs a value of the type %v, not %.80s", cmp.Or(name, "it"), t, jsonText(value))
}

func (t *avroType) String() string {
	switch {
	case t.kind == "union":
		return phrase.List(xslices.Map(t.inner, (*avroType).String), "or")
	case t.kind == "enum":
		return fmt.Sprintf("%s (%s)", t.name, phrase.List(t.node.Symbols, "or"))
	case t.leaf != nil:
		return cmp.Or(t.node.LogicalType, t.name)
	}
	return t.name
}

func (t *avroType) appendRecord(b []byte, object map[string]any, g *generator, depth int) (_ []byte, err error) {
	names := xslices.Map(t.fields, func(f avroField) string { return f.name })
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("%s has no field %q; it has %s", t.name, name, phrase.List(names, "and"))
		}
	}
	whole := map[string]any{}
	for _, f := range t.fields {
		value := member(object, f.name)
		if isAbsent(value) && !g.all {
			value = f.defaultValue()
		}
		b, err = f.of.append(b, f.name, value, g, depth+1)
		if err != nil {
			return nil, err
		}
		whole[f.name] = g.last
	}
	g.last = whole
	return b, nil
}

// defaultValue translates a default, which has bytes and decimals in another form than a template.
func (f avroField) defaultValue() any {
	value := f.fallback
	if !isAbsent(value) && (f.of.kind == "bytes" || f.of.kind == "fixed") {
		_ = f.of.leaf.DecodeJSON([]byte(jsonText(f.fallback)), &value) // Parse has checked it
	}
	return value
}

// appendUnion takes the branch that a value names, as in {"string": "a"}, or else the first one that fits.
func (t *avroType) appendUnion(b []byte, name string, value any, g *generator, depth int) ([]byte, error) {
	object, _ := value.(map[string]any)
	for i, branch := range t.inner {
		if inner, has := object[branch.name]; has && len(object) == 1 {
			return branch.append(binary.AppendVarint(b, int64(i)), name, inner, g, depth)
		}
	}
	why := t.misfit(name, value)
	for i, branch := range t.inner {
		if branch.kind == "null" && isAbsent(value) {
			continue
		}
		out, err := branch.append(binary.AppendVarint(b, int64(i)), name, value, g, depth)
		if err == nil {
			return out, nil
		} else if g.isFull() {
			return nil, err
		} else if isAbsent(value) || branch.kind == "record" && object != nil {
			why = err
		}
	}
	return nil, why
}

func (t *avroType) generate(name string, g *generator, depth int) any {
	full := depth < fullDepth
	switch {
	case t.kind == "union" && (!full || len(t.inner) == 1) && slices.ContainsFunc(t.inner, func(b *avroType) bool { return b.kind == "null" }):
		return nil
	case t.kind == "union":
		return absent{}
	case t.kind == "array" && full:
		return []any{absent{}}
	case t.kind == "array":
		return []any{}
	case t.kind == "map" && full:
		return map[string]any{"key": absent{}}
	case t.leaf == nil:
		return map[string]any{}
	}
	return generateLeaf(t.node, name, g)
}

func generateLeaf(n *avro.SchemaNode, name string, g *generator) any {
	switch {
	case n.LogicalType == "uuid":
		return g.UUID
	case strings.HasSuffix(n.LogicalType, "decimal"):
		digits := g.choice(int(math.Pow10(min(cmp.Or(n.Precision, 3), 3))))
		return json.Number(fmt.Sprintf("%de-%d", digits, n.Scale))
	case (n.LogicalType == "date" || strings.Contains(n.LogicalType, "timestamp-")) && n.Type != "string":
		return g.timestamp()
	case n.Type == "string", n.Type == "bytes":
		return g.text(name)
	case n.Type == "boolean":
		return g.choice(2) == 0
	case n.Type == "enum" && len(n.Symbols) > 0:
		return n.Symbols[g.choice(len(n.Symbols))]
	case n.Type == "fixed":
		return make([]byte, n.Size)
	case n.Type == "null":
		return nil
	}
	return g.number(name, n.Type == "long" && n.LogicalType == "")
}

func parseAvro(s source) (schema *avro.Schema, err error) {
	var cache avro.SchemaCache
	for _, file := range s.files() {
		schema, err = cache.Parse(file.text)
		if err != nil {
			return nil, err
		}
	}
	return schema, nil
}

func avroDecoder(s source) decoder {
	schema, err := parseAvro(s)
	if err != nil {
		return nil
	}
	return func(payload []byte) (string, bool) {
		var value any
		rest, err := schema.Decode(payload, &value)
		return jsonText(forJSON(value)), err == nil && len(rest) == 0
	}
}

// forJSON replaces the values that encoding/json refuses or writes in an unusual form.
func forJSON(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			v[key] = forJSON(inner)
		}
	case []any:
		for i, inner := range v {
			v[i] = forJSON(inner)
		}
	case *big.Rat:
		digits, _ := v.FloatPrec()
		return json.Number(v.FloatString(digits))
	case time.Time:
		return v.Format(time.RFC3339Nano)
	case float32, float64:
		if jsonText(v) == "" {
			return fmt.Sprint(v)
		}
	}
	return value
}
