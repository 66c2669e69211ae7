package formula

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"
)

// Operand is a part of an expression, with its value as JSON.
type Operand struct{ Text, Value string }

// Operands returns the values that a condition compares, so that a report can show why it is false. Of all(list, test) it returns
// the first item that fails the test.
func (f *Formula[Of]) Operands(of Of) (list []Operand) {
	tree, err := parser.Parse(f.Text)
	if err != nil {
		return nil
	}
	var visit func(lets string, n ast.Node)
	add := func(lets, name, text string) {
		part, err := Compile[Of](lets + text)
		if err != nil || slices.ContainsFunc(list, func(x Operand) bool { return x.Text == name }) {
			return
		}
		if value, err := part.value(of); err == nil { // the condition may not have evaluated this part
			list = append(list, Operand{name, shown(value)})
		}
	}
	visit = func(lets string, n ast.Node) {
		switch n := n.(type) {
		case *ast.NilNode, *ast.BoolNode, *ast.IntegerNode, *ast.FloatNode, *ast.StringNode:
			return
		case *ast.VariableDeclaratorNode:
			visit(fmt.Sprintf("%slet %s = %v; ", lets, n.Name, n.Value), n.Expr)
			return
		case *ast.UnaryNode:
			visit(lets, n.Node)
			return
		case *ast.ArrayNode:
			for _, x := range n.Nodes {
				visit(lets, x)
			}
			return
		case *ast.BinaryNode:
			if n.Operator != "??" {
				visit(lets, n.Left)
				visit(lets, n.Right)
				return
			}
		case *ast.BuiltinNode:
			if n.Name == "all" && len(n.Arguments) == 2 {
				add(lets, fmt.Sprintf("first failing item of %v", n.Arguments[0]), fmt.Sprintf("find(%v, !(%v))", n.Arguments[0], n.Arguments[1]))
				return
			}
		}
		add(lets, n.String(), n.String())
	}
	visit("", tree.Node)
	return list
}

func shown(value any) string {
	if x, isItem := value.(Item); isItem {
		value = map[string]any{"key": x.Key, "value": x.Value}
	}
	if items, areItems := value.([]Item); areItems {
		return fmt.Sprint(len(items), " items")
	}
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Sprintf("a %T", value)
	}
	return string(text)
}
