package instrument

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// agentName is the name under which a file imports the agent.
const agentName = "_trial_"

// rewriter puts a site before each statement that begins a line.
type rewriter struct {
	*Source
	first int // the flag of the first site
	sites []site
	edits []edit
	uses  map[types.Object][]token.Pos
	scope
}

// scope is the code around a statement.
type scope struct {
	name     string
	function ast.Node
	params   *ast.FieldList
	loop     *ast.BlockStmt // the innermost one in the function, or nil
	handlers []*handler     // in the function
}

type edit struct {
	at   token.Pos
	text string
}

// Rewrite adds the sites of a file to the table, and returns its new text.
func (t *Table) Rewrite(s *Source) (text []byte) {
	r := &rewriter{Source: s, first: len(t.flags), uses: usesIn(s)}
	for _, d := range s.Tree.Decls {
		r.name = "init"
		if f, ok := d.(*ast.FuncDecl); !ok {
			r.closures(d)
		} else if f.Body != nil && !hasFixedStack(f) {
			r.define(functionName(f), f, f.Type, f.Body)
		}
	}
	if at := s.Tree.Name.End(); s.CompiledAs != s.Path {
		r.insert(at, "/*line %s:%d:1*/", s.CompiledAs, s.lines.Line(at))
	}
	if len(r.sites) > 0 {
		r.insert(s.Tree.Name.End(), "; import %s %q", agentName, t.Agent)
	}
	t.add(s, r.sites)
	slices.SortStableFunc(r.edits, func(a, b edit) int { return cmp.Compare(a.at, b.at) })
	done := 0
	for _, e := range r.edits {
		at := s.lines.Offset(e.at)
		text, done = append(append(text, s.text[done:at]...), e.text...), at
	}
	return append(text, s.text[done:]...)
}

func hasFixedStack(f *ast.FuncDecl) bool {
	return f.Doc != nil && slices.ContainsFunc(f.Doc.List, func(c *ast.Comment) bool { return c.Text == "//go:nosplit" })
}

func functionName(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	receiver, _, _ := strings.Cut(types.ExprString(f.Recv.List[0].Type), "[")
	return strings.Trim(receiver, "(*)") + "." + f.Name.Name
}

func (r *rewriter) insert(at token.Pos, format string, args ...any) {
	r.edits = append(r.edits, edit{at, fmt.Sprintf(format, args...)})
}

func (r *rewriter) define(name string, function ast.Node, kind *ast.FuncType, body *ast.BlockStmt) {
	outer := r.scope
	r.scope = scope{name: name, function: function, params: kind.Params}
	r.block(body.List, body.Lbrace, nil)
	r.scope = outer
}

// inHead calls f for the nodes of a statement, without those of its blocks.
func inHead(root ast.Node, f func(ast.Node)) {
	ast.Inspect(root, func(n ast.Node) bool {
		var parts []ast.Node
		switch n := n.(type) {
		case nil, *ast.BlockStmt:
		case *ast.IfStmt:
			parts = []ast.Node{n.Init, n.Cond}
		case *ast.SelectStmt:
			for _, c := range n.Body.List {
				parts = append(parts, c.(*ast.CommClause).Comm)
			}
		default:
			f(n)
			return true
		}
		for _, part := range parts {
			if part != nil {
				inHead(part, f)
			}
		}
		return false
	})
}

func (r *rewriter) closures(root ast.Node) {
	inHead(root, func(n ast.Node) {
		if f, ok := n.(*ast.FuncLit); ok {
			r.define(strings.TrimSuffix(r.name, ".func")+".func", f, f.Type, f.Body)
		}
	})
}

// block rewrites the statements after the brace or the colon at open. They are a handler unless h is nil.
func (r *rewriter) block(list []ast.Stmt, open token.Pos, h *handler) {
	outer := r.handlers
	if len(list) == 0 && h != nil {
		r.insert(open+1, "%s;", r.probe(open, site{}, h))
	}
	for i, s := range list {
		r.statement(s, list[:i], h)
		h = r.handlerAfter(s, list[:i])
	}
	r.handlers = outer
}

// statement gets the statements before it in its block, and the handler that begins with it, or nil.
func (r *rewriter) statement(s ast.Stmt, before []ast.Stmt, h *handler) {
	at := s.Pos()
	for label, ok := s.(*ast.LabeledStmt); ok; label, ok = s.(*ast.LabeledStmt) {
		s, before, h = label.Stmt, nil, nil // a goto may come from anywhere
		switch s.(type) {
		case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt: // break needs the label at these
		default:
			at = s.Pos()
		}
	}
	x := r.callsOf(s)
	switch s := s.(type) {
	case *ast.EmptyStmt:
		return
	case *ast.DeferStmt:
		if x.Call != "" { // the later defer runs just before the call
			r.insert(s.End(), "; defer func() { %s }()", test(r.addSite(s.Pos(), x), "Hit"))
		}
		x = site{}
	}
	beginsLine := len(before) == 0 || r.lines.Line(before[len(before)-1].Pos()) < r.lines.Line(s.Pos())
	if beginsLine || x.Call != "" || h != nil {
		r.insert(at, "%s; ", r.probe(s.Pos(), x, h))
	}
	r.passOn(s)
	r.closures(s)
	r.descend(s, before)
}

// descend rewrites the blocks of a statement.
func (r *rewriter) descend(s ast.Stmt, before []ast.Stmt) {
	switch s := s.(type) {
	case *ast.BlockStmt:
		r.block(s.List, s.Lbrace, nil)
	case *ast.IfStmt:
		before = with(before, s.Init)
		r.block(s.Body.List, s.Body.Lbrace, r.handlerIf(s.Cond, true, before))
		switch other := s.Else.(type) {
		case *ast.BlockStmt:
			r.block(other.List, other.Lbrace, r.handlerIf(s.Cond, false, before))
		case *ast.IfStmt:
			r.insert(other.Pos(), "{ ")
			r.statement(other, before, nil)
			r.insert(other.End(), " }")
		}
	case *ast.ForStmt:
		r.loopBody(s.Body, r.handlerIf(s.Cond, true, nil))
	case *ast.RangeStmt:
		r.loopBody(s.Body, r.handlerOf(cmp.Or(s.Value, s.Key), nil))
	case *ast.SwitchStmt:
		for _, clause := range s.Body.List {
			c := clause.(*ast.CaseClause)
			r.block(c.Body, c.Colon, r.handlerOfCase(s, c, with(before, s.Init)))
		}
	case *ast.TypeSwitchStmt:
		for _, clause := range s.Body.List {
			c := clause.(*ast.CaseClause)
			r.block(c.Body, c.Colon, r.handlerOfType(c))
		}
	case *ast.SelectStmt:
		for _, clause := range s.Body.List {
			c := clause.(*ast.CommClause)
			r.block(c.Body, c.Colon, r.handlerOfReceive(c))
		}
	}
}

func with(before []ast.Stmt, init ast.Stmt) []ast.Stmt {
	if init == nil {
		return before
	}
	return append(slices.Clip(before), init)
}

func (r *rewriter) loopBody(body *ast.BlockStmt, h *handler) {
	outer := r.loop
	r.loop = body
	r.block(body.List, body.Lbrace, h)
	r.loop = outer
}

// addSite returns the index of the flag.
func (r *rewriter) addSite(at token.Pos, x site) int {
	x.Line, x.Function = r.lines.Line(at), r.name
	r.sites = append(r.sites, x)
	return r.first + len(r.sites) - 1
}

// probe adds a site, and returns its statement.
func (r *rewriter) probe(at token.Pos, x site, h *handler) string {
	if h == nil {
		return test(r.addSite(at, x), "Hit", r.variables(at)...)
	}
	x.Handler, x.From = true, max(h.origin, 0)
	h.flag, r.handlers = r.addSite(at, x), append(slices.Clip(r.handlers), h)
	return test(h.flag, "Caught", append([]string{fmt.Sprint(h.origin), h.value}, r.variables(at)...)...)
}

// test returns the statement that calls a function of the agent if a flag is set.
func test(flag int, function string, args ...string) string {
	return fmt.Sprintf("if %[1]s.Flags[%[2]d] != 0 { %[1]s.%[3]s(%[2]d, %[4]s) }", agentName, flag, function, strings.Join(args, ", "))
}
