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
// counts only if it has passed, none of its subtests was skipped, and no variable of the environment can end it early.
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
		sources, output := sourcesOf(p), outputOf(p, output)
		for f := range sources {
			if !strings.Contains(output, "\n--- PASS: "+f.Name()+" ") || regexp.MustCompile(`--- SKIP: `+f.Name()+`\b`).MatchString(output) {
				continue
			}
			r := &reach{pkg: p, sources: sources, used: map[use]bool{}}
			r.object(f)
			if r.readsEnvironment {
				continue
			}
			entries = slices.DeleteFunc(entries, func(e entry) bool { return r.calls(library, e) })
		}
	}
	return entries
}

// outputOf returns the lines of one package, because two packages can have a test of the same name.
func outputOf(p *packages.Package, output string) string {
	before, _, found := strings.Cut(output, "\nok  \t"+strings.TrimSuffix(p.PkgPath, "_test")+"\t")
	if !found {
		return ""
	}
	return before[max(0, strings.LastIndex(before, "\nok  \t")):]
}

// sourcesOf returns the code that a use of a name reaches: the body of a function, or the first value of a variable.
func sourcesOf(p *packages.Package) map[types.Object]ast.Node {
	sources := map[types.Object]ast.Node{}
	for _, file := range p.Syntax {
		for n := range ast.Preorder(file) {
			if f, ok := n.(*ast.FuncDecl); ok {
				sources[p.TypesInfo.Defs[f.Name]] = &ast.FuncLit{Type: f.Type, Body: f.Body}
			}
			name, value := stored(p, n)
			if variable := p.TypesInfo.Defs[name]; variable != nil {
				sources[variable] = value
			}
		}
	}
	return sources
}

// stored returns the parts of a statement that only names or discards a value, such as "f := func() {}" or "_ = f".
func stored(p *packages.Package, n ast.Node) (name *ast.Ident, value ast.Expr) {
	var values []ast.Expr
	switch n := n.(type) {
	case *ast.ValueSpec:
		name, values = n.Names[0], n.Values
	case *ast.AssignStmt:
		name, _ = n.Lhs[0].(*ast.Ident)
		values = n.Rhs
	}
	if name == nil || len(values) != 1 || p.TypesInfo.Uses[name] != nil {
		return nil, nil
	}
	if _, isCall := values[0].(*ast.CallExpr); isCall {
		return nil, nil
	}
	return name, values[0]
}

// use is a function, or a method or field with the type on which the code selects it.
type use struct {
	on   types.Type
	what types.Object
}

// reach collects what one test uses. A function that the test passes on, such as simtest.Earliest, counts as called.
type reach struct {
	pkg              *packages.Package
	sources          map[types.Object]ast.Node
	used             map[use]bool
	readsEnvironment bool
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

func (r *reach) object(o types.Object) {
	isNew := !r.used[use{nil, o}]
	r.used[use{nil, o}] = true
	if isNew && r.sources[o] != nil {
		ast.Inspect(r.sources[o], r.node)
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
	case *ast.AssignStmt, *ast.ValueSpec:
		name, _ := stored(r.pkg, n)
		return name == nil
	case *ast.SelectorExpr:
		if s := r.pkg.TypesInfo.Selections[n]; s != nil {
			r.used[use{named(s.Recv()), s.Obj()}] = true
		}
	case *ast.Ident:
		switch o := r.pkg.TypesInfo.Uses[n].(type) {
		case *types.Func:
			r.readsEnvironment = r.readsEnvironment || o.FullName() == "os.Getenv" || o.FullName() == "os.LookupEnv"
			r.object(o.Origin())
		case *types.Var:
			r.object(o)
		}
	}
	return true
}

func TestOnlyCallsThatATestReachesCount(t *testing.T) {
	const dead = "Absent InUnusedHelper AfterReturn UnderFalse Discarded Skipped InSkippedSubtest BehindTag InUnusedClosure Declared Guarded InNamesake"
	library := "package lib\nimport \"strings\"\ntype Text = strings.Builder\ntype In struct{}\ntype Out struct{ In }\nfunc (In) A() {}\nfunc (In) B() {}\n"
	list := `pkg lib, type Text = strings.Builder
pkg strings, method (*Builder) Len() int
pkg strings, method (*Builder) Cap() int
pkg lib, method (In) B()
pkg lib, method (Out) A()
pkg lib, method (Out) B()
`
	for name := range strings.FieldsSeq("Direct InHelper Passed InTable InClosure " + dead) {
		library += "func " + name + "() {}\n"
		list += "pkg lib, func " + name + "()\n"
	}
	const head = "package m\nimport (\"testing\"; \"example.com/m/lib\")\n"
	dir := module(t, map[string]string{
		"lib/lib.go":     library,
		"tag_test.go":    "//go:build never\n\n" + head + "func TestTag(*testing.T) { lib.BehindTag() }",
		"other/plain.go": head + "func TestCalls(*testing.T) { lib.InNamesake() }",
		"env_test.go":    head + "import \"os\"\nfunc TestEnv(*testing.T) { if os.Getenv(\"SLOW\") == \"\" { return }; lib.Guarded() }",
		"m_test.go": head + `
var table = []func(){lib.InTable}
func helper(in lib.In) { lib.InHelper(); in.A() }
func unused() { lib.InUnusedHelper() }
func TestCalls(t *testing.T) {
	lib.Direct()
	helper(lib.Out{}.In)
	t.Cleanup(lib.Passed)
	new(lib.Text).Len()
	table[0]()
	called := func() { lib.InClosure() }
	called()
	idle := func() { lib.InUnusedClosure() }
	_ = idle
	_ = lib.Discarded
	var _ = lib.Declared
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
