package formats

import (
	"errors"
	"maps"
	"slices"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

var errCostly = errors.New("its references apply more than a million schemas to one record, or recurse forever")

// validate validates a value, unless that takes too long. The library applies a schema again for each reference to it, so
// forty lines of oneOf can take years.
func validate(s *jsonschema.Schema, value any, g *generator) error {
	if !g.affords(s, value, 0) {
		return errCostly
	}
	return s.Validate(value)
}

// affords counts each schema that may apply to a value or to its parts. It reports whether they are within the limit.
// s is a schema, a list of schemas, or something else that needs no work.
func (g *generator) affords(s, value any, depth int) bool {
	all := func(value any, schemas ...any) bool {
		return !slices.ContainsFunc(schemas, func(s any) bool { return !g.affords(s, value, depth+1) })
	}
	if list, ok := s.([]*jsonschema.Schema); ok {
		return !slices.ContainsFunc(list, func(s *jsonschema.Schema) bool { return !g.affords(s, value, depth) })
	}
	x, _ := s.(*jsonschema.Schema)
	if x == nil {
		return true
	}
	g.checks++
	if g.checks > mostValues || depth > 10*mostDepth {
		return false
	}
	ok := all(value, x.Ref, x.RecursiveRef, x.Not, x.AllOf, x.AnyOf, x.OneOf, x.If, x.Then, x.Else)
	ok = ok && (x.DynamicRef == nil || all(value, x.DynamicRef.Ref))
	switch v := value.(type) {
	case map[string]any:
		patterns := slices.Collect(maps.Values(x.PatternProperties))
		for key, inner := range v { // unordered: only the sum counts
			ok = ok && all(inner, x.Properties[key], patterns, x.AdditionalProperties, x.UnevaluatedProperties)
			ok = ok && all(key, x.PropertyNames) && all(value, x.Dependencies[key], x.DependentSchemas[key])
		}
	case []any:
		for _, inner := range v {
			ok = ok && all(inner, x.Items, x.AdditionalItems, x.PrefixItems, x.Items2020, x.Contains, x.UnevaluatedItems)
		}
	}
	return ok
}
