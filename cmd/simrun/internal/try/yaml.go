package try

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"trial/internal/phrase"
	"trial/internal/spell"
)

// reader keeps the first error of a file. After it, values are zero.
type reader struct {
	file  string
	err   error
	nodes int
}

// mostNodes limits how far aliases expand.
const mostNodes = 1_000_000

// value is a node of the file.
type value struct {
	*yaml.Node
	r    *reader
	line int // of its key, if it has one
}

func (r *reader) value(n *yaml.Node) value {
	v := value{n, r, n.Line}
	if n.Kind == yaml.AliasNode {
		v.Node = n.Alias
	}
	if r.nodes++; r.nodes > mostNodes {
		v.failf("aliases expand to more than %d values, or to themselves", mostNodes)
	}
	return v
}

func (v value) place() Place { return Place(fmt.Sprint(v.r.file, ":", v.line)) }

func (v value) failf(format string, args ...any) {
	if v.r.err == nil {
		v.r.err = v.place().errorf(format, args...)
	}
}

func (v value) check(err error) {
	if err != nil {
		v.failf("%v", err)
	}
}

func (v value) isNull() bool { return v.ShortTag() == "!!null" }

// placeholder returns {{name}} if the value is one without quotes, which YAML takes for a mapping in a mapping.
func (v value) placeholder() (string, bool) {
	if v.Kind != yaml.MappingNode || len(v.Content) != 2 || v.Content[0].Kind != yaml.MappingNode || len(v.Content[0].Content) != 2 {
		return "", false
	}
	return "{{" + v.Content[0].Content[0].Value + "}}", true
}

func (v value) text() string {
	if text, ok := v.placeholder(); ok {
		return text
	} else if v.Kind != yaml.ScalarNode {
		v.failf("a single value belongs here, not a list or a mapping; put text in quotes")
	} else if v.isNull() {
		return ""
	}
	return v.Value
}

func (v value) number(least, most int) int {
	n, err := strconv.Atoi(v.text())
	if err != nil || n < least || n > most {
		v.failf("%q is no number from %d to %d", v.text(), least, most)
	}
	return n
}

func (v value) duration() time.Duration {
	d, err := time.ParseDuration(v.text())
	if err != nil || d <= 0 || d > 24*time.Hour {
		v.failf("%q is no time of up to a day; write one with its unit, such as 200ms, 30s or 2m", v.text())
	}
	return d
}

func (v value) oneOf(words ...string) string {
	if !slices.Contains(words, v.text()) {
		v.failf("%q is not possible here; write %s", v.text(), phrase.List(words, "or"))
	}
	return v.text()
}

func (v value) yes() bool {
	var yes bool
	if v.Decode(&yes) != nil {
		v.failf("write true or false here")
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
			f(v.r.value(n))
		}
	}
}

// pairs calls f for each entry of a mapping, after those that it merges with <<.
func (v value) pairs(f func(key string, v value)) { v.pairsBelow(0, map[string]bool{}, f) }

func (v value) pairsBelow(depth int, hidden map[string]bool, f func(key string, v value)) {
	if v.Kind != yaml.MappingNode && !v.isNull() || depth > 20 {
		v.failf("a mapping belongs here, with lines such as name: value")
		return
	}
	own := map[string]bool{}
	var merged []value
	for i := 0; i+1 < len(v.Content) && v.r.err == nil; i += 2 {
		key, x := v.r.value(v.Content[i]), v.r.value(v.Content[i+1])
		x.line = key.line
		switch name := key.text(); {
		case key.ShortTag() == "!!merge":
			x.items(func(x value) { merged = append(merged, x) })
		case own[name]:
			key.failf("%s stands twice", name)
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
			f(v.text(), value{&yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}, v.r, v.line})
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
	"image": "Trial runs commands of this computer, not images: write the command", "build": "build the program first, and write its command",
	"ports": "write the one at which the service listens, as in port: 8080", "healthcheck": "write ready: with command, line or port",
	"entrypoint": "write all of it as command", "env_file": "write the variables below environment",
}

// fields reads a mapping. Names may have - in place of _, and those that begin with x- are for anchors.
func (v value) fields(of string, known fields) {
	v.pairs(func(key string, x value) {
		read, ok := known[strings.ReplaceAll(key, "-", "_")]
		switch {
		case read != nil:
			read(x)
		case ok || strings.HasPrefix(key, "x-"):
		case ofCompose[key] != "":
			x.failf("%s has no field %s; %s", of, key, ofCompose[key])
		default:
			names := slices.DeleteFunc(slices.Sorted(maps.Keys(known)), func(name string) bool { return known[name] == nil })
			if i := slices.IndexFunc(names, func(name string) bool { return spell.Distance(key, name) <= 1+len(key)/6 }); i >= 0 {
				x.failf("%s has no field %s; did you mean %s?", of, key, names[i])
			}
			x.failf("%s has no field %s; it has %s", of, key, phrase.List(names, "and"))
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
