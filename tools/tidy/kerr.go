package tidy

import (
	"go/ast"
	"go/types"
)

const xkerrPackage = "internal/kafka/xkerr"

// NewKerr reports the uses of package kerr that do not compile with franz-go 1.18, or that have another result there.
func (t *Tree) NewKerr() (bad []string) {
	replaced := map[string]bool{}
	for _, f := range t.Files {
		if f.Pkg != xkerrPackage || f.Test {
			continue
		}
		for n := range ast.Preorder(f.AST) {
			switch n := n.(type) {
			case *ast.ValueSpec:
				replaced[n.Names[0].Name] = true
			case *ast.FuncDecl:
				replaced[n.Name.Name] = true
			}
		}
	}
	for _, f := range t.Files {
		if f.Test || under(f.Pkg, xkerrPackage, "examples/...", "tests/...") || !f.mentions("kerr.") {
			continue
		}
		for n := range ast.Preorder(f.AST) {
			if s, ok := n.(*ast.SelectorExpr); ok && replaced[s.Sel.Name] && types.ExprString(s.X) == "kerr" {
				bad = append(bad, t.Pos(n)+": use xkerr."+s.Sel.Name+", because a user may pin an older franz-go")
			}
		}
	}
	return bad
}
