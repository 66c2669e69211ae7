package strimzi

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/spell"
	"trial/internal/textfile"
)

// File is the content of a file and the name that messages use for it.
type File struct {
	Name string
	Data []byte
}

// Error is one mistake in a file.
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
	ignored []string
	secrets []secret
}

func (r *reader) ignore(what string) {
	if !slices.Contains(r.ignored, what) {
		r.ignored = append(r.ignored, what)
	}
}

// err returns all errors as one, sorted by line within each file.
func (r *reader) err() error {
	list := make([]error, 0, len(r.errs))
	slices.SortStableFunc(r.errs, func(a, b *Error) int {
		if a.File != b.File {
			return 0 // files stay in the given order
		}
		return cmp.Compare(a.Line, b.Line)
	})
	seen := map[Error]bool{} // a value that is read twice has the same error twice
	for _, e := range r.errs {
		if !seen[*e] {
			list, seen[*e] = append(list, e), true
		}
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

func (v value) fail(format string, args ...any) {
	v.r.errs = append(v.r.errs, &Error{v.file, v.node.Line, fmt.Sprintf(format, args...)})
}

var yamlLine = regexp.MustCompile(`^yaml: (?:line (\d+): )?`)

// documents parses a file into YAML documents and returns their resources.
func (r *reader) documents(f File) []value {
	var out []value
	dec := yaml.NewDecoder(strings.NewReader(textfile.Text(string(f.Data))))
	for {
		var n yaml.Node
		err := dec.Decode(&n)
		if errors.Is(err, io.EOF) {
			return out
		}
		if err != nil {
			r.errs = append(r.errs, notYAML(f, err))
			return out
		}
		if len(n.Content) == 0 || n.Content[0].Tag == "!!null" {
			continue // an empty document, as after a last ---
		}
		if bad := new(aliases).check(&n, nil); bad != nil {
			r.errs = append(r.errs, &Error{f.Name, bad.Line, fmt.Sprintf("the alias *%s contains itself or repeats more than %d values", bad.Value, maxRepeated)})
			continue
		}
		out = r.items(out, value{r: r, file: f.Name, node: resolve(n.Content[0])})
	}
}

// notYAML returns the error for a file that is not valid YAML. It names the line and
// explains characters that some editors and web pages insert.
func notYAML(f File, err error) *Error {
	e := &Error{File: f.Name, Reason: "this is not valid YAML: " + yamlLine.ReplaceAllString(err.Error(), "")}
	if m := yamlLine.FindStringSubmatch(err.Error()); m != nil {
		e.Line, _ = strconv.Atoi(m[1])
	}
	for i, line := range strings.Split(textfile.Text(string(f.Data)), "\n") {
		switch indent := line[:len(line)-len(strings.TrimLeft(line, " \t\u00a0"))]; {
		case strings.Contains(indent, "\t"):
			e.Reason = "there is a tab before the first word; YAML requires spaces"
		case strings.Contains(line, "\u00a0"):
			e.Reason = "there is a no-break space (U+00A0), probably copied from a web page or a word processor; YAML requires ordinary spaces"
		case strings.HasPrefix(line, "```"):
			e.Reason = "``` marks code in Markdown; remove such lines"
		default:
			continue
		}
		e.Line = i + 1
		break
	}
	return e
}

// items adds a resource. A List, the output of kubectl get for several resources, is
// replaced by its items (kind List, or KafkaTopicList and similar).
func (r *reader) items(out []value, v value) []value {
	if v.node.Kind != yaml.MappingNode {
		v.fail("a resource is a mapping with apiVersion, kind, metadata and spec, not %s", v.kind())
		return out
	}
	top := v.fields()
	kind, _ := find(top, "kind")
	items, hasItems := find(top, "items")
	if kind.node == nil || !strings.HasSuffix(kind.node.Value, "List") || !hasItems {
		return append(out, v)
	}
	for _, item := range items.list() {
		item.path = ""
		out = r.items(out, item)
	}
	return out
}

// kind describes the type of the value for messages.
func (v value) kind() string {
	switch v.node.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	}
	if v.node.Tag == "!!null" {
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

// fields returns the entries of a mapping. It reports an error if the value is not a
// mapping or if a name occurs twice.
func (v value) fields() []field {
	if v.node.Kind != yaml.MappingNode {
		v.fail("%s must be a mapping, not %s", v.path, v.kind())
		return nil
	}
	var out []field
	var merged []*yaml.Node
	for i := 0; i+1 < len(v.node.Content); i += 2 {
		k := v.node.Content[i]
		if k.Tag == "!!merge" {
			merged = append(merged, resolve(v.node.Content[i+1]))
			continue
		}
		f := field{
			name: k.Value, key: value{v.r, v.file, v.of, v.path, k},
			value: value{v.r, v.file, v.of, strings.TrimPrefix(v.path+"."+k.Value, "."), resolve(v.node.Content[i+1])},
		}
		if slices.ContainsFunc(out, func(o field) bool { return o.name == f.name }) {
			f.key.fail("%s is set twice", f.path)
			continue
		}
		out = append(out, f)
	}
	for _, n := range merged {
		out = v.merge(out, n)
	}
	return out
}

// open returns the entries whose names are in used. Names in moot are valid but have no
// effect here. Of all other names, those similar to a known one are reported as
// misspelt, and the rest is listed as ignored.
func (v value) open(used, moot []string) []field {
	var out []field
	for _, f := range v.fields() {
		switch {
		case slices.Contains(used, f.name):
			out = append(out, f)
		case slices.Contains(moot, f.name):
			v.r.ignore(v.of + f.path)
		default:
			if near := nearest(f.name, slices.Concat(used, moot)); near != "" {
				f.key.fail("unknown field %s; did you mean %s?", f.path, near)
			} else {
				v.r.ignore(v.of + f.path + " (unknown)")
			}
		}
	}
	return out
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
	return slices.DeleteFunc(list, func(f field) bool { return f.node.Tag == "!!null" })
}

// require reports whether the entries of a mapping have all these names. Each missing one is an error.
func (v value) require(list []field, names ...string) bool {
	all := true
	for _, name := range names {
		if _, ok := find(list, name); !ok {
			if v.node.Kind == yaml.MappingNode { // else fields has reported it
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
		if v.node.Kind == yaml.MappingNode { // else fields has reported it
			v.fail("%s has no type; it must be %s", v.path, orList(words))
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
	if v.node.Kind != yaml.ScalarNode || v.node.Tag == "!!null" {
		v.fail("%s must be one value, not %s", v.path, v.kind())
		return "", false
	}
	return v.node.Value, true
}

// word returns a scalar that is not empty.
func (v value) word() (string, bool) {
	s, ok := v.text()
	if ok && s == "" {
		v.fail("%s must not be empty", v.path)
		return "", false
	}
	return s, ok
}

// oneOf returns a scalar that must be one of the given words.
func (v value) oneOf(words ...string) (string, bool) {
	s, ok := v.text()
	if ok && !slices.Contains(words, s) {
		v.fail("%s is %q; it must be %s", v.path, s, orList(words))
		return "", false
	}
	return s, ok
}

// number returns a whole number within a range.
func (v value) number(least, most int64) (int64, bool) {
	n, err := strconv.ParseInt(v.node.Value, 10, 64)
	if v.node.Kind == yaml.ScalarNode && v.node.Tag == "!!str" && err == nil {
		v.fail("%s is the text %q; write the number without quotes: %d", v.path, v.node.Value, n)
		return 0, false
	}
	if v.node.Kind != yaml.ScalarNode || v.node.Tag != "!!int" || err != nil || n < least || n > most {
		v.fail("%s is %s; it must be a whole number from %d to %d", v.path, strings.Trim(v.kind(), `"`), least, most)
		return 0, false
	}
	return n, true
}

// list returns the elements of a sequence.
func (v value) list() []value {
	if v.node.Kind != yaml.SequenceNode {
		v.fail("%s must be a list, not %s", v.path, v.kind())
		return nil
	}
	var out []value
	for i, n := range v.node.Content {
		out = append(out, value{v.r, v.file, v.of, fmt.Sprintf("%s[%d]", v.path, i), resolve(n)})
	}
	return out
}

func orList(words []string) string {
	if n := len(words) - 1; n > 0 {
		return strings.Join(words[:n], ", ") + " or " + words[n]
	}
	return words[0]
}

// nearest returns the known word that is most similar to a misspelt one, or "" if none
// is similar.
func nearest(word string, known []string) string {
	best, least := "", min(3, len(word)/3+1)
	for _, k := range known {
		if d := spell.Distance(word, k); d < least || strings.EqualFold(word, k) {
			best, least = k, d
		}
	}
	return best
}
