package yamlfile

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/text/phrase"
	"trial/internal/text/spell"
)

// The messages for a value of the wrong kind.
const (
	NeedsValue   = "a single value belongs here, not a list or a mapping; put text in quotes"
	NeedsMapping = "a mapping belongs here, with lines such as name: value"
	NeedsBool    = "write true or false here"
	needsList    = `a list belongs here, whose entries begin with "- "`
)

// Twice returns the message for a repeated key.
func Twice(key string) string { return key + " appears twice" }

// Unknown returns the message for a key that a mapping cannot have. of names that mapping.
func Unknown(of, key string, known []string) string {
	if i := slices.IndexFunc(known, func(name string) bool { return spell.Distance(key, name) <= 1+len(key)/6 }); i >= 0 {
		return fmt.Sprintf("%s has no field %s; did you mean %s?", of, key, known[i])
	}
	return fmt.Sprintf("%s has no field %s; it has %s", of, key, phrase.List(known, "and"))
}

// Decode is Parse, and also fills a value whose fields have yaml tags. Other keys are errors. Numbers and booleans may have quotes.
func Decode(data string, into any) (*yaml.Node, error) {
	doc, err := Parse(data)
	if err != nil || len(doc.Content) == 0 {
		return doc, err
	}
	err = fit(doc.Content[0], reflect.TypeOf(into), "the file")
	if err != nil {
		return nil, err
	}
	err = doc.Decode(into)
	if err != nil {
		return nil, ofParser(err)
	}
	return doc, nil
}

// fit compares a node with a type, because the errors of the decoder are in the terms of Go. name is what a message calls the node.
func fit(n *yaml.Node, t reflect.Type, name string) error {
	n = cmp.Or(n.Alias, n)
	switch kind := t.Kind(); {
	case isNull(n) || t == reflect.TypeFor[yaml.Node]():
		return nil
	case kind == reflect.Pointer:
		return fit(n, t.Elem(), name)
	case kind == reflect.Struct || kind == reflect.Map:
		return fitMapping(n, t, name)
	case kind != reflect.Slice:
		return fitValue(n, t)
	case n.Kind != yaml.SequenceNode:
		return errorAt(n, needsList)
	}
	return fitEach(n.Content, t.Elem(), "an entry")
}

func fitEach(list []*yaml.Node, t reflect.Type, name string) error {
	for _, n := range list {
		err := fit(n, t, name)
		if err != nil {
			return err
		}
	}
	return nil
}

func fitValue(n *yaml.Node, t reflect.Type) error {
	if n.Kind != yaml.ScalarNode {
		return errorAt(n, NeedsValue)
	} else if t.Kind() == reflect.String {
		return nil
	}
	n.Tag, n.Style = "", 0 // without its quotes
	err := n.Decode(reflect.New(t).Interface())
	if err == nil {
		return nil
	} else if t.Kind() == reflect.Bool {
		return errorAt(n, NeedsBool)
	}
	return errorAt(n, "%q is no number, or is out of range; write a whole one, such as 3", n.Value)
}

func fitMapping(n *yaml.Node, t reflect.Type, name string) error {
	if n.Kind != yaml.MappingNode {
		return errorAt(n, NeedsMapping)
	}
	fields, err := fieldsOf(t), checkKeys(n, 0)
	for i := 0; i < len(n.Content) && err == nil; i += 2 {
		switch key, value := cmp.Or(n.Content[i].Alias, n.Content[i]), n.Content[i+1]; {
		case key.Kind != yaml.ScalarNode:
			err = errorAt(key, NeedsValue)
		case key.ShortTag() == "!!merge" && value.Kind == yaml.SequenceNode:
			err = fitEach(value.Content, t, name)
		case key.ShortTag() == "!!merge":
			err = fit(value, t, name)
		case t.Kind() == reflect.Map:
			err = fit(value, t.Elem(), key.Value)
		case fields[key.Value] == nil:
			err = errorAt(key, "%s", Unknown(name, key.Value, slices.Sorted(maps.Keys(fields))))
		default:
			err = fit(value, fields[key.Value], key.Value)
		}
	}
	return err
}

// fieldsOf returns the types of the fields of a struct by their keys. A map has none.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	fields := map[string]reflect.Type{}
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField(); i++ {
		f := t.Field(i)
		key, options, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		if options == "inline" {
			maps.Copy(fields, fieldsOf(f.Type))
		} else if key != "" && key != "-" {
			fields[key] = f.Type
		}
	}
	return fields
}
