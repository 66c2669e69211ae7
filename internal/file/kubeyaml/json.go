package kubeyaml

import (
	"encoding/json"
	"strings"

	"go.yaml.in/yaml/v3"
)

// jsonValues parses a text of JSON objects into the nodes of YAML. The result is false for any other text.
// The YAML parser rejects two things that kubectl accepts: several objects in a row, as jq prints
// them, and surrogate pairs in strings.
func jsonValues(text string) (docs []*yaml.Node, ok bool) {
	if !strings.HasPrefix(strings.TrimSpace(text), "{") {
		return nil, false
	}
	dec := json.NewDecoder(strings.NewReader(text))
	dec.UseNumber()
	open := []*yaml.Node{{}} // a root for the documents, then the objects and arrays that have not ended
	line, counted := 1, int64(0)
	for {
		token, err := dec.Token()
		if err != nil {
			return open[0].Content, len(open) == 1 && strings.TrimSpace(text[counted:]) == ""
		}
		line += strings.Count(text[counted:dec.InputOffset()], "\n")
		counted = dec.InputOffset()
		if len(open) == 1 && token != json.Delim('{') {
			return nil, false
		}
		if token == json.Delim('}') || token == json.Delim(']') {
			open = open[:len(open)-1]
			continue
		}
		n, parent := jsonNode(token), open[len(open)-1]
		n.Line, parent.Content = line, append(parent.Content, n)
		if n.Kind != yaml.ScalarNode {
			open = append(open, n)
		}
	}
}

// jsonNode returns the node that starts with a token.
func jsonNode(token json.Token) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode}
	switch t := token.(type) {
	case json.Delim:
		if n.Kind = yaml.SequenceNode; t == '{' {
			n.Kind = yaml.MappingNode
		}
	case string:
		n.Value, n.Style = t, yaml.DoubleQuotedStyle
	case json.Number:
		n.Value = t.String()
	case bool:
		if n.Value = "false"; t {
			n.Value = "true"
		}
	default:
		n.Value = "null"
	}
	n.Tag = n.ShortTag()
	return n
}
