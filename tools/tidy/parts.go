package tidy

import (
	"go/ast"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// partFunction matches the name and the body of a part in .ci/full.
var partFunction = regexp.MustCompile(`(?ms)^part_(\w+)\(\) \{$(.*?)^\}$`)

// Parts reports tests that no part of .ci/full would run. The part "tests" skips each test that calls tier.Part, so the script must
// find that call, and must have the part that it names.
func (t *Tree) Parts() ([]string, error) {
	script, err := os.ReadFile(filepath.Join(t.Root, ".ci", "full"))
	if err != nil {
		return nil, err
	}
	var parts, bad []string
	for _, m := range partFunction.FindAllStringSubmatch(strings.ReplaceAll(string(script), "\r", ""), -1) {
		if strings.Contains(m[2], "step declared_tests "+m[1]+" ") {
			parts = append(parts, `"`+m[1]+`"`)
		}
	}
	for _, f := range t.Files {
		for _, d := range f.AST.Decls {
			ast.Inspect(d, func(n ast.Node) bool {
				switch call := callOf(n, "tier", "Part"); {
				case call == nil:
				case call != t.declaredPart(d):
					bad = append(bad, t.Pos(n)+": .ci/full does not find this call: call tier.Part once, on a line of its own in the test function itself")
				case len(call.Args) < 2 || !slices.Contains(parts, types.ExprString(call.Args[1])):
					bad = append(bad, t.Pos(n)+": no part of .ci/full runs this test: write one of "+strings.Join(parts, ", "))
				}
				return true
			})
		}
	}
	return bad, nil
}

// declaredPart returns the first call of tier.Part that fills one line at the top level of a test function, or nil.
func (t *Tree) declaredPart(d ast.Decl) *ast.CallExpr {
	fn, ok := d.(*ast.FuncDecl)
	if !ok || fn.Recv != nil || !strings.HasPrefix(fn.Name.Name, "Test") {
		return nil
	}
	for _, statement := range fn.Body.List {
		from, to := t.Fset.Position(statement.Pos()), t.Fset.Position(statement.End())
		if s, ok := statement.(*ast.ExprStmt); ok && from.Column == 2 && from.Line == to.Line {
			if call := callOf(s.X, "tier", "Part"); call != nil {
				return call
			}
		}
	}
	return nil
}

// callOf returns n if it is a call of a function of a package, and otherwise nil.
func callOf(n ast.Node, pkg, name string) *ast.CallExpr {
	if call, ok := n.(*ast.CallExpr); ok {
		if s, ok := call.Fun.(*ast.SelectorExpr); ok && s.Sel.Name == name && types.ExprString(s.X) == pkg {
			return call
		}
	}
	return nil
}
