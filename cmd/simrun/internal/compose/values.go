package compose

import (
	"path"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/xslices"
)

// variables are those of the shell.
type variables struct {
	lookup func(string) (string, bool)
	unset  []string // those that the file has asked for in vain
}

func (v *variables) get(name string) (string, bool) {
	value, set := v.lookup(name)
	if !set {
		v.unset = xslices.AppendNew(v.unset, name)
	}
	return value, set
}

// reference matches $$, $NAME, ${NAME} and forms such as ${NAME:-default}. The default may have a reference itself.
var reference = regexp.MustCompile(`\$(?:\$|([A-Za-z_]\w*)|\{(\w+)(?:(:?)([-+?])((?:[^{}]|\{[^{}]*\})*))?\})`)

func (v *variables) replace(text string) string {
	return reference.ReplaceAllStringFunc(text, func(s string) string {
		if s == "$$" {
			return "$"
		}
		m := reference.FindStringSubmatch(s)
		value, set := v.get(m[1] + m[2])
		if set = set && (value != "" || m[3] == ""); m[4] == "-" && !set || m[4] == "+" && set {
			return v.replace(m[5])
		}
		return value
	})
}

func (v *variables) replaceIn(n *yaml.Node) {
	if n.Kind == yaml.ScalarNode {
		n.Value = v.replace(n.Value)
	}
	for _, child := range n.Content {
		v.replaceIn(child)
	}
}

// environment is a mapping, or a list of NAME=value. A name without a value has that of the shell.
type environment map[string]*string

// UnmarshalYAML implements yaml.Unmarshaler.
func (e *environment) UnmarshalYAML(n *yaml.Node) error {
	if *e = (environment{}); n.Kind == yaml.MappingNode {
		return n.Decode((*map[string]*string)(e))
	}
	var list []string
	err := n.Decode(&list)
	for _, item := range list {
		name, value, has := strings.Cut(item, "=")
		if (*e)[name] = nil; has {
			(*e)[name] = &value
		}
	}
	return err
}

func (e environment) resolve(v *variables) map[string]string {
	env := map[string]string{}
	for name, value := range e {
		if value != nil {
			env[name] = *value
		} else if text, set := v.lookup(name); set {
			env[name] = text
		}
	}
	return env
}

// words is a text or a list.
type words []string

// UnmarshalYAML implements yaml.Unmarshaler.
func (w *words) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind == yaml.ScalarNode {
		*w = words{n.Value}
		return nil
	}
	return n.Decode((*[]string)(w))
}

// mount is an entry of volumes. An anonymous volume and a tmpfs have no source.
type mount struct{ Source, Target string }

// UnmarshalYAML implements yaml.Unmarshaler.
func (m *mount) UnmarshalYAML(n *yaml.Node) (err error) {
	if n.Kind == yaml.ScalarNode {
		i := strings.LastIndex(n.Value, ":/")
		m.Source = n.Value[:max(i, 0)]
		m.Target, _, _ = strings.Cut(n.Value[i+1:], ":")
	} else {
		err = n.Decode((*struct{ Source, Target string })(m))
	}
	m.Target = path.Clean(m.Target)
	return err
}
