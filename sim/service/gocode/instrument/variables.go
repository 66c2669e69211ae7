package instrument

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// mostVariables limits the variables of a site, and deepestText the levels of a type in which a text may be.
const mostVariables, deepestText = 6, 10

func within(n ast.Node, at token.Pos) bool { return n.Pos() <= at && at < n.End() }

func usesIn(s *Source) map[types.Object][]token.Pos {
	uses := map[types.Object][]token.Pos{}
	for n := range ast.Preorder(s.Tree) {
		if id, ok := n.(*ast.Ident); ok {
			uses[s.Info.Uses[id]] = append(uses[s.Info.Uses[id]], id.Pos())
		}
	}
	return uses
}

// variables returns those at a place that may have the record in work. The agent takes the first record among them. So those of the
// current turn of a loop come first, and an input comes before the output that is made from it.
func (r *rewriter) variables(at token.Pos) (names []string) {
	file := r.Info.Scopes[r.Tree]
	innermost := file.Innermost(at)
	var own, outer []types.Object
	for s := innermost; s != nil && s != file; s = s.Parent() {
		for _, name := range s.Names() {
			v, ok := s.Lookup(name).(*types.Var)
			if _, visible := innermost.LookupParent(name, at); !ok || visible != v || !r.hasText(v.Type(), deepestText, map[types.Type]bool{}) {
				continue
			}
			if r.isOfTurn(v) {
				own = append(own, v)
			} else if r.isLive(v, at) {
				outer = append(outer, v)
			}
		}
	}
	byPlace := func(a, b types.Object) int { return cmp.Compare(a.Pos(), b.Pos()) }
	slices.SortFunc(own, byPlace)
	slices.SortFunc(outer, byPlace)
	slices.Reverse(outer)
	for _, v := range append(own, outer...) {
		names = append(names, v.Name())
	}
	return names[:min(len(names), mostVariables)]
}

// isOfTurn reports whether a variable lasts only for one turn of the loop, or else for one call of the function. A site keeps only
// such a value alive after its last use.
func (r *rewriter) isOfTurn(v *types.Var) bool {
	if r.loop != nil {
		return within(r.loop, v.Pos()) || v.Parent().End() == r.loop.End()
	}
	return r.name != "main" && within(r.function, v.Pos()) && v.Kind() != types.RecvVar
}

// isLive reports whether the loop or the rest of the function uses a variable.
func (r *rewriter) isLive(v *types.Var, at token.Pos) bool {
	return slices.ContainsFunc(r.uses[v], func(use token.Pos) bool {
		if r.loop != nil {
			return within(r.loop, use)
		}
		return within(r.function, use) && (use >= at || !within(r.function, v.Pos()))
	})
}

// hasText reports whether the agent may find a text in a value of a type.
func (r *rewriter) hasText(t types.Type, depth int, seen map[types.Type]bool) bool {
	if depth == 0 || seen[t] {
		return false
	}
	seen[t] = true
	switch t := t.Underlying().(type) {
	case *types.Basic:
		return t.Kind() == types.String
	case *types.Interface:
		return t.Empty()
	case *types.Pointer:
		return r.hasText(t.Elem(), depth-1, seen)
	case *types.Slice:
		return types.Identical(t.Elem(), types.Typ[types.Byte]) || r.hasText(t.Elem(), depth-1, seen)
	case *types.Struct:
		for f := range t.Fields() {
			if (f.Exported() || f.Pkg() != nil && r.own[f.Pkg().Path()]) && r.hasText(f.Type(), depth-1, seen) {
				return true
			}
		}
	}
	return false
}
