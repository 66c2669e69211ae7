package formats

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// oneFile refuses references, because the registry would not have their files.
type oneFile struct{}

// Load implements jsonschema.URLLoader.
func (oneFile) Load(string) (any, error) {
	return nil, errors.New("a JSON Schema must be one file; move what it refers to into $defs")
}

func (s *Schema) readJSON() error {
	const location = "file:///schema.json"
	if err := checkJSON(s.text); err != nil {
		return fmt.Errorf("it is not JSON: %w", err)
	}
	raw, _ := parseJSON(s.text)
	c := jsonschema.NewCompiler()
	c.UseLoader(oneFile{})
	c.DefaultDraft(jsonschema.Draft7) // as in Confluent's registry
	c.AssertFormat()
	_ = c.AddResource(location, raw) // the compiler is new
	root, err := c.Compile(location)
	s.encode = func(value any, g *generator) ([]byte, error) {
		value, err := complete(root, "", value, g, 0)
		if err != nil {
			return nil, err
		}
		g.last = value
		return []byte(jsonText(value)), validate(root, value, g)
	}
	s.allowed = func(path []string) Allowed { return allowedInJSON(root, path) }
	return err
}

// complete generates what a value lacks. It does not solve every constraint, so the caller validates the result.
func complete(s *jsonschema.Schema, name string, value any, g *generator, depth int) (any, error) {
	err := g.enter(s, value, depth)
	if err != nil {
		return nil, err
	}
	defer g.leave()
	parts, generated := slices.Clone(s.AllOf), isAbsent(value)
	if s.Ref != nil {
		parts = append(parts, s.Ref)
	}
	choices := slices.Concat(s.OneOf, s.AnyOf)
	if generated && (len(parts)+len(choices) == 0 || typeOf(s) == "object") {
		value, err = generateJSON(s, name, g, depth)
	}
	for i := 0; i < len(parts) && err == nil; i++ {
		value, err = complete(parts[i], name, value, g, depth+1)
	}
	if err == nil && generated && len(choices) > 0 {
		value, err = completeOneOf(choices, name, value, g, depth)
	}
	if err == nil {
		err = completeMembers(s, name, value, g, depth)
	}
	if errors.Is(err, errEndless) && generated && s.Types != nil && slices.Contains(s.Types.ToStrings(), "null") {
		return nil, nil
	}
	return value, err
}

// completeOneOf takes the first choice that has an end. It prefers null only below fullDepth.
func completeOneOf(choices []*jsonschema.Schema, name string, value any, g *generator, depth int) (any, error) {
	first := max(slices.IndexFunc(choices, func(c *jsonschema.Schema) bool { return (typeOf(c) == "null") == (depth >= fullDepth) }), 0)
	for _, choice := range slices.Concat(choices[first:], choices[:first]) {
		attempt := value
		if object, isObject := value.(map[string]any); isObject {
			attempt = maps.Clone(object)
		}
		attempt, err := complete(choice, name, attempt, g, depth+1)
		if !errors.Is(err, errEndless) {
			return attempt, err
		}
	}
	return nil, errEndless
}

// completeMembers completes the fields of an object, or the items of a list.
func completeMembers(s *jsonschema.Schema, name string, value any, g *generator, depth int) (err error) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
			inner := member(v, key)
			if err == nil && (!isAbsent(inner) || g.all && depth < fullDepth || slices.Contains(s.Required, key)) {
				v[key], err = complete(s.Properties[key], key, inner, g, depth+1)
				err = cmp.Or(err, g.grow(0, len(key)))
			}
		}
	case []any:
		items, _ := s.Items.(*jsonschema.Schema)
		for i := 0; i < len(v) && err == nil; i++ {
			v[i], err = complete(cmp.Or(items, s.Items2020, &jsonschema.Schema{}), name, v[i], g, depth+1)
		}
	}
	return err
}

func typeOf(s *jsonschema.Schema) string {
	switch {
	case s.Properties != nil:
		return "object"
	case s.Types == nil || s.Types.IsEmpty():
		return "string"
	}
	types := s.Types.ToStrings()
	return types[len(types)-1] // null is the first
}

func limit(n *int, otherwise int) int {
	if n == nil {
		return otherwise
	}
	return min(*n, mostBytes+1)
}

func generateJSON(s *jsonschema.Schema, name string, g *generator, depth int) (any, error) {
	switch kind := typeOf(s); {
	case s.Const != nil:
		return g.copyOf(*s.Const)
	case s.Enum != nil && len(s.Enum.Values) > 0:
		return g.copyOf(s.Enum.Values[g.choice(len(s.Enum.Values))])
	case s.Pattern != nil && len(s.Examples) > 0:
		return g.copyOf(s.Examples[0])
	case kind == "object":
		return map[string]any{}, nil
	case kind == "array":
		n := limit(s.MinItems, 0)
		if depth < fullDepth {
			n = max(n, 1)
		}
		return slices.Repeat([]any{absent{}}, min(n, mostValues)), g.grow(0, n) // each item has at least a byte
	case kind == "boolean":
		return g.choice(2) == 0, nil
	case kind == "string":
		text := generateString(s, name, g)
		return text, g.grow(0, len(text))
	case kind == "null":
		return nil, nil
	}
	return g.copyOf(forJSON(generateNumber(s, g.number(name, true), g)))
}

// copyOf keeps complete from writing to a value of the schema.
func (g *generator) copyOf(value any) (any, error) {
	text := jsonText(value)
	value, _ = parseJSON(text)
	return value, g.grow(0, len(text))
}

func generateString(s *jsonschema.Schema, name string, g *generator) string {
	if s.Format != nil {
		formatted := map[string]string{"uuid": g.UUID, "email": g.text("email"), "date-time": g.timestamp(),
			"date": g.Time.UTC().Format(time.DateOnly), "uri": "urn:trial:" + g.ID}
		if text, known := formatted[s.Format.Name]; known {
			return text
		}
	}
	text := strings.ReplaceAll(g.text(name), " ", "-")
	text += strings.Repeat("-", max(limit(s.MinLength, 0)-utf8.RuneCountInString(text), 0))
	return text[max(len(text)-limit(s.MaxLength, len(text)), 0):]
}

// generateNumber returns n, or else a number near the limits of the schema.
func generateNumber(s *jsonschema.Schema, n int64, g *generator) *big.Rat {
	step, least, most := cmp.Or(s.MultipleOf, big.NewRat(1, 1)), cmp.Or(s.Minimum, s.ExclusiveMinimum), cmp.Or(s.Maximum, s.ExclusiveMaximum)
	var candidates []*big.Rat
	for _, steps := range []int64{n, n % 100, n % 10, 1, 0} {
		d := new(big.Rat).Mul(step, big.NewRat(steps, 1))
		candidates = append(candidates, d)
		if least != nil {
			candidates = append(candidates, new(big.Rat).Add(least, d))
		} else if most != nil {
			candidates = append(candidates, new(big.Rat).Sub(most, d))
		}
	}
	if least != nil && most != nil {
		sum := new(big.Rat).Add(least, most)
		candidates = append(candidates, sum.Mul(sum, big.NewRat(1, 2)))
	}
	i := slices.IndexFunc(candidates, func(x *big.Rat) bool { return validate(s, forJSON(x), g) == nil })
	return candidates[max(i, 0)]
}
