package brokers

import (
	"errors"
	"fmt"
	"strings"
	"text/template"
	"text/template/parse"

	"trial/internal/file/textfile"
	"trial/sim/cluster/scenario"
)

// mostExpanded limits the bytes and the steps of a template together.
const mostExpanded = 4 * textfile.MiB

// ErrEndless is the error of a template that exceeds the limit.
var ErrEndless = fmt.Errorf("the template repeats too often, or gives more than %d MiB; use range with a list, such as .Nodes", mostExpanded/textfile.MiB)

// expandTemplate returns a command, a variable or a file of a description with its values.
func expandTemplate(name, text string, v Values) (string, error) {
	t, err := template.New(name).Funcs(template.FuncMap{"quote": scenario.ShellWord, "join": strings.Join}).Parse(text)
	if err != nil {
		return "", err
	}
	for _, defined := range t.Templates() {
		countSteps(defined.Root)
	}
	var out boundedText
	err = t.Execute(&out, v)
	if errors.Is(err, ErrEndless) {
		err = fmt.Errorf("%s: %w", name, err)
	}
	return string(out.text), err
}

// countSteps begins each block with an empty text, so that the writer can also end a loop that prints nothing.
func countSteps(blocks ...*parse.ListNode) {
	for _, block := range blocks {
		if block == nil {
			continue
		}
		for _, n := range block.Nodes {
			switch n := n.(type) {
			case *parse.RangeNode:
				countSteps(n.List, n.ElseList)
			case *parse.IfNode:
				countSteps(n.List, n.ElseList)
			case *parse.WithNode:
				countSteps(n.List, n.ElseList)
			}
		}
		block.Nodes = append([]parse.Node{&parse.TextNode{NodeType: parse.NodeText}}, block.Nodes...)
	}
}

type boundedText struct {
	text   []byte
	writes int
}

func (b *boundedText) Write(p []byte) (int, error) {
	b.text, b.writes = append(b.text, p...), b.writes+1
	if len(b.text)+b.writes > mostExpanded {
		return 0, ErrEndless
	}
	return len(p), nil
}
