package api_test

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/cfg"
	"golang.org/x/tools/go/packages"
)

// uncalled returns the entries of a library that no test of the module in dir reaches. output is that of go test -v there. A test
// counts only if it has passed, and none of its subtests was skipped.
func uncalled(t *testing.T, dir, library, output string, entries []entry) []entry {
	t.Helper()
	const mode = packages.NeedName | packages.NeedTypes | packages.NeedSyntax | packages.NeedTypesInfo
	pkgs, err := packages.Load(&packages.Config{Dir: dir, Tests: true, Mode: mode}, "./...")
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range pkgs {
		if len(p.Errors) > 0 {
			t.Fatal(p.Errors)
		}
		bodies := bodiesOf(p)
		for f := range bodies {
			if !strings.Contains(output, "\n--- PASS: "+f.Name()+" ") || regexp.MustCompile(`--- SKIP: `+f.Name()+`\b`).MatchString(output) {
				continue
			}
			r := &reach{pkg: p, bodies: bodies, used: map[use]bool{}}
			r.function(f)
			entries = slices.DeleteFunc(entries, func(e entry) bool { return r.calls(library, e) })
		}
	}
	return entries
}

func bodiesOf(p *packages.Package) map[types.Object]*ast.BlockStmt {
	bodies := map[types.Object]*ast.BlockStmt{}
	for _, file := range p.Syntax {
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok {
				bodies[p.TypesInfo.Defs[f.Name]] = f.Body
			}
		}
	}
	return bodies
}

// use is a function, or a method or field with the type on which the code selects it.
type use struct {
	on   types.Type
	what types.Object
}

// reach collects what one test uses. A function that the test passes on, such as simtest.Earliest, counts as called.
type reach struct {
	pkg    *packages.Package
	bodies map[types.Object]*ast.BlockStmt
	used   map[use]bool
}

func (r *reach) calls(library string, e entry) bool {
	imports := r.pkg.Types.Imports()
	i := slices.IndexFunc(imports, func(p *types.Package) bool { return p.Path() == library+"/"+e.pkg })
	if i < 0 {
		return false
	} else if e.typ == "" {
		return r.used[use{nil, imports[i].Scope().Lookup(e.name)}]
	}
	typ := named(imports[i].Scope().Lookup(e.typ).Type())
	method, path, _ := types.LookupFieldOrMethod(typ, true, nil, e.name)
	if len(path) > 1 { // a test may take the embedded value, and call the method on that
		field := typ.Underlying().(*types.Struct).Field(path[0])
		if r.used[use{typ, field}] && r.used[use{named(field.Type()), method}] {
			return true
		}
	}
	return r.used[use{typ, method}]
}

// named removes a pointer and aliases from a type.
func named(t types.Type) types.Type {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	return types.Unalias(t)
}

func (r *reach) function(f types.Object) {
	isNew := !r.used[use{nil, f}]
	r.used[use{nil, f}] = true
	if isNew && r.bodies[f] != nil {
		r.body(r.bodies[f])
	}
}

func (r *reach) body(b *ast.BlockStmt) {
	mayReturn := func(call *ast.CallExpr) bool { return types.ExprString(call.Fun) != "panic" }
	r.block(cfg.New(b, mayReturn).Blocks[0], map[*cfg.Block]bool{})
}

// block follows the flow of control, but no branch that a constant condition excludes.
func (r *reach) block(b *cfg.Block, seen map[*cfg.Block]bool) {
	if seen[b] {
		return
	}
	seen[b] = true
	var condition constant.Value
	for _, n := range b.Nodes {
		ast.Inspect(n, r.node)
		expr, _ := n.(ast.Expr)
		condition = r.pkg.TypesInfo.Types[expr].Value
	}
	isFixed := len(b.Succs) == 2 && condition != nil && condition.Kind() == constant.Bool
	for i, next := range b.Succs {
		if !isFixed || constant.BoolVal(condition) == (i == 0) {
			r.block(next, seen)
		}
	}
}

func (r *reach) node(n ast.Node) (enter bool) {
	switch n := n.(type) {
	case *ast.FuncLit:
		r.body(n.Body)
		return false
	case *ast.AssignStmt: // "_ = f" does not call f
		_, isCall := n.Rhs[0].(*ast.CallExpr)
		return isCall || types.ExprString(n.Lhs[0]) != "_"
	case *ast.SelectorExpr:
		if s := r.pkg.TypesInfo.Selections[n]; s != nil {
			r.used[use{named(s.Recv()), s.Obj()}] = true
		}
	case *ast.Ident:
		if f, ok := r.pkg.TypesInfo.Uses[n].(*types.Func); ok {
			r.function(f.Origin())
		}
	}
	return true
}

func TestOnlyCallsThatATestReachesCount(t *testing.T) {
	const dead = "Absent InUnusedHelper AfterReturn UnderFalse Discarded Skipped InSkippedSubtest BehindTag"
	library := "package lib\nimport \"strings\"\ntype Text = strings.Builder\ntype In struct{}\ntype Out struct{ In }\nfunc (In) A() {}\nfunc (In) B() {}\n"
	list := `pkg lib, type Text = strings.Builder
pkg strings, method (*Builder) Len() int
pkg strings, method (*Builder) Cap() int
pkg lib, method (In) B()
pkg lib, method (Out) A()
pkg lib, method (Out) B()
`
	for name := range strings.FieldsSeq("Direct InHelper Passed " + dead) {
		library += "func " + name + "() {}\n"
		list += "pkg lib, func " + name + "()\n"
	}
	const head = "package m\nimport (\"testing\"; \"example.com/m/lib\")\n"
	dir := module(t, map[string]string{
		"lib/lib.go":  library,
		"tag_test.go": "//go:build never\n\n" + head + "func TestTag(*testing.T) { lib.BehindTag() }",
		"m_test.go": head + `
func helper(in lib.In) { lib.InHelper(); in.A() }
func unused() { lib.InUnusedHelper() }
func TestCalls(t *testing.T) {
	lib.Direct()
	helper(lib.Out{}.In)
	t.Cleanup(lib.Passed)
	new(lib.Text).Len()
	_ = lib.Discarded
	if false { lib.UnderFalse() }
	return
	lib.AfterReturn()
}
func TestInner(*testing.T) { lib.In{}.B() }
func TestSkip(t *testing.T) { t.Skip(); lib.Skipped() }
func TestSub(t *testing.T) { t.Run("", func(t *testing.T) { t.Skip(); lib.InSkippedSubtest() }) }
`})
	missing := uncalled(t, dir, "example.com/m", goTest(t, dir), entriesOf(list, "lib"))
	got, want := strings.ReplaceAll(fmt.Sprint(missing), "lib.", ""), "[Text.Cap Out.B "+dead+"]"
	if got != want {
		t.Errorf("uncalled are %s, want %s", got, want)
	}
}
