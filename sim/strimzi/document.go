package strimzi

import (
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/file/kubeyaml"
)

// documents parses a file into YAML documents or JSON values, and returns their resources.
func (r *reader) documents(f File) []value {
	text, ok := r.admit(f)
	if !ok {
		return nil
	}
	docs, err := kubeyaml.Documents(text)
	if err != nil {
		r.notYAML(f.Name, text, err)
	}
	var out []value
	for _, n := range docs {
		doc := value{r: r, file: f.Name, node: resolve(n)}
		if doc.null() || n.Kind == yaml.MappingNode && len(n.Content) == 0 {
			continue // an empty document, as after a last ---
		}
		if doc.checkTree(n, nil, 0) {
			out = r.items(out, doc)
		}
	}
	return out
}

// notYAML reports a file that is not valid YAML.
func (r *reader) notYAML(file, text string, err error) {
	m := kubeyaml.Explain(text, err, useOfRendered)
	if e := (&Error{file, m.Line, m.Reason}); m.Template {
		r.unrendered(e)
	} else {
		r.errs = append(r.errs, e)
	}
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
		if !r.count(v) || r.inputOfTool(v, top) {
			return out
		}
		return append(out, v)
	}
	for _, item := range items.list() {
		item.path = ""
		out = r.items(out, item)
	}
	return out
}
