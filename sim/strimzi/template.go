package strimzi

import (
	"path/filepath"
	"slices"
	"strings"

	"trial/internal/file/kubeyaml"
)

const (
	useOfRendered   = "| simrun run --cluster -"
	renderHelm      = kubeyaml.RenderHelm + useOfRendered
	renderKustomize = kubeyaml.RenderKustomize + useOfRendered
)

// template reports whether a text has a placeholder. If so, the user gets the advice to render the file.
func (r *reader) template(file string, line int, text string) bool {
	advice := kubeyaml.Advice(text, useOfRendered)
	if advice != "" {
		r.unrendered(&Error{file, line, advice})
	}
	return advice != ""
}

// unrendered reports a file that a tool must render. The first such error replaces all others, because
// they are likely to follow from it.
func (r *reader) unrendered(e *Error) {
	if r.errs = append(r.errs, e); r.advice == nil {
		r.advice = e
	}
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
