package kubeyaml

import (
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"
)

// The beginnings of the advice for the input of two tools. It continues with the use of their output.
const (
	RenderHelm      = "render it first, as in: helm template NAME CHART "
	RenderKustomize = "render it first, as in: kubectl kustomize FOLDER "
)

var (
	otherTemplate = regexp.MustCompile(`\{%|<%`)
	// A variable differs from a reference to a config provider, which has a colon that is not part of a default as in ${NAME:-3}.
	variable = regexp.MustCompile(`\$\{[\w.]+(:?[-=?][^}]*)?\}|\$\(\w+\)|^\$\w+$`)
	action   = regexp.MustCompile(`^[^#"']*(\{\{|\{%|<%|\$\{)|\{\{-? *(\.|include |if |range )`)
)

// Advice says how to render a text that has a placeholder. It is "" for other texts. use is the end of a command line that takes the
// result, such as "> app.yaml".
func Advice(text, use string) string {
	switch {
	case !strings.ContainsAny(text, "{%$"):
	case otherTemplate.MatchString(text):
		return "this is a template; render it first, with the tool that deploys it"
	case strings.Contains(text, "{{"):
		return "this is a template, as of Helm or Jinja; " + RenderHelm + use
	case variable.MatchString(text):
		return "this is a template with variables; render it first, as in: envsubst < FILE " + use
	}
	return ""
}

// hasAction reports whether a line has a placeholder that can break the syntax of YAML. Those in quotes and comments are mostly meant
// for other programs, such as the texts of Prometheus's alerts.
func hasAction(line string) bool { return strings.ContainsAny(line, "{%") && action.MatchString(line) }

// IsAction reports whether a node is {{ ... }}, which YAML reads as a mapping whose key is a mapping.
func IsAction(n *yaml.Node) bool {
	return n.Kind == yaml.MappingNode && len(n.Content) > 0 && n.Content[0].Kind == yaml.MappingNode
}
