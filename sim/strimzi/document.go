package strimzi

import (
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"trial/internal/textfile"
)

// documents parses a file into YAML documents or JSON values, and returns their resources.
func (r *reader) documents(f File) []value {
	text, ok := r.admit(f)
	if !ok {
		return nil
	}
	docs, isJSON := jsonValues(text)
	var err error
	if !isJSON {
		docs, err = yamlDocuments(text)
	}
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

// plainText returns the text of a file. Like kubectl it accepts bytes that are not UTF-8, as in a comment
// in an old code page. Files that were joined by cat can have a byte order mark at the start of any line.
func plainText(data []byte) string {
	return strings.ReplaceAll(strings.ToValidUTF8(textfile.Text(string(data)), "\ufffd"), "\n\ufeff", "\n")
}

// yamlDocuments returns the documents before the first syntax error.
func yamlDocuments(text string) (docs []*yaml.Node, err error) {
	dec := yaml.NewDecoder(strings.NewReader(text))
	for {
		var n yaml.Node
		if err := dec.Decode(&n); errors.Is(err, io.EOF) {
			return docs, nil
		} else if err != nil {
			return docs, err
		}
		docs = append(docs, n.Content...)
	}
}

var yamlLine = regexp.MustCompile(`^yaml: (?:line (\d+): )?`)

// notYAML reports a file that is not valid YAML. It names the line, and explains templates and the
// characters that some editors and web pages insert.
func (r *reader) notYAML(file, text string, err error) {
	e := &Error{File: file, Reason: "this is not valid YAML: " + yamlLine.ReplaceAllString(err.Error(), "")}
	if m := yamlLine.FindStringSubmatch(err.Error()); m != nil {
		e.Line, _ = strconv.Atoi(m[1])
	}
	n := 0
	for line := range strings.Lines(text) {
		n++
		switch indent := line[:len(line)-len(strings.TrimLeft(line, " \t\u00a0"))]; {
		case hasAction(line) && r.template(file, n, line):
			return
		case strings.Contains(indent, "\t"):
			e.Reason = "there is a tab before the first word; YAML requires spaces"
		case strings.Contains(line, "\u00a0"):
			e.Reason = "there is a no-break space (U+00A0), probably copied from a web page or a word processor; YAML requires ordinary spaces"
		case strings.HasPrefix(line, "```"):
			e.Reason = "``` marks code in Markdown; remove such lines"
		default:
			continue
		}
		e.Line = n
		break
	}
	r.errs = append(r.errs, e)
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
