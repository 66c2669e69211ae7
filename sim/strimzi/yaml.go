package strimzi

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/text/phrase"
	"trial/internal/text/spell"
)

// File is the content of a file and the name that messages use for it.
type File struct {
	Name string
	Data []byte
}

// Error is a problem at one line of a file.
type Error struct {
	File   string
	Line   int
	Reason string
}

func (e *Error) Error() string {
	if e.Line == 0 {
		return e.File + ": " + e.Reason
	}
	return fmt.Sprintf("%s:%d: %s", e.File, e.Line, e.Reason)
}

// reader collects errors and ignored fields while files are read.
type reader struct {
	errs    []*Error
	ignored []string // an entry can occur several times
	secrets []secret
	notes   []string // warnings for all clusters

	used          usage
	advice        *Error // the first sign that the files must be rendered
	kustomization string // the file with a Kustomization, "" if there is none
}

func (r *reader) ignore(what string) {
	r.ignored = append(r.ignored, what)
}

// err returns all errors as one, sorted by line within each file.
func (r *reader) err() error {
	if r.advice != nil {
		return r.advice
	}
	var list []error
	slices.SortStableFunc(r.errs, func(a, b *Error) int {
		if a.File != b.File {
			return 0 // files stay in the given order
		}
		return cmp.Compare(a.Line, b.Line)
	})
	seen := map[Error]bool{} // a value that is read twice has the same error twice
	for _, e := range r.errs {
		if !seen[*e] && len(list) < maxErrors {
			list = append(list, e)
		}
		seen[*e] = true
	}
	if more := len(seen) - len(list); more > 0 {
		list = append(list, fmt.Errorf("and %d more errors", more))
	}
	if r.kustomization != "" {
		list = append(list, &Error{File: r.kustomization, Reason: "the Kustomization was not applied; " + renderKustomize})
	}
	return errors.Join(list...)
}

// value is a node of the YAML tree, with its file and path.
type value struct {
	r    *reader
	file string
	of   string // prefix for messages, such as "KafkaNodePool "; empty for the Kafka resource
	path string // "spec.kafka.config", empty at the top
	node *yaml.Node
}

// fail reports a wrong value. If the value has a placeholder, that is the error.
func (v value) fail(format string, args ...any) {
	if !v.r.template(v.file, v.node.Line, v.node.Value) {
		v.r.errs = append(v.r.errs, &Error{v.file, v.node.Line, fmt.Sprintf("%.1000s", fmt.Sprintf(format, args...))})
	}
}

// null reports whether the value is missing, as after a key whose entries a template has left out.
func (v value) null() bool { return v.node.Tag == "!!null" }

// kind describes the type of the value for messages.
func (v value) kind() string {
	switch v.node.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	}
	if v.null() {
		return "nothing"
	}
	return strconv.Quote(v.node.Value)
}

// field is one entry of a mapping.
type field struct {
	name string
	value
	key value // the name itself, for error positions
}

// fields returns the entries of a mapping; null has none. It reports an error for other values. Of two
// entries with the same name the last counts, as for kubectl.
func (v value) fields() []field {
	if v.node.Kind != yaml.MappingNode {
		if !v.null() {
			v.fail("%s must be a mapping, not %s", v.path, v.kind())
		}
		return nil
	}
	var out []field
	var merged []*yaml.Node
	index := map[string]int{}
	for i := 0; i+1 < len(v.node.Content); i += 2 {
		k := resolve(v.node.Content[i])
		if k.Tag == "!!merge" {
			merged = append(merged, resolve(v.node.Content[i+1]))
			continue
		}
		f := field{
			name: k.Value, key: value{v.r, v.file, v.of, v.path, k},
			value: value{v.r, v.file, v.of, strings.TrimPrefix(v.path+"."+k.Value, "."), resolve(v.node.Content[i+1])},
		}
		if at, twice := index[f.name]; twice {
			v.r.setTwice(out[at], f)
			out[at] = f
		} else {
			index[f.name], out = len(out), append(out, f)
		}
		if len(out) > maxResources {
			f.key.fail("a mapping has too many entries: the limit is %d", maxResources)
			return nil
		}
	}
	return v.merge(out, index, merged)
}

// setTwice notes an entry that replaces another value, because that is often a mistake.
func (r *reader) setTwice(old, f field) {
	same := f.node.Kind == yaml.ScalarNode && old.node.Kind == yaml.ScalarNode && f.node.Value == old.node.Value
	note := fmt.Sprintf("%s is set twice; the one in %s:%d counts", f.path, f.file, f.key.node.Line)
	if !same && len(r.notes) < maxErrors && !slices.Contains(r.notes, note) {
		r.notes = append(r.notes, note)
	}
}

// find returns an entry by its name.
func find(list []field, name string) (field, bool) {
	i := slices.IndexFunc(list, func(f field) bool { return f.name == name })
	if i < 0 {
		return field{}, false
	}
	return list[i], true
}

// present removes the entries without a value, as Kubernetes does.
func present(list []field) []field {
	return slices.DeleteFunc(list, func(f field) bool { return f.null() })
}

// require reports whether the entries of a mapping have all these names. Each missing one is an error.
func (v value) require(list []field, names ...string) bool {
	all := true
	for _, name := range names {
		if _, ok := find(list, name); !ok {
			if v.node.Kind == yaml.MappingNode || v.null() { // else fields has reported it
				v.fail("%s has no %s", v.path, name)
			}
			all = false
		}
	}
	return all
}

// typed returns the entry type of a mapping, which must be one of the words, or "" after an error.
func (v value) typed(words ...string) (string, value) {
	f, ok := find(v.fields(), "type")
	if !ok {
		if v.node.Kind == yaml.MappingNode || v.null() { // else fields has reported it
			v.fail("%s has no type; it must be %s", v.path, phrase.List(words, "or"))
		}
		return "", v
	}
	s, _ := f.oneOf(words...)
	return s, f.value
}

// boolean returns a scalar that is true or false.
func (v value) boolean() bool {
	s, ok := v.configText()
	if ok && s != "true" && s != "false" {
		v.fail("%s is %q; it must be true or false", v.path, s)
	}
	return s == "true"
}

// text returns a scalar as written in the file.
func (v value) text() (string, bool) {
	if v.node.Kind != yaml.ScalarNode || v.null() {
		v.fail("%s must be one value, not %s", v.path, v.kind())
		return "", false
	}
	return v.node.Value, true
}

// word returns a scalar that is not empty and has no placeholder.
func (v value) word() (string, bool) {
	s, ok := v.text()
	if ok && s == "" {
		v.fail("%s must not be empty", v.path)
		return "", false
	}
	if v.r.template(v.file, v.node.Line, s) {
		return "", false
	}
	return s, ok
}

// oneOf returns a scalar that must be one of the given words.
func (v value) oneOf(words ...string) (string, bool) {
	s, ok := v.text()
	if ok && !slices.Contains(words, s) {
		v.fail("%s is %q; it must be %s", v.path, s, phrase.List(words, "or"))
		return "", false
	}
	return s, ok
}

// whole returns the value of a number without a fraction. Kubernetes converts YAML to JSON, so it also
// accepts 0x10, 1_000, 3.0, and 1e+06, which Helm prints.
func (v value) whole() (n int64, ok bool) {
	var x float64
	switch {
	case v.node.Tag == "!!int":
		ok = v.node.Decode(&n) == nil
	case v.node.Tag == "!!float" && v.node.Decode(&x) == nil && x == math.Trunc(x) && math.Abs(x) < 1<<63:
		n, ok = int64(x), true
	}
	return n, ok
}

// number returns a whole number within a range.
func (v value) number(least, most int64) (int64, bool) {
	if n, err := strconv.ParseInt(v.node.Value, 10, 64); v.node.Tag == "!!str" && err == nil {
		v.fail("%s is the text %q; write the number without quotes: %d", v.path, v.node.Value, n)
		return 0, false
	}
	n, ok := v.whole()
	if !ok || n < least || n > most {
		v.fail("%s is %s; it must be a whole number from %d to %d", v.path, strings.Trim(v.kind(), `"`), least, most)
		return 0, false
	}
	return n, true
}

// list returns the elements of a sequence; null has none.
func (v value) list() []value {
	switch {
	case v.null():
		return nil
	case v.node.Kind != yaml.SequenceNode:
		v.fail("%s must be a list, not %s", v.path, v.kind())
		return nil
	case len(v.node.Content) > maxResources:
		v.fail("%s has too many entries: the limit is %d", v.path, maxResources)
		return nil
	}
	var out []value
	for i, n := range v.node.Content {
		out = append(out, value{v.r, v.file, v.of, fmt.Sprintf("%s[%d]", v.path, i), resolve(n)})
	}
	return out
}

// nearest returns the known word that is most similar to a misspelt one, or "" if none
// is similar.
func nearest(word string, known []string) string {
	best, least := "", min(3, len(word)/3+1)
	for _, k := range known {
		if max(len(word)-len(k), len(k)-len(word)) > least {
			continue // the distance is at least that
		}
		if d := spell.Distance(word, k); d < least || strings.EqualFold(word, k) {
			best, least = k, d
		}
	}
	return best
}
