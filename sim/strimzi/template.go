package strimzi

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

const (
	renderHelm      = "render it first, as in: helm template NAME CHART | simrun run --cluster -"
	renderKustomize = "render it first, as in: kubectl kustomize FOLDER | simrun run --cluster -"
)

// placeholders are the marks of templates. A variable differs from a reference to a config provider,
// which has a colon that is not part of a default as in ${NAME:-3}.
var placeholders = []struct {
	mark   *regexp.Regexp
	advice string
}{
	{regexp.MustCompile(`\{%|<%`), "this is a template; render it first, with the tool that deploys it"},
	{regexp.MustCompile(`\{\{`), "this is a template, as of Helm or Jinja; " + renderHelm},
	{regexp.MustCompile(`\$\{[\w.]+(:?[-=?][^}]*)?\}|\$\(\w+\)|^\$\w+$`),
		"this is a template with variables; render it first, as in: envsubst < FILE | simrun run --cluster -"},
}

// template reports whether a text has a placeholder. If so, the user gets the advice to render the file.
func (r *reader) template(file string, line int, text string) bool {
	if !strings.ContainsAny(text, "{%$") {
		return false
	}
	for _, p := range placeholders {
		if p.mark.MatchString(text) {
			r.unrendered(&Error{file, line, p.advice})
			return true
		}
	}
	return false
}

// unrendered reports a file that a tool must render. The first such error replaces all others, because
// they are likely to follow from it.
func (r *reader) unrendered(e *Error) {
	if r.errs = append(r.errs, e); r.advice == nil {
		r.advice = e
	}
}

var action = regexp.MustCompile(`^[^#"']*(\{\{|\{%|<%|\$\{)|\{\{-? *(\.|include |if |range )`)

// hasAction reports whether a line has a placeholder that can break the syntax of YAML. Those in quotes
// and comments are mostly meant for other programs, such as the texts of Prometheus's alerts.
func hasAction(line string) bool { return strings.ContainsAny(line, "{%") && action.MatchString(line) }

// isAction reports whether a node is {{ ... }}, which YAML reads as a mapping whose key is a mapping.
func isAction(n *yaml.Node) bool {
	return n.Kind == yaml.MappingNode && len(n.Content) > 0 && n.Content[0].Kind == yaml.MappingNode
}

// inputOfTool reports whether a document tells Helm, Kustomize or OpenShift how to make resources.
func (r *reader) inputOfTool(doc value, top []field) bool {
	has := func(name string) bool { _, ok := find(top, name); return ok }
	kind := ""
	if f, ok := find(top, "kind"); ok {
		kind = f.node.Value
	}
	base := filepath.Base(doc.file)
	switch {
	case kind == "" && base == "Chart.yaml":
		r.unrendered(&Error{File: doc.file, Reason: "this is a Helm chart; " + renderHelm})
	case kind == "Template" && has("objects"):
		r.unrendered(&Error{doc.file, doc.node.Line, "this is a template of OpenShift; render it first, as in: oc process -f FILE | simrun run --cluster -"})
	case kind == "Kustomization" && !has("spec"), kind == "" && strings.HasPrefix(strings.ToLower(base), "kustomization"): // that of Flux has a spec
		r.kustomization = doc.file
		if i := slices.IndexFunc(top, func(f field) bool { return slices.Contains(kustomizeEdits, f.name) && len(f.node.Content) > 0 }); i >= 0 {
			r.unrendered(&Error{doc.file, top[i].key.node.Line, "Kustomize changes the resources (" + top[i].name + "); " + renderKustomize})
		}
	default:
		return false
	}
	return true
}

// kustomizeEdits are the fields of a Kustomization that can change the spec of a resource.
var kustomizeEdits = []string{"patches", "patchesStrategicMerge", "patchesJson6902", "replacements", "transformers", "components", "helmCharts"}
