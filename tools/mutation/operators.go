package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// site identifies a mutant, also after its line has moved.
type site struct {
	File, Func string
	Change     string // such as "drop guard n == 0"
	Nth        int    // the number of equal changes before it, in functions of this name in the file
}

// mutant is one small change of the source, and what the hunt has found out about it.
type mutant struct {
	site
	Line    int
	Runs    int    // runs in which it was on and changed a value
	Failure string // of the last of them; "" if it is not detected
	Seed    uint64 // of the last of them

	tried    []uint64 // the seeds in which it was on
	source   *source
	from, to int    // the bytes that code replaces
	code     string // with idMark for its number in the binary
}

// idMark cannot occur in Go source.
const idMark = "\x00"

func (m *mutant) overlaps(o *mutant) bool { return m.File == o.File && m.from < o.to && o.from < m.to }

func (m *mutant) String() string {
	return fmt.Sprintf("%s:%d %s: %s", m.File, m.Line, m.Func, oneLine(m.Change))
}

// source is a file in which mutants are being listed.
type source struct {
	path, text string
	file       *token.File
	syntax     *ast.File
	info       *types.Info

	function string
	found    []*mutant
	equal    map[site]int
}

// noBehaviour matches the functions that only observe, assert or stand for a bug that was planted by hand.
var noBehaviour = regexp.MustCompile(`^(panic|(must|prefetch)\.\w+)$|(^|\.)(bug[A-Z]\w*|Probe|Logf|[eE]mit|Observed|\w+Facts?|[oO]we[ds]|String)$`)

func (s *source) mutants() []*mutant {
	s.equal = map[site]int{}
	for _, d := range s.syntax.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && f.Body != nil && !noBehaviour.MatchString(f.Name.Name) {
			s.function = f.Name.Name
			ast.PreorderStack(f.Body, nil, s.visit)
		}
	}
	return s.found
}

func (s *source) visit(n ast.Node, parents []ast.Node) bool {
	if s.inert(n) {
		return false
	}
	switch n := n.(type) {
	case *ast.IfStmt:
		s.dropGuard(n)
	case *ast.BinaryExpr:
		if s.info.Types[n].Value != nil {
			return false
		}
		s.moveBoundary(n)
		if outer, ok := parents[len(parents)-1].(*ast.BinaryExpr); !ok || outer.Op != n.Op {
			s.dropOperands(n)
		}
	case *ast.ExprStmt, *ast.AssignStmt, *ast.IncDecStmt:
		switch parents[len(parents)-1].(type) {
		case *ast.BlockStmt, *ast.CaseClause: // not in the head of an if, a for or a switch
			s.dropStatement(n)
		}
	}
	return true
}

// inert reports whether a node does nothing but call functions of noBehaviour.
func (s *source) inert(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.CallExpr:
		return noBehaviour.MatchString(s.of(n.Fun))
	case *ast.ExprStmt:
		return s.inert(n.X)
	case *ast.UnaryExpr:
		return s.inert(n.X)
	case *ast.AssignStmt: // x = bugID(x)
		return len(n.Rhs) == 1 && s.inert(n.Rhs[0]) && strings.Contains(s.of(n.Rhs[0]), "("+s.of(n.Lhs[0])+")")
	case *ast.IfStmt:
		onlyObserved := strings.HasSuffix(s.of(n.Cond), ".Observed()")
		return n.Else == nil && (onlyObserved || !slices.ContainsFunc(n.Body.List, func(st ast.Stmt) bool { return !s.inert(st) }))
	}
	return false
}

// dropGuard makes the condition false in an if that leaves its function or loop.
func (s *source) dropGuard(n *ast.IfStmt) {
	if n.Else != nil || s.inert(n.Cond) {
		return
	}
	switch n.Body.List[len(n.Body.List)-1].(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		s.add(n.Cond, n.Cond, "drop guard "+s.of(n.Cond), call("Guard", s.of(n.Cond)))
	}
}

func (s *source) moveBoundary(n *ast.BinaryExpr) {
	less, greater := call("Less", s.of(n.X), s.of(n.Y)), call("Greater", s.of(n.X), s.of(n.Y))
	switch n.Op {
	case token.LSS:
		s.add(n, n, "use <= in "+s.of(n), less)
	case token.GTR:
		s.add(n, n, "use >= in "+s.of(n), greater)
	case token.LEQ:
		s.add(n, n, "use < in "+s.of(n), "!"+greater)
	case token.GEQ:
		s.add(n, n, "use > in "+s.of(n), "!"+less)
	}
}

// dropOperands adds a mutant for each operand of a chain of && or of ||.
func (s *source) dropOperands(n *ast.BinaryExpr) {
	if n.Op != token.LAND && n.Op != token.LOR {
		return
	}
	or := n.Op == token.LOR
	rest, pure := fmt.Sprint(!or), true
	for left := ast.Expr(n); left != nil; {
		operand := left
		if b, ok := left.(*ast.BinaryExpr); ok && b.Op == n.Op {
			operand, left = b.Y, b.X
		} else {
			left = nil
		}
		if !s.inert(operand) {
			s.add(operand, n, "drop operand "+s.of(operand),
				call("Operand", fmt.Sprint(or), fmt.Sprint(pure), s.of(operand), "func() bool { return "+rest+" }"))
		}
		rest, pure = s.between(operand, n), pure && s.pure(operand)
	}
}

func (s *source) dropStatement(n ast.Node) {
	code := fmt.Sprintf("if !%s { %s }", call("Acts", "true"), s.of(n))
	if a, ok := n.(*ast.AssignStmt); ok {
		if a.Tok == token.DEFINE {
			return
		}
		if undo, ok := s.undoAssignment(a); ok {
			code = undo
		}
	}
	s.add(n, n, "drop "+s.of(n), code)
}

// undoAssignment returns code that assigns, and restores the old values. So the mutant does not count when a variable
// gets the value that it has. It returns false if the values cannot be compared.
func (s *source) undoAssignment(a *ast.AssignStmt) (string, bool) {
	var save, differs, restore []string
	for i, target := range a.Lhs {
		if s.of(target) == "_" || !s.pure(target) {
			return "", false
		}
		if index, ok := target.(*ast.IndexExpr); ok && !s.info.Types[index].Addressable() {
			return "", false
		}
		switch {
		case safelyComparable(s.info.TypeOf(target)):
			differs = append(differs, fmt.Sprintf("*_at%d != _old%[1]d", i))
		case len(a.Rhs) == len(a.Lhs) && s.of(a.Rhs[i]) == "nil":
			differs = append(differs, fmt.Sprintf("_old%d != nil", i))
		default:
			return "", false
		}
		save = append(save, fmt.Sprintf("_at%d := &%s; _old%[1]d := *_at%[1]d", i, s.of(target)))
		restore = append(restore, fmt.Sprintf("*_at%d = _old%[1]d", i))
	}
	return fmt.Sprintf("{ %s; %s; if %s { %s } }", strings.Join(save, "; "), s.of(a),
		call("Acts", strings.Join(differs, " || ")), strings.Join(restore, "; ")), true
}

// safelyComparable reports whether == works on a type and never panics.
func safelyComparable(t types.Type) bool {
	switch t := t.Underlying().(type) {
	case *types.Basic, *types.Pointer:
		return true
	case *types.Array:
		return safelyComparable(t.Elem())
	case *types.Struct:
		for f := range t.Fields() {
			if !safelyComparable(f.Type()) {
				return false
			}
		}
		return true
	}
	return false
}

// pure reports whether an expression surely has no side effect.
func (s *source) pure(e ast.Expr) bool {
	for n := range ast.Preorder(e) {
		if c, ok := n.(*ast.CallExpr); ok && !s.info.Types[c.Fun].IsType() && !slices.Contains([]string{"len", "cap", "min", "max"}, s.of(c.Fun)) {
			return false
		}
	}
	return true
}

// add lists a mutant that replaces the text from the start of first to the end of last.
func (s *source) add(first, last ast.Node, change, code string) {
	at := site{File: s.path, Func: s.function, Change: strings.Join(strings.Fields(change), " ")}
	m := &mutant{site: at, Line: s.file.Line(first.Pos()), source: s, from: s.file.Offset(first.Pos()), to: s.file.Offset(last.End()), code: code}
	m.Nth = s.equal[at]
	s.equal[at]++
	s.found = append(s.found, m)
}

func (s *source) of(n ast.Node) string { return s.between(n, n) }

func (s *source) between(first, last ast.Node) string {
	return s.text[s.file.Offset(first.Pos()):s.file.Offset(last.End())]
}

// call returns a call of a function of package planted.
func call(function string, args ...string) string {
	return "_planted." + function + "(" + idMark + ", " + strings.Join(args, ", ") + ")"
}
