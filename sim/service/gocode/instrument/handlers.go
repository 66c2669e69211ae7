package instrument

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// handler is code that runs because of an error.
type handler struct {
	value  string // Go source that reads the error without side effects, or "nil" if there is none
	origin int    // the line that has made the error; 0 if that is not known, or fromCaller
	holder types.Object
	flag   int
}

// fromCaller is the origin of an error that is a parameter.
const fromCaller = -1

var (
	errorType = types.Universe.Lookup("error").Type().Underlying().(*types.Interface)
	errorName = regexp.MustCompile(`^err$|(Err|Error|Errorf|errors\.\w+)(\(.*)?$`)
	// exitCall matches the functions that end the process.
	exitCall = regexp.MustCompile(`^os\.Exit$|\.Fatal(f|ln|w)?($|\()`)
	// panicCall matches the functions that panic.
	panicCall = regexp.MustCompile(`^panic$|\.Panic(f|ln|w)?($|\()`)
)

func isKnown(t types.Type) bool { return t != nil && t.Underlying() != types.Typ[types.Invalid] }

// hasError reports whether a type is an error, or a struct such as kgo.FetchError that describes one.
func hasError(t types.Type) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return isKnown(t) && (types.Implements(t, errorType) || ok && errorName.MatchString(named.Obj().Name()))
}

func (r *rewriter) isError(e ast.Expr) bool {
	if t := r.Info.TypeOf(e); isKnown(t) {
		return hasError(t)
	}
	return errorName.MatchString(types.ExprString(e))
}

func isName(e ast.Expr, name string) bool {
	id, ok := ast.Unparen(e).(*ast.Ident)
	return ok && id.Name == name
}

func isCallOf(e ast.Expr, names ...string) bool {
	call, ok := ast.Unparen(e).(*ast.CallExpr)
	return ok && slices.Contains(names, types.ExprString(call.Fun))
}

// handlerIf returns a handler if a branch runs because of an error, and otherwise nil. holds says whether the condition is true
// in that branch. before has the statements that precede the condition.
func (r *rewriter) handlerIf(condition ast.Expr, holds bool, before []ast.Stmt) *handler {
	switch e := ast.Unparen(condition).(type) {
	case *ast.UnaryExpr:
		if e.Op == token.NOT {
			return r.handlerIf(e.X, !holds, before)
		}
	case *ast.CallExpr:
		if holds && isCallOf(e, "errors.Is", "errors.As") {
			return r.handlerOf(e.Args[0], before)
		}
	case *ast.Ident:
		if holds {
			return r.handlerOfAsType(e, before)
		}
	case *ast.BinaryExpr:
		switch e.Op {
		case token.LAND, token.LOR:
			return r.handlerOfEitherSide(e, holds, before)
		case token.EQL:
			return r.handlerOfComparison(e, holds, before)
		case token.NEQ, token.GTR:
			return r.handlerOfComparison(e, !holds, before)
		}
	}
	return nil
}

// handlerOfAsType is handlerIf for the ok of: e, ok := errors.AsType[*MyError](err).
func (r *rewriter) handlerOfAsType(ok *ast.Ident, before []ast.Stmt) *handler {
	a := r.assignment(r.holderOf(ok), before)
	if a == nil || len(a.Rhs) != 1 {
		return nil
	}
	call, isCall := a.Rhs[0].(*ast.CallExpr)
	if !isCall || !strings.HasPrefix(types.ExprString(call.Fun), "errors.AsType[") {
		return nil
	}
	h := r.handlerOf(call.Args[0], before)
	if h != nil && !token.IsIdentifier(h.value) { // its pointers may have changed since the call
		h.value = "nil"
	}
	return h
}

// handlerOfEitherSide is handlerIf for a condition with && or ||.
func (r *rewriter) handlerOfEitherSide(e *ast.BinaryExpr, holds bool, before []ast.Stmt) *handler {
	h := cmp.Or(r.handlerIf(e.X, holds, before), r.handlerIf(e.Y, holds, before))
	// In "m == nil || m.Err != nil" one side alone leads into the branch. Reading m.Err there could panic.
	oneSideSuffices := e.Op == token.LOR && holds || e.Op == token.LAND && !holds
	if h != nil && oneSideSuffices && !token.IsIdentifier(h.value) {
		h.value = "nil"
	}
	return h
}

// handlerOfComparison is handlerIf for a comparison. equal says whether its two sides are equal in the branch.
func (r *rewriter) handlerOfComparison(e *ast.BinaryExpr, equal bool, before []ast.Stmt) *handler {
	value, other := ast.Unparen(e.X), e.Y
	if isName(value, "nil") {
		value, other = other, value
	}
	// A constant may be the code for no error, so a value that equals one proves nothing.
	isVariable := !isName(other, "nil") && r.Info.Types[other].Value == nil
	switch {
	case !equal && isName(other, "nil"), equal && isVariable: // err != nil, err == io.EOF
		return r.handlerOf(value, before)
	case !equal && isCallOf(value, "len") && types.ExprString(other) == "0": // len(errs) > 0
		list := value.(*ast.CallExpr).Args[0]
		if t, ok := r.Info.TypeOf(list).(*types.Slice); ok && hasError(t.Elem()) {
			return r.newHandler(list, before)
		}
	}
	return nil
}

// handlerOf returns the handler for a value that is not nil, if that is an error or a panic. The end of a context is neither.
func (r *rewriter) handlerOf(e ast.Expr, before []ast.Stmt) *handler {
	if e == nil {
		return nil
	}
	made := e
	if a := r.assignment(r.holderOf(e), before); a != nil {
		made = a.Rhs[0]
	}
	if isCallOf(made, "recover") {
		h := r.newHandler(e, nil)
		if h != nil {
			h.origin = 0
		}
		return h
	}
	if call, ok := made.(*ast.CallExpr); !r.isError(e) || ok && r.receiverOf(call.Fun) == "context.Context" {
		return nil
	}
	return r.newHandler(e, before)
}

// newHandler returns nil if a handler around the code already has this error.
func (r *rewriter) newHandler(e ast.Expr, before []ast.Stmt) *handler {
	h := &handler{value: types.ExprString(e), holder: r.holderOf(e)}
	switch a := r.assignment(h.holder, before); {
	case h.holder == nil:
		h.value, h.origin = "nil", r.lines.Line(e.Pos())
	case a != nil:
		h.origin = r.lines.Line(a.Pos())
	case within(r.params, h.holder.Pos()) && !r.changes(r.function, h.holder):
		h.origin = fromCaller
	}
	isSame := func(outer *handler) bool {
		return h.holder != nil && outer.holder == h.holder && (h.origin <= 0 || h.origin == outer.origin)
	}
	if slices.ContainsFunc(r.handlers, isSame) {
		return nil
	}
	return h
}

// holderOf returns the variable of an expression such as err or m.TopicPartition.Error, or nil for another expression.
func (r *rewriter) holderOf(e ast.Expr) types.Object {
	switch e := ast.Unparen(e).(type) {
	case *ast.SelectorExpr:
		return r.holderOf(e.X)
	case *ast.Ident:
		if v, ok := r.Info.ObjectOf(e).(*types.Var); ok && e.Name != "_" {
			return v
		}
	}
	return nil
}

// assignment returns the one among some statements that has given a variable its value. It is nil if that depends on the run.
func (r *rewriter) assignment(v types.Object, before []ast.Stmt) *ast.AssignStmt {
	for _, s := range slices.Backward(before) {
		if _, isLabel := s.(*ast.LabeledStmt); isLabel || v == nil {
			break
		} else if r.changes(s, v) {
			a, _ := s.(*ast.AssignStmt)
			return a
		}
	}
	return nil
}

func (r *rewriter) changes(root ast.Node, v types.Object) bool {
	for n := range ast.Preorder(root) {
		if a, ok := n.(*ast.AssignStmt); ok && slices.ContainsFunc(a.Lhs, func(e ast.Expr) bool { return r.holderOf(e) == v }) {
			return true
		}
	}
	return false
}

// handlerAfter returns the handler that follows a statement such as: if err == nil { return }.
func (r *rewriter) handlerAfter(s ast.Stmt, before []ast.Stmt) *handler {
	branch, ok := s.(*ast.IfStmt)
	if !ok || branch.Else != nil || len(branch.Body.List) == 0 || r.handlerIf(branch.Cond, true, before) != nil {
		return nil
	}
	switch branch.Body.List[len(branch.Body.List)-1].(type) {
	case *ast.ReturnStmt, *ast.BranchStmt:
		h := r.handlerIf(branch.Cond, false, with(before, branch.Init))
		if h != nil && h.holder != nil && within(branch, h.holder.Pos()) { // its scope has ended
			h.value = "nil"
		}
		return h
	}
	return nil
}

func (r *rewriter) handlerOfCase(s *ast.SwitchStmt, c *ast.CaseClause, before []ast.Stmt) (h *handler) {
	condition := func(e ast.Expr) ast.Expr {
		if s.Tag == nil {
			return e
		}
		return &ast.BinaryExpr{X: s.Tag, Op: token.EQL, Y: e}
	}
	if c.List != nil {
		h = r.handlerIf(condition(c.List[0]), true, before)
	}
	for _, clause := range s.Body.List {
		if other := clause.(*ast.CaseClause); c.List == nil && other.List != nil && r.handlerIf(condition(other.List[0]), true, before) == nil {
			h = cmp.Or(h, r.handlerIf(condition(other.List[0]), false, before))
		}
	}
	if h != nil && !token.IsIdentifier(h.value) { // after a fallthrough nothing has tested its pointers
		h.value = "nil"
	}
	return h
}

// handlerOfType recognizes a clause such as: case kafka.Error.
func (r *rewriter) handlerOfType(c *ast.CaseClause) *handler {
	if len(c.List) != 1 || len(r.handlers) > 0 || !r.isError(c.List[0]) {
		return nil
	}
	h := &handler{value: "nil"}
	if own := r.Info.Scopes[c]; own != nil {
		for _, name := range own.Names() {
			if own.Lookup(name).Pos() < c.Pos() {
				h.value = name
			}
		}
	}
	return h
}

// handlerOfReceive recognizes a clause such as: case err := <-producer.Errors(). One that tests the value may also get nil.
func (r *rewriter) handlerOfReceive(c *ast.CommClause) *handler {
	a, ok := c.Comm.(*ast.AssignStmt)
	if !ok || slices.ContainsFunc(c.Body, func(s ast.Stmt) bool {
		branch, ok := s.(*ast.IfStmt)
		return ok && r.handlerIf(branch.Cond, true, nil) != nil
	}) {
		return nil
	}
	return r.handlerOf(a.Lhs[0], nil)
}

// passOn tells the agent of a statement by which an error leaves the handlers around it.
func (r *rewriter) passOn(s ast.Stmt) {
	var leaves, exits bool
	switch s := s.(type) {
	case *ast.ReturnStmt:
		leaves = slices.ContainsFunc(s.Results, r.isError) || s.Results == nil && slices.ContainsFunc(r.handlers, (*handler).isResult)
	case *ast.SendStmt:
		leaves = r.isError(s.Value)
	case *ast.ExprStmt:
		if call, ok := s.X.(*ast.CallExpr); ok {
			name := types.ExprString(call.Fun)
			leaves, exits = panicCall.MatchString(name), exitCall.MatchString(name)
		}
	}
	for i, h := range r.handlers {
		if leaves || exits {
			r.insert(s.Pos(), "%s; ", test(h.flag, "Raised", fmt.Sprint(exits && i == len(r.handlers)-1)))
		}
	}
}

// isResult reports whether the error is in a named result.
func (h *handler) isResult() bool {
	v, ok := h.holder.(*types.Var)
	return ok && v.Kind() == types.ResultVar
}
