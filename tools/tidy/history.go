package tidy

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// WholeHistories reports checkers that read the field Events of a history. In a long run it has only the
// latest events, so the checker would be wrong there and pass all tests with short runs.
func (t *Tree) WholeHistories() []string {
	var bad []string
	for _, f := range t.Files {
		if f.Test || !under(f.Pkg, "checks/...", "sim/cluster/run", "sim/cluster/world") || under(f.Pkg, "checks/history", "checks/internal/bytestest", "checks/internal/histest", "checks/internal/pace") {
			continue
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			if fn, ok := n.(*ast.FuncDecl); ok && fn.Name.Name == "Run" {
				return false // it reuses the memory
			}
			if s, ok := n.(*ast.SelectorExpr); ok && s.Sel.Name == "Events" {
				name := types.ExprString(s.X)
				if slices.Contains([]string{"h", "history", "History", "events"}, name[strings.LastIndexByte(name, '.')+1:]) {
					bad = append(bad, t.Pos(n)+": "+name+".Events has only the latest events of a long run: use All, From, At or Len")
				}
			}
			return true
		})
	}
	return bad
}
