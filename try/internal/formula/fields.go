package formula

import (
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"trial/internal/xslices"
)

// Field is the path of a field in the value of an item.
type Field []string

func (f Field) String() string { return "value." + strings.Join(f, ".") }

// In reports whether an item has the field, which may be null.
func (f Field) In(x Item) bool {
	value := x.Value
	for _, name := range f {
		object, _ := value.(map[string]any)
		var has bool
		if value, has = object[name]; !has {
			return false
		}
	}
	return true
}

// Fields returns the fields that an expression expects. It leaves out those for whose absence it tests, with nil, ??, ?. or in.
func (f *Formula[Of]) Fields() []Field {
	if f == nil {
		return nil
	}
	tree, err := parser.Parse(f.Text)
	if err != nil {
		return nil
	}
	var v fieldVisitor
	ast.Walk(&tree.Node, &v)
	startsWith := func(field, prefix Field) bool {
		return len(field) >= len(prefix) && slices.Equal(field[:len(prefix)], prefix)
	}
	return xslices.Filter(v.used, func(field Field) bool {
		isParent := slices.ContainsFunc(v.used, func(other Field) bool { return len(other) > len(field) && startsWith(other, field) })
		return !isParent && !slices.ContainsFunc(v.optional, func(optional Field) bool { return startsWith(field, optional) })
	})
}

type fieldVisitor struct{ used, optional []Field }

// Visit implements ast.Visitor.
func (v *fieldVisitor) Visit(node *ast.Node) {
	allow := func(n ast.Node, names ...string) {
		if field, ok := fieldOf(n); ok && len(field)+len(names) > 0 {
			v.optional = append(v.optional, append(field, names...))
		}
	}
	switch n := (*node).(type) {
	case *ast.MemberNode:
		if field, ok := fieldOf(n); ok {
			xslices.FindOrAdd(&v.used, field, func(old *Field) bool { return slices.Equal(*old, field) })
		}
		if n.Optional {
			allow(n)
		}
	case *ast.BinaryNode:
		_, leftIsNil := n.Left.(*ast.NilNode)
		_, rightIsNil := n.Right.(*ast.NilNode)
		name, isName := n.Left.(*ast.StringNode)
		switch {
		case n.Operator == "??" || rightIsNil:
			allow(n.Left)
		case leftIsNil:
			allow(n.Right)
		case n.Operator == "in" && isName:
			allow(n.Right, name.Value)
		}
	}
}

// fieldOf returns the path of a node such as value.a.b or value["a"]. It is empty for value itself.
func fieldOf(node ast.Node) (Field, bool) {
	switch n := node.(type) {
	case *ast.IdentifierNode:
		return nil, n.Value == "value"
	case *ast.ChainNode:
		return fieldOf(n.Node)
	case *ast.MemberNode:
		parent, ok := fieldOf(n.Node)
		if name, isName := n.Property.(*ast.StringNode); ok && isName && !n.Method {
			return append(parent, name.Value), true
		}
	}
	return nil, false
}
