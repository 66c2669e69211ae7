package tidy

import (
	"go/ast"
	"go/types"
	"slices"
)

// Timers reports timers of the engine and the clients without a class: faults could not delay them. The
// statement that sets Fire must set Class, too.
func (t *Tree) Timers() []string {
	const instead = ": set Class in the same statement, to a class of package engine/timers"
	var bad []string
	for _, f := range t.Files {
		if f.Test || !under(f.Pkg, "engine/kafka/...", "client/...") {
			continue
		}
		ast.Inspect(f.AST, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.AssignStmt:
				for _, x := range n.Lhs {
					if s, ok := x.(*ast.SelectorExpr); ok && s.Sel.Name == "Fire" && !sets(n, types.ExprString(s.X)+".Class") {
						bad = append(bad, t.Pos(n)+": "+types.ExprString(s.X)+" has no class"+instead)
					}
				}
			case *ast.CompositeLit:
				if types.ExprString(n.Type) == "engine.Timer" && hasKey(n, "Fire") && !hasKey(n, "Class") {
					bad = append(bad, t.Pos(n)+": the timer has no class"+instead)
				}
			}
			return true
		})
	}
	return bad
}

func sets(a *ast.AssignStmt, name string) bool {
	return slices.ContainsFunc(a.Lhs, func(x ast.Expr) bool { return types.ExprString(x) == name })
}

func hasKey(c *ast.CompositeLit, name string) bool {
	return slices.ContainsFunc(c.Elts, func(x ast.Expr) bool {
		kv, ok := x.(*ast.KeyValueExpr)
		return ok && types.ExprString(kv.Key) == name
	})
}
