package spec

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"

	"trial/internal/data/xslices"
	"trial/internal/file/yamlfile"
	"trial/internal/text/phrase"
	"trial/sim/service/project"
)

// reader keeps the first error of a file. After it, values are zero.
type reader struct {
	root  value // of the first file
	err   error
	nodes int
	spec  *Spec
	// mounted has the service of each source of a volume.
	mounted map[string]string

	services []entry // with Trial's keys
	project  project.Options
	places   map[string]Place // of the services of the project
}

// entry is a value with its key.
type entry struct {
	name string
	value
}

// value is a node of the file.
type value struct {
	*yaml.Node
	r    *reader
	file string
	line int // of its key, if it has one
	// literal says that $ is no variable here.
	literal bool
	inStep  bool // of a load
	// ignored is not nil in a manifest. It collects the unknown fields. As for kubectl, the last of two equal keys counts there.
	ignored *[]string
}

// literalFields are for data and regular expressions.
var literalFields = []string{"key", "value", "body", "headers", "request", "line", "lines", "calls", "by", "as"}

func (v value) child(n *yaml.Node) value {
	v.Node, v.line = n, n.Line
	if n.Kind == yaml.AliasNode {
		v.Node = n.Alias
	}
	v.r.nodes += yamlfile.Size(v.Node)
	if v.r.nodes > yamlfile.MostValues { // in all files together, including manifests
		v.check(yamlfile.ErrAliases)
	}
	return v
}

func (v value) place() Place { return Place(fmt.Sprint(v.file, ":", v.line)) }

func (v value) failf(format string, args ...any) {
	if v.r.err == nil {
		v.r.err = v.place().Errorf(format, args...)
	}
}

func (v value) check(err error) {
	if err != nil {
		v.failf("%v", err)
	}
}

func (v value) notef(format string, args ...any) {
	v.r.spec.Notes = xslices.AppendNew(v.r.spec.Notes, fmt.Sprint(v.place(), ": ", fmt.Sprintf(format, args...)))
}

// given reports whether the file has the value.
func (v value) given() bool { return v.Node != nil && !v.isNull() }

func (v value) isEmpty() bool { return len(v.Content) == 0 && strings.TrimSpace(v.Value) == "" }

func (v value) isNull() bool { return v.ShortTag() == "!!null" }

// placeholder returns {{name}} if the value is one without quotes, which YAML takes for a mapping in a mapping.
func (v value) placeholder() (string, bool) {
	if v.Kind != yaml.MappingNode || len(v.Content) != 2 || v.Content[0].Kind != yaml.MappingNode || len(v.Content[0].Content) != 2 {
		return "", false
	}
	name, after := v.Content[0].Content[0].Value, v.Content[0].Content[1].Value
	if after != "" { // as in {{n: 8}}
		name += ":" + after
	}
	return "{{" + name + "}}", true
}

// text returns a single value, with its variables replaced.
func (v value) text() string {
	if v.literal {
		return v.raw()
	}
	return v.interpolate(v.raw(), nil, nil)
}

// interpolate replaces the variables of a text, except the late ones. s is the service of a command, or nil.
func (v value) interpolate(text string, late []string, s *Service) string {
	text, unset, err := v.r.spec.variables.interpolate(text, late)
	v.check(err)
	for _, name := range unset {
		if s != nil && slices.ContainsFunc(s.Env, func(x string) bool { return strings.HasPrefix(x, name+"=") }) {
			v.notef("$%s is empty, because it comes from your environment or .env, as in Compose; sh -c 'exec app $$%[1]s' reads the service's own variable", name)
		} else {
			v.notef("$%s is empty, because it is neither in your environment nor in .env; $$ is a dollar sign", name)
		}
	}
	return text
}

// raw returns a single value as it is written.
func (v value) raw() string {
	if text, ok := v.placeholder(); ok {
		return text
	} else if v.Kind != yaml.ScalarNode {
		v.failf(yamlfile.NeedsValue)
	} else if v.isNull() {
		return ""
	}
	return v.Value
}

func (v value) number(least, most int) int {
	n, err := strconv.Atoi(v.text())
	if err != nil || n < least || n > most {
		v.checkRendered()
		v.failf("%q is not a number from %d to %d", v.text(), least, most)
	}
	return n
}

func (v value) duration() time.Duration {
	d, err := time.ParseDuration(v.text())
	if err != nil || d <= 0 || d > 24*time.Hour {
		v.failf("%q is not a duration of up to a day; write one with its unit, such as 200ms, 30s or 2m", v.text())
	}
	return d
}

// composeDuration parses a duration as Compose does. Unlike duration, it accepts zero.
func (v value) composeDuration() time.Duration {
	var d types.Duration
	if d.DecodeMapstructure(v.text()) != nil || d < 0 || time.Duration(d) > 24*time.Hour {
		v.failf("%q is not a duration of up to a day; write one with its unit, such as 200ms, 30s or 1m30s", v.text())
	}
	return time.Duration(d)
}

func (v value) oneOf(words ...string) string {
	if !slices.Contains(words, v.text()) {
		v.failf("%q is not valid here; write %s", v.text(), phrase.List(words, "or"))
	}
	return v.text()
}

func (v value) yes() bool {
	var yes bool
	if n := (yaml.Node{Kind: yaml.ScalarNode, Value: v.text()}); n.Decode(&yes) != nil {
		v.failf(yamlfile.NeedsBool)
	}
	return yes
}

func (v value) pattern() *regexp.Regexp {
	re, err := regexp.Compile(v.text())
	v.check(err)
	return re
}

// items calls f for each element of a list, or for a value that stands alone.
func (v value) items(f func(value)) {
	if v.Kind != yaml.SequenceNode {
		if !v.isNull() {
			f(v)
		}
		return
	}
	for _, n := range v.Content {
		if v.r.err == nil {
			f(v.child(n))
		}
	}
}

// pairs calls f for each entry of a mapping, after those that it merges with <<.
func (v value) pairs(f func(key string, v value)) { v.pairsBelow(0, map[string]bool{}, f) }

func (v value) pairsBelow(depth int, hidden map[string]bool, f func(key string, v value)) {
	if v.Kind != yaml.MappingNode && !v.isNull() || depth > 20 {
		v.failf(yamlfile.NeedsMapping)
		return
	}
	own := map[string]bool{}
	var merged []value
	for i := 0; i+1 < len(v.Content) && v.r.err == nil; i += 2 {
		key, x := v.child(v.Content[i]), v.child(v.Content[i+1])
		x.line = key.line
		switch name := key.raw(); {
		case key.ShortTag() == "!!merge":
			x.items(func(x value) { merged = append(merged, x) })
		case own[name] && v.ignored != nil:
			f(name, x)
		case own[name]:
			key.failf("%s", yamlfile.Twice(name))
		case !hidden[name]:
			own[name], hidden[name] = true, true
			f(name, x)
		}
	}
	for _, x := range merged {
		x.pairsBelow(depth+1, hidden, f)
	}
}

// named is pairs for a value that may also be a list of names and mappings. A name alone has a null value.
func (v value) named(f func(name string, v value)) {
	v.items(func(v value) {
		if v.Kind == yaml.ScalarNode {
			f(v.text(), v.child(&yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null", Line: v.line}))
		} else {
			v.pairs(f)
		}
	})
}

func (v value) texts() map[string]string {
	m := map[string]string{}
	v.pairs(func(key string, v value) { m[key] = v.text() })
	return m
}

// fields has the reader of each field of a mapping. A nil one ignores its field.
type fields map[string]func(value)

// ofCompose has advice for fields of Compose that mean nothing here.
var ofCompose = map[string]string{
	"ports": "give the port on which the service listens, as in port: 8080",
}

// fields reads a mapping. Names may have - in place of _, and those that begin with x- are for anchors.
func (v value) fields(of string, known fields) {
	v.pairs(func(key string, x value) {
		x.literal = x.literal || slices.Contains(literalFields, key)
		read, ok := known[strings.ReplaceAll(key, "-", "_")]
		switch {
		case v.ignored != nil && (x.isNull() || !ok && x.isEmpty()):
		case v.ignored != nil && !ok:
			v.ignore(key)
		case read != nil:
			read(x)
		case ok || strings.HasPrefix(key, "x-"):
		case ofCompose[key] != "":
			x.failf("%s has no field %s; %s", of, key, ofCompose[key])
		default:
			names := slices.DeleteFunc(slices.Sorted(maps.Keys(known)), func(name string) bool { return known[name] == nil })
			x.failf("%s", yamlfile.Unknown(of, key, names))
		}
	})
}

// json returns a text as it is, and a mapping or a list as JSON. A placeholder without quotes stays so if it is a number.
func (v value) json(depth int) string {
	quote := func(text string) string { b, _ := json.Marshal(text); return string(b) }
	var parts []string
	switch text, bare := v.placeholder(); {
	case depth > 100:
		v.failf("the value is nested too deeply")
		return ""
	case depth == 0 && (bare || v.Kind == yaml.ScalarNode):
		return v.text()
	case bare && slices.Contains([]string{"{{n}}", "{{random}}", "{{ms}}"}, text):
		return text
	case bare && v.inStep && !isLoadPlaceholder(text):
		return strings.TrimSuffix(text, "}}") + AsJSON + "}}"
	case bare:
		return quote(text)
	case v.Kind == yaml.MappingNode:
		v.pairs(func(key string, v value) { parts = append(parts, quote(key)+":"+v.json(depth+1)) })
		return "{" + strings.Join(parts, ",") + "}"
	case v.Kind == yaml.SequenceNode:
		v.items(func(v value) { parts = append(parts, v.json(depth+1)) })
		return "[" + strings.Join(parts, ",") + "]"
	case v.isNull():
		return "null"
	case v.ShortTag() != "!!str" && json.Valid([]byte(v.Value)):
		return v.Value
	}
	return quote(v.Value)
}
