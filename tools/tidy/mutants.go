package tidy

import (
	"go/ast"
	"go/token"
	"path"
	"strconv"
	"strings"
)

// Mutants reports code of mutants in the engine and the clients that a reader could mistake for correct
// code. Only files mutants*.go may import package mutant or compare the id of a mutant, and the names
// of their functions begin with bug. So in all other files a mutant is a call such as p.bugREP17(a).
func (t *Tree) Mutants() []string {
	var bad []string
	for _, f := range t.Files {
		switch {
		case f.Test || !under(f.Pkg, "engine/...", "client/..."):
		case strings.HasPrefix(path.Base(f.Path), "mutants"):
			bad = append(bad, t.namesOfBugs(f)...)
		default:
			bad = append(bad, t.hiddenBugs(f)...)
		}
	}
	return bad
}

func (t *Tree) namesOfBugs(f *File) []string {
	var bad []string
	for _, d := range f.AST.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && !strings.HasPrefix(fn.Name.Name, "bug") && !strings.HasPrefix(fn.Name.Name, "Bug") {
			bad = append(bad, t.Pos(fn)+": function "+fn.Name.Name+" belongs to a mutant: its name must begin with bug and the id, as in bugREP17")
		}
	}
	return bad
}

func (t *Tree) hiddenBugs(f *File) []string {
	const instead = ": call a function such as bugREP17 in a file mutants*.go of the package"
	var bad []string
	for _, im := range f.AST.Imports {
		if p, _ := strconv.Unquote(im.Path.Value); p == Module+"/internal/mutant" {
			bad = append(bad, t.Pos(im)+": import of package mutant"+instead)
		}
	}
	ast.Inspect(f.AST, func(n ast.Node) bool {
		if c, ok := n.(*ast.BinaryExpr); ok && (c.Op == token.EQL || c.Op == token.NEQ) && (holdsMutant(c.X) || holdsMutant(c.Y)) {
			bad = append(bad, t.Pos(n)+": comparison with the id of a mutant"+instead)
		}
		return true
	})
	return bad
}

// holdsMutant reports whether an expression is a field or method with the id of the mutant.
func holdsMutant(e ast.Expr) bool {
	if c, ok := e.(*ast.CallExpr); ok {
		e = c.Fun
	}
	s, ok := e.(*ast.SelectorExpr)
	return ok && strings.EqualFold(s.Sel.Name, "mutant")
}
