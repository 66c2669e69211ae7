package formula

import (
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"trial/internal/data/xslices"
)

// Field is a field in the value of an item.
type Field struct {
	// Source is the argument of items(NAME). It is "" for the inputs, and in an expression about one item.
	Source string
	// Path begins with "value". It passes through lists, so value.items.sku is the sku of any element.
	Path []string
}

func (f Field) String() string { return strings.Join(f.Path, ".") }

// In reports whether an item has the field, which may be null.
func (f Field) In(x Item) bool { return has(x.Value, f.Path[1:]) }

func has(value any, path []string) bool {
	if len(path) == 0 {
		return true
	} else if list, isList := value.([]any); isList {
		return slices.ContainsFunc(list, func(element any) bool { return has(element, path) })
	}
	object, _ := value.(map[string]any)
	inner, found := object[path[0]]
	return found && has(inner, path[1:])
}

// within reports whether the field is another one, or a part of it.
func (f Field) within(other Field) bool {
	return f.Source == other.Source && len(f.Path) >= len(other.Path) && slices.Equal(f.Path[:len(other.Path)], other.Path)
}

func (f Field) child(name string) Field { return Field{f.Source, append(slices.Clip(f.Path), name)} }

func (f Field) isInValue() bool { return len(f.Path) > 1 && f.Path[0] == "value" }

// Fields returns the fields that an expression expects. It leaves out those for whose absence it tests, with nil, ??, ?. or in.
func (f *Formula[Of]) Fields() []Field {
	if f == nil {
		return nil
	}
	return f.fields
}

func fieldsOf(text string) []Field {
	tree, err := parser.Parse(text)
	if err != nil {
		return nil
	}
	names := bindings{}
	walk(tree.Node, names.bind)
	var used, optional []Field
	walk(tree.Node, func(node ast.Node) {
		_, isMember := node.(*ast.MemberNode)
		if field, ok := names.fieldOf(node); ok && isMember && field.isInValue() {
			xslices.FindOrAdd(&used, field, func(old *Field) bool { return old.within(field) && field.within(*old) })
		}
		if field, ok := names.mayBeAbsent(node); ok && field.isInValue() {
			optional = append(optional, field)
		}
	})
	return xslices.Filter(used, func(field Field) bool {
		isParent := slices.ContainsFunc(used, func(other Field) bool { return len(other.Path) > len(field.Path) && other.within(field) })
		return !isParent && !slices.ContainsFunc(optional, field.within)
	})
}

type visitor func(ast.Node)

// Visit implements ast.Visitor.
func (v visitor) Visit(node *ast.Node) { v(*node) }

// walk visits the children of each node before the node.
func walk(root ast.Node, visit visitor) { ast.Walk(&root, visit) }

// bindings has the list of each # in a predicate, and the value of each variable.
type bindings map[ast.Node]ast.Node

// bind adds the names that a node declares, except where an inner node has declared them again.
func (b bindings) bind(node ast.Node) {
	declare := func(scope, value ast.Node, isUse func(ast.Node) bool) {
		walk(scope, func(n ast.Node) {
			if b[n] == nil && isUse(n) {
				b[n] = value
			}
		})
	}
	switch n := node.(type) {
	case *ast.VariableDeclaratorNode:
		declare(n.Expr, n.Value, func(x ast.Node) bool {
			variable, ok := x.(*ast.IdentifierNode)
			return ok && variable.Value == n.Name
		})
	case *ast.BuiltinNode:
		if body := predicateOf(n); body != nil {
			declare(body, n.Arguments[0], func(x ast.Node) bool {
				pointer, ok := x.(*ast.PointerNode)
				return ok && pointer.Name == "" // not #index or #acc
			})
		}
	}
}

// predicateOf returns the body of the second argument of a function such as all or map, or nil.
func predicateOf(n *ast.BuiltinNode) ast.Node {
	if len(n.Arguments) > 1 {
		if p, ok := n.Arguments[1].(*ast.PredicateNode); ok {
			return p.Node
		}
	}
	return nil
}

// mayBeAbsent returns the field for whose absence a node tests.
func (b bindings) mayBeAbsent(node ast.Node) (Field, bool) {
	switch n := node.(type) {
	case *ast.MemberNode:
		if parent, ok := b.fieldOf(n.Node); n.Optional && ok && len(parent.Path) > 0 { // first(inputs)?.value tests for no field
			return b.fieldOf(n)
		}
	case *ast.BinaryNode:
		_, leftIsNil := n.Left.(*ast.NilNode)
		_, rightIsNil := n.Right.(*ast.NilNode)
		name, isName := n.Left.(*ast.StringNode)
		switch {
		case n.Operator == "??" || rightIsNil:
			return b.fieldOf(n.Left)
		case leftIsNil:
			return b.fieldOf(n.Right)
		case n.Operator == "in" && isName:
			object, ok := b.fieldOf(n.Right)
			return object.child(name.Value), ok
		}
	}
	return Field{}, false
}

// keepsElements has the functions that return some elements of their first argument.
var keepsElements = []string{"filter", "find", "findLast", "first", "last", "take", "reverse", "sort", "sortBy", "uniq", "flatten"}

// fieldOf returns what a node such as value.a, #.value["a"] or items("x")[0] stands for. A list stands for its elements, and an
// item has an empty path.
func (b bindings) fieldOf(node ast.Node) (Field, bool) {
	if bound := b[node]; bound != nil {
		return b.fieldOf(bound)
	}
	switch n := node.(type) {
	case *ast.IdentifierNode:
		if n.Value == "value" {
			return Field{}.child(n.Value), true
		}
		return Field{}, n.Value == "inputs"
	case *ast.CallNode:
		if callee, ok := n.Callee.(*ast.IdentifierNode); ok && callee.Value == "items" && len(n.Arguments) == 1 {
			if name, isName := n.Arguments[0].(*ast.StringNode); isName {
				return Field{Source: name.Value}, true
			}
		}
	case *ast.BuiltinNode:
		if n.Name == "map" {
			return b.fieldOf(predicateOf(n))
		} else if slices.Contains(keepsElements, n.Name) && len(n.Arguments) > 0 {
			return b.fieldOf(n.Arguments[0])
		}
	case *ast.ChainNode:
		return b.fieldOf(n.Node)
	case *ast.SliceNode:
		return b.fieldOf(n.Node)
	case *ast.MemberNode:
		parent, ok := b.fieldOf(n.Node)
		switch name := n.Property.(type) {
		case *ast.StringNode:
			return parent.child(name.Value), ok && !n.Method
		case *ast.IntegerNode, *ast.UnaryNode: // an index, such as -1
			return parent, ok
		}
	}
	return Field{}, false
}
